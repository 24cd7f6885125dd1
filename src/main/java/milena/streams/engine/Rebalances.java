package milena.streams.engine;

import akka.Done;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import milena.client.Calls;
import milena.streams.core.FeedState;
import milena.streams.core.GroupMember.Assigned;
import milena.streams.source.MembershipLog;
import milena.streams.source.RebalanceCallbacks;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies a group's decisions to a source, and calls the application in the order of Kafka's
 * consumer. Nothing is emitted during a call, and the member waits for each stage. It is owned by
 * the session's actor.
 */
final class Rebalances {
  private static final Logger LOG = LoggerFactory.getLogger(Rebalances.class);

  private static final CompletionStage<Done> DONE = CompletableFuture.completedFuture(Done.done());

  private final ConsumerSession.Parts parts;
  private final PartitionFeeds feeds;
  private final SourceLeases leases;
  private final GroupOffsets offsets;
  private final RebalanceCallbacks callbacks;
  private final MembershipLog log;
  private final SerialExecutor owner;

  /**
   * The application's view: partitions from {@code onAssign} until {@code onRevoke}. An eager
   * rebalance revokes them all, while their feeds stay open in case the member keeps them.
   */
  private final Set<TopicPartition> announced = new HashSet<>();

  private CompletionStage<?> running = DONE;

  Rebalances(
      ConsumerSession.Parts parts,
      PartitionFeeds feeds,
      SourceLeases leases,
      GroupOffsets offsets,
      RebalanceCallbacks callbacks,
      MembershipLog log,
      SerialExecutor owner) {

    this.parts = parts;
    this.feeds = feeds;
    this.leases = leases;
    this.offsets = offsets;
    this.callbacks = callbacks;
    this.log = log;
    this.owner = owner;
  }

  /** An eager rebalance starts: no records are emitted until the next assignment. */
  CompletionStage<?> revokeAll() {
    feeds.pause(true);
    running = after(leases.recall(), () -> revoke(announced));
    return running;
  }

  /** Ends all transactions that have offsets of this member. */
  CompletionStage<?> endTransactions() {
    return leases.recall();
  }

  /** Applies an assignment of the consumer protocol, which comes without a rebalance before it. */
  CompletionStage<?> reconcile(Assigned assignment) {
    feeds.pause(true);
    running =
        after(assignment.gone().isEmpty() ? DONE : leases.recall(), () -> assigned(assignment));
    return running;
  }

  CompletionStage<?> assigned(Assigned assignment) {
    feeds.pause(true);
    Set<TopicPartition> gone = assignment.gone();
    // After an eager rebalance, other members already read them: no commit may get in between.
    CompletionStage<?> released =
        Collections.disjoint(gone, announced)
            ? release(gone)
            : after(revoke(gone), () -> release(gone));
    running = after(released, () -> assign(assignment));
    return running;
  }

  /**
   * The group has removed the member.
   *
   * @param rejoins otherwise nobody may read the records in progress again, so their commits must
   *     fail
   */
  CompletionStage<?> lost(Set<TopicPartition> partitions, boolean rejoins) {
    Set<TopicPartition> lost = withdraw(partitions);
    if (rejoins) {
      feeds.remove(partitions);
    }
    running =
        after(lost.isEmpty() ? DONE : callbacks.lost(lost), () -> callbacks.released(partitions));
    return running;
  }

  /**
   * Reads a partition again whose own stream has left records unfinished, from its committed or
   * stored offset.
   */
  void restart(PartitionFeed failed) {
    failed.close();
    owner.onComplete(offsets.flush(), (done, none) -> reopen(failed));
  }

  /** Counts the offset that the application has stored as the partition's commit. */
  CompletionStage<?> readStoredOffset(PartitionFeed feed) {
    return callbacks
        .storedOffsets(Set.of(feed.partition()))
        .thenAccept(
            stored ->
                Optional.ofNullable(stored.get(feed.partition()))
                    .ifPresent(next -> feed.update(state -> state.onStored(next.offset()))));
  }

  private void reopen(PartitionFeed failed) {
    List<PartitionFeed> opened = feeds.reopen(failed);
    if (!opened.isEmpty()) {
      LOG.warn(
          "The stream of {} has failed or ended early; emitting its uncommitted records again",
          failed.partition());
      start(opened, Set.of(failed.partition()), failed.query(FeedState::lowestOffset));
    }
  }

  /** Makes the last calls of a closing source, after those of a rebalance that is in progress. */
  CompletionStage<?> stop() {
    CompletionStage<?> stopped =
        after(
            running.handle((done, failure) -> null),
            () -> callbacks.stopped(Set.copyOf(announced)));
    return after(stopped, () -> revoke(announced));
  }

  private CompletionStage<?> revoke(Set<TopicPartition> partitions) {
    Set<TopicPartition> revoked = withdraw(partitions);
    log.revoked(revoked);
    return revoked.isEmpty() ? DONE : after(offsets.flush(), () -> callbacks.revoked(revoked));
  }

  /** Removes partitions from the application's view, and returns those that were in it. */
  private Set<TopicPartition> withdraw(Set<TopicPartition> partitions) {
    Set<TopicPartition> withdrawn = new HashSet<>(partitions);
    withdrawn.retainAll(announced);
    announced.removeAll(withdrawn);
    return Set.copyOf(withdrawn);
  }

  private CompletionStage<?> release(Set<TopicPartition> partitions) {
    feeds.remove(partitions);
    return callbacks.released(partitions);
  }

  private CompletionStage<?> assign(Assigned assignment) {
    List<PartitionFeed> opened = feeds.open(assignment.added());
    Set<TopicPartition> fresh = new HashSet<>(parts.assigned().partitions());
    fresh.removeAll(announced);
    announced.addAll(fresh);
    log.assigned(fresh, announced.size());
    return after(
        callbacks.assigned(Set.copyOf(fresh)),
        () -> {
          parts.plugins().metrics().rebalanced();
          leases.resume();
          feeds.pause(false);
          start(opened, assignment.added(), OptionalLong.empty());
          return DONE;
        });
  }

  /** The group doesn't wait for stored offsets; only their partitions do. */
  private void start(
      List<PartitionFeed> opened, Set<TopicPartition> partitions, OptionalLong lowest) {
    if (opened.isEmpty()) {
      return;
    }
    owner.onComplete(
        callbacks.storedOffsets(partitions),
        (stored, failure) -> {
          if (failure == null) {
            feeds.start(opened, stored, lowest);
          } else {
            owner.failed(Calls.cause(failure));
          }
        });
  }

  /** Continues on the actor. */
  private CompletionStage<?> after(CompletionStage<?> stage, Supplier<CompletionStage<?>> next) {
    return stage.thenComposeAsync(done -> next.get().thenApply(any -> Done.done()), owner::then);
  }
}
