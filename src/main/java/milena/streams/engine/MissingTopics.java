package milena.streams.engine;

import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import milena.client.ClientWarnings;
import org.slf4j.LoggerFactory;

/**
 * Warns about the topics that a stream needs and the brokers don't know. A topic that is being
 * created is unknown at first, so only a second lookup counts. It is thread-safe.
 */
final class MissingTopics {
  private static final long RECHECK_DELAY_MS = 2_000;

  private final ClientWarnings warnings =
      new ClientWarnings(LoggerFactory.getLogger(MissingTopics.class));
  private final Function<Set<String>, CompletionStage<Set<String>>> stillMissing;
  private Set<String> suspected = new TreeSet<>();

  MissingTopics(Function<Set<String>, CompletionStage<Set<String>>> stillMissing) {
    this.stillMissing = stillMissing;
  }

  synchronized void add(String topic) {
    if (suspected.isEmpty()) {
      CompletableFuture.delayedExecutor(RECHECK_DELAY_MS, TimeUnit.MILLISECONDS, Runnable::run)
          .execute(this::recheck);
    }
    suspected.add(topic);
  }

  synchronized void remove(String topic) {
    suspected.remove(topic);
  }

  private synchronized Set<String> takeSuspected() {
    Set<String> taken = suspected;
    suspected = new TreeSet<>();
    return taken;
  }

  private void recheck() {
    Set<String> names = takeSuspected();
    if (!names.isEmpty()) {
      stillMissing.apply(names).thenAccept(missing -> missing.forEach(this::warn));
    }
  }

  private void warn(String topic) {
    warnings.warn(
        "The topic %s doesn't exist (UNKNOWN_TOPIC_OR_PARTITION). Check its name, or create it"
            .formatted(topic));
  }
}
