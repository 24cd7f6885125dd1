package milena.broker.raft;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Scheduler;
import akka.actor.typed.javadsl.AskPattern;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Finds out whether other controllers already belong to a cluster, before a node founds one. */
public final class ExistingCluster {
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  /** The first request may be lost while the other controller's name is looked up. */
  private static final int ATTEMPTS = 3;

  /** For a controller that runs, but is slow. */
  private static final int ATTEMPTS_MAX = 30;

  private static final long NO_RESPONSE = Long.MIN_VALUE;

  private ExistingCluster() {}

  /**
   * Blocks for some seconds. A controller that doesn't respond counts as new.
   *
   * @param running how many of the controllers have accepted a connection
   */
  public static boolean isServedBy(
      Supplier<List<ActorRef<MetadataFeed.Ask>>> feeds, LongSupplier running, Scheduler scheduler) {
    long responses = 0;
    for (int i = 0; i < (responses < running.getAsLong() ? ATTEMPTS_MAX : ATTEMPTS); i++) {
      List<CompletableFuture<Long>> terms =
          feeds.get().stream().map(feed -> termOf(feed, scheduler)).toList();
      if (terms.stream().anyMatch(term -> term.join() > 0)) {
        return true;
      }
      responses = terms.stream().filter(term -> term.join() != NO_RESPONSE).count();
    }
    return false;
  }

  private static CompletableFuture<Long> termOf(
      ActorRef<MetadataFeed.Ask> feed, Scheduler scheduler) {
    return AskPattern.<MetadataFeed.Ask, MetadataFeed.Answer>ask(
            feed,
            replyTo -> new MetadataFeed.Ask(0, Long.MAX_VALUE, -1, 0, replyTo, null),
            TIMEOUT,
            scheduler)
        .handle((response, failure) -> failure == null ? response.term() : NO_RESPONSE)
        .toCompletableFuture();
  }
}
