package milena.streams.engine;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import milena.client.Calls;
import milena.streams.AutoSubscription;
import milena.streams.Subscription.Observed;
import milena.streams.Subscription.Topics;

/**
 * Finds the topics of a subscription at intervals: it matches a pattern, or creates the named
 * topics that have never existed. It is owned by the session's actor.
 */
final class SubscriptionWatch {
  private static final long INTERVAL_MS = 5_000;

  /** A larger subscription is checked only as often as Kafka's consumer does. */
  private static final int PARTITIONS_MAX = 200;

  private final ConsumerSession.Parts parts;
  private final SerialExecutor owner;
  private final Consumer<Set<String>> onTopics;
  private boolean isStopped;

  /**
   * @param onTopics gets the names after each check, even if they are unchanged
   */
  SubscriptionWatch(
      ConsumerSession.Parts parts, SerialExecutor owner, Consumer<Set<String>> onTopics) {
    this.parts = parts;
    this.owner = owner;
    this.onTopics = onTopics;
  }

  /** Checks now, and then at intervals. */
  void check() {
    if (!isStopped) {
      owner.onComplete(find(), this::onFound);
    }
  }

  void stop() {
    isStopped = true;
  }

  private CompletionStage<Set<String>> find() {
    if (Observed.of((AutoSubscription) parts.subscription()).topics() instanceof Topics named) {
      return parts
          .queries()
          .topics()
          .findMissing(named.names())
          .handle((found, failure) -> named.names());
    }
    return parts
        .queries()
        .matching(parts.subscription().matching().orElseThrow(), Duration.ofMillis(INTERVAL_MS));
  }

  private void onFound(Set<String> names, Throwable failure) {
    if (isStopped) {
      return;
    }
    if (failure == null) {
      onTopics.accept(names);
    } else if (Calls.isFatal(failure)) {
      owner.failed(Calls.cause(failure));
    }
    boolean isLarge = parts.queries().topics().cachedPartitions() > PARTITIONS_MAX;
    long wantedMs = failure != null ? 0 : isLarge ? Long.MAX_VALUE : INTERVAL_MS;
    long allowedMs = Math.min(wantedMs, parts.settings().number("metadata.max.age.ms"));
    owner.later(
        Duration.ofMillis(Math.max(parts.settings().number("retry.backoff.ms"), allowedMs)),
        this::check);
  }
}
