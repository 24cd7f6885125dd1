package milena.tiering.store;

import java.io.IOException;
import java.nio.channels.WritableByteChannel;
import java.util.List;
import milena.log.ClosedSegment;
import milena.log.segment.LeaderEpochs;
import milena.tiering.core.Listing;
import milena.tiering.core.SegmentTrailer;
import milena.tiering.core.StartNote;
import milena.tiering.core.StoredSegment;
import milena.tiering.core.TieredPartition;
import milena.tiering.store.StoreCounters.Count;
import milena.tiering.store.StoreHealth.Work;

/**
 * Counts the calls to remote storage, and reports their outcomes to {@link StoreHealth} and {@link
 * DamagedSegments}.
 */
public final class WatchedSegments implements SegmentStore {
  private final SegmentStore store;
  private final StoreCounters counters;
  private final StoreHealth health;
  private final DamagedSegments damaged;

  public WatchedSegments(SegmentStore store, StoreCounters counters, StoreHealth health) {
    this.store = store;
    this.counters = counters;
    this.health = health;
    this.damaged = new DamagedSegments(store, counters);
  }

  @Override
  public Listing list(TieredPartition partition) throws IOException {
    return health.watch(
        Work.LIST, partition, call -> damaged.confirm(partition, store.list(partition)));
  }

  @Override
  public boolean hasNewDamage(TieredPartition partition) {
    return damaged.hasSuspect(partition);
  }

  @Override
  public StoredSegment copy(
      TieredPartition partition, ClosedSegment segment, int leaderEpoch, TransferThrottle pace)
      throws IOException {
    StoredSegment copy =
        counted(
            Work.COPY,
            partition,
            segment.baseOffset(),
            call -> store.copy(partition, segment, leaderEpoch, call.during(pace)));
    counters.add(Count.COPY_BYTES, partition.topic(), copy.logBytes());
    damaged.forget(partition, copy);
    health.succeeded(Work.VERIFY, partition); // the upload may replace what failed
    return copy;
  }

  @Override
  public void verify(TieredPartition partition, StoredSegment segment) throws IOException {
    health.watch(
        Work.VERIFY,
        partition,
        suspecting(partition, segment, action(() -> store.verify(partition, segment))));
  }

  @Override
  public void verifyBatches(TieredPartition partition, StoredSegment segment, TransferThrottle pace)
      throws IOException {
    StoreHealth.Action<Void> download =
        call -> {
          store.verifyBatches(partition, segment, call.during(pace));
          return null;
        };
    health.watch(Work.VERIFY, partition, suspecting(partition, segment, download));
  }

  @Override
  public boolean bridge(
      TieredPartition partition, long from, long to, LeaderEpochs epochs, long newestMs)
      throws IOException {
    return health.watch(
        Work.COPY, partition, call -> store.bridge(partition, from, to, epochs, newestMs));
  }

  @Override
  public void noteLogStart(TieredPartition partition, StartNote note) throws IOException {
    health.watch(Work.COPY, partition, action(() -> store.noteLogStart(partition, note)));
  }

  @Override
  public void delete(TieredPartition partition, StoredSegment segment) throws IOException {
    counted(
        Work.DELETE,
        partition,
        segment.id(),
        call -> {
          store.delete(partition, segment);
          damaged.forget(partition, segment);
          return null;
        });
  }

  @Override
  public void forgetLogStart(TieredPartition partition, StartNote note) throws IOException {
    health.watch(Work.DELETE, partition, action(() -> store.forgetLogStart(partition, note)));
  }

  @Override
  public SegmentTrailer trailer(TieredPartition partition, StoredSegment segment)
      throws IOException {
    return counted(
        Work.READ,
        partition,
        segment,
        suspecting(partition, segment, call -> store.trailer(partition, segment)));
  }

  @Override
  public void read(
      TieredPartition partition,
      StoredSegment segment,
      int position,
      int length,
      WritableByteChannel into)
      throws IOException {
    counted(
        Work.READ,
        partition,
        segment.id(),
        suspecting(
            partition,
            segment,
            action(() -> store.read(partition, segment, position, length, into))));
    counters.add(Count.FETCH_BYTES, partition.topic(), length);
  }

  private static StoreHealth.Action<Void> action(StoreAction call) {
    return watched -> {
      call.run();
      return null;
    };
  }

  private <T> StoreHealth.Action<T> suspecting(
      TieredPartition partition, StoredSegment segment, StoreHealth.Action<T> read) {
    return call -> {
      try {
        return read.in(call);
      } catch (StoreException.Damaged e) {
        damaged.suspect(partition, segment);
        throw e;
      }
    };
  }

  /**
   * @param segment tells this work from the partition's other work
   */
  private <T> T counted(
      Work work, TieredPartition partition, Object segment, StoreHealth.Action<T> action)
      throws IOException {
    counters.add(Count.requestsOf(work), partition.topic(), 1);
    try {
      return health.watch(work, List.of(partition, segment), action);
    } catch (StoreException e) {
      counters.add(Count.errorsOf(work), partition.topic(), 1);
      throw e;
    }
  }

  @Override
  public void close() {
    store.close();
  }

  @Override
  public String toString() {
    return store.toString();
  }
}
