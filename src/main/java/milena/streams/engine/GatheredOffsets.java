package milena.streams.engine;

import akka.Done;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import milena.streams.CommitDelivery;
import milena.streams.CommitWhen;
import milena.streams.CommitterSettings;
import milena.streams.ConsumerMessage;
import milena.streams.ConsumerMessage.Committable;
import milena.streams.ConsumerMessage.CommittableOffset;
import milena.streams.ConsumerMessage.CommittableOffsetBatch;
import milena.streams.ConsumerMessage.GroupTopicPartition;
import milena.streams.ConsumerMessage.OffsetKeeper;
import milena.streams.core.Position;

/**
 * Holds a committer's unfinished batch and its commits in flight. It holds a lease from each
 * source, which recalls it before a rebalance and before it closes: the batch is then committed
 * while that is still possible. It is thread-safe, since a recall must not wait for a stream that
 * is busy with a record.
 */
final class GatheredOffsets {
  /** A member that was removed from its group can't commit until it has joined again. */
  private static final long RECALL_TIMEOUT_MS = 3_000;

  /** Limits the memory of a batch with a very large {@code maxBatch}. */
  private static final int MERGE_AT = 4_096;

  /** A batch and the result of its commit. */
  record Commit(CommittableOffsetBatch batch, CompletableFuture<Done> result) {}

  private final CommitterSettings settings;
  private final Runnable onFinished;
  private final List<Committable> gathered = new ArrayList<>();
  private final Map<GroupTopicPartition, CommittableOffset> deferred = new HashMap<>();
  private final Map<OffsetKeeper, Lease> leases = new HashMap<>();
  private final Queue<Commit> commits = new ArrayDeque<>();
  private final CompletableFuture<Void> closed = new CompletableFuture<>();
  private CompletableFuture<Done> latest = CompletableFuture.completedFuture(Done.getInstance());
  private long size;

  /**
   * @param onFinished called on any thread when a commit has finished
   */
  GatheredOffsets(CommitterSettings settings, Runnable onFinished) {
    this.settings = settings;
    this.onFinished = onFinished;
  }

  /** Adds offsets to the batch, and returns whether it is full. */
  synchronized boolean add(Committable committable) {
    if (settings.when() == CommitWhen.OffsetFirstObserved) {
      gather(committable);
    } else {
      ConsumerMessage.lastOffsets(committable).forEach(this::defer);
    }
    return size >= settings.maxBatch();
  }

  private void defer(CommittableOffset offset) {
    CommittableOffset before = deferred.putIfAbsent(offset.key(), offset);
    if (before != null && ConsumerMessage.isAfter(offset, before)) {
      deferred.put(offset.key(), offset);
      // After a restart, the earlier record may have had further elements that never came.
      if (before.offset() < offset.offset()) {
        gather(before);
      }
    }
  }

  private void gather(Committable committable) {
    for (OffsetKeeper keeper : ConsumerMessage.positions(committable).keySet()) {
      if (keeper instanceof SessionOffsets source && !leases.containsKey(source)) {
        leases.values().removeIf(each -> each.source.isClosed());
        Lease lease = new Lease(source);
        source.onFirstOffset(ConsumerMessage.positions(committable).get(source).get(0), closed);
        leases.put(source, lease);
        source.lease(lease);
      }
    }
    if (gathered.size() == MERGE_AT) {
      CommittableOffsetBatch merged = takeBatch();
      gathered.add(merged);
    }
    gathered.add(committable);
    size += committable.batchSize();
  }

  private CommittableOffsetBatch takeBatch() {
    CommittableOffsetBatch batch = ConsumerMessage.createCommittableOffsetBatch(gathered);
    gathered.clear();
    return batch;
  }

  /**
   * Commits the batch, unless it is empty.
   *
   * @return completes when the latest commit has finished
   */
  synchronized CompletableFuture<Done> commit() {
    CommittableOffsetBatch batch = takeBatch();
    if (size > 0) {
      size = 0;
      latest = batch.commitInternal().toCompletableFuture();
      CompletableFuture<Done> result =
          settings.delivery() == CommitDelivery.WaitForAck
              ? latest
              : CompletableFuture.completedFuture(Done.getInstance());
      commits.add(new Commit(batch, result));
      result.whenComplete((done, failure) -> onFinished.run());
    }
    return latest;
  }

  /** The number of commits that were not removed yet. */
  synchronized int commits() {
    return commits.size();
  }

  /** The oldest commit if it has finished, otherwise null. */
  synchronized Commit finished() {
    Commit oldest = commits.peek();
    return oldest != null && oldest.result().isDone() ? oldest : null;
  }

  synchronized void removeFinished() {
    commits.remove();
  }

  /**
   * Commits the batch and returns the leases. Sources finish requested commits before they close.
   *
   * @param hasFailed whether the stream has failed, so that its sources needn't wait for offsets
   */
  synchronized void close(boolean hasFailed) {

    commit();
    closed.complete(null);
    leases.values().forEach(each -> each.source.giveBack(each, hasFailed));
  }

  private final class Lease implements SourceLeases.Holder {
    private final SessionOffsets source;

    Lease(SessionOffsets source) {
      this.source = source;
    }

    @Override
    public void granted(Predicate<Position> isCurrent) {}

    @Override
    public void recalled() {
      commit()
          .copy()
          .orTimeout(RECALL_TIMEOUT_MS, TimeUnit.MILLISECONDS)
          .whenComplete((done, failure) -> renew());
    }

    /** The new lease is granted after the rebalance. */
    private void renew() {
      synchronized (GatheredOffsets.this) {
        if (!closed.isDone()) {
          source.giveBack(this, false);
          source.lease(this);
        }
      }
    }
  }
}
