package milena.broker.raft;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Scheduler;
import akka.actor.typed.javadsl.AskPattern;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Finds out whether other controllers already belong to a cluster, before a node founds one. */
public final class ExistingCluster {
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  /** The first request may be lost while the other controller's name is looked up. */
  private static final int ATTEMPTS = 3;

  private ExistingCluster() {}

  /** Blocks for up to three seconds. A controller that doesn't respond counts as new. */
  public static boolean isServedBy(
      Supplier<List<ActorRef<MetadataFeed.Ask>>> feeds, Scheduler scheduler) {
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      List<CompletableFuture<Boolean>> responses =
          feeds.get().stream().map(feed -> hasHadElection(feed, scheduler)).toList();
      if (responses.stream().anyMatch(CompletableFuture::join)) {
        return true;
      }
    }
    return false;
  }

  private static CompletableFuture<Boolean> hasHadElection(
      ActorRef<MetadataFeed.Ask> feed, Scheduler scheduler) {
    return AskPattern.<MetadataFeed.Ask, MetadataFeed.Answer>ask(
            feed,
            replyTo -> new MetadataFeed.Ask(0, Long.MAX_VALUE, -1, 0, replyTo, null),
            TIMEOUT,
            scheduler)
        .handle((response, failure) -> failure == null && response.term() > 0)
        .toCompletableFuture();
  }
}
