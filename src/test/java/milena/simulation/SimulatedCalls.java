package milena.simulation;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import milena.common.Problems;
import milena.common.config.TierConfig;
import milena.log.ClosedSegment;
import milena.log.segment.LeaderEpochs;
import milena.log.segment.SegmentFile;
import milena.simulation.SimulatedStore.Content;
import milena.tiering.core.Listing;
import milena.tiering.core.ObjectName;
import milena.tiering.core.SegmentTrailer;
import milena.tiering.core.StartNote;
import milena.tiering.core.StoredSegment;
import milena.tiering.core.TieredPartition;
import milena.tiering.runtime.TierThreads;
import milena.tiering.runtime.TierWork;
import milena.tiering.store.SegmentStore;
import milena.tiering.store.StoreException;
import milena.tiering.store.TransferThrottle;

/**
 * Connects a broker's production {@link TierWork} to a {@link SimulatedStore}. A call may wait long
 * for its thread, fail, lose its response, or take effect after it has failed or the broker has
 * died.
 */
final class SimulatedCalls implements SegmentStore {
  final SimulatedStore store;
  private final ReplicationWorld world;
  private final SimulatedTiering tiering;
  private final SimulatedBroker broker;
  private final Random random;
  private long pausedUntilMs;

  /** Runs its tasks as simulated events, and starts no thread. */
  private final class Pool extends ThreadPoolExecutor {
    Pool() {
      super(1, 1, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>());
    }

    @Override
    public void execute(Runnable task) {
      getQueue().add(task);
      runIn(1 + random.nextInt(atTimes(30) ? 1200 : 5), task);
    }

    private void runIn(long ms, Runnable task) {
      world.happenings.in(
          ms,
          broker.alive(
              () -> {
                if (world.nowMs() < pausedUntilMs) {
                  runIn(pausedUntilMs - world.nowMs(), task);
                } else if (getQueue().remove(task)) {
                  task.run();
                }
              }));
    }
  }

  SimulatedCalls(ReplicationWorld world, SimulatedBroker broker) {
    this.world = world;
    this.tiering = world.tiering;
    this.broker = broker;
    this.random = world.random();
    this.store = tiering.drawStore();
  }

  TierWork work(Problems problems) {
    TierConfig usual = BrokerProcess.CONFIG.tier();
    TierConfig config =
        new TierConfig(
            usual.store(),
            5_000,
            tiering.settleMs(),
            usual.copying(),
            usual.reading(),
            usual.chores(),
            false);
    Pool pool = new Pool();
    return new TierWork(
        this, () -> true, config, new TierThreads(pool, pool, pool, pool, pool), problems);
  }

  void pauseUntil(long worldMs) {
    pausedUntilMs = worldMs;
  }

  private boolean atTimes(int oneIn) {
    return world.isFaulty() && random.nextInt(oneIn) == 0;
  }

  private long lateMs() {
    return atTimes(3) ? random.nextInt(tiering.lateMs + 1) : 0;
  }

  private void connect() throws StoreException {
    if (tiering.isAway() || atTimes(20)) {
      throw new StoreException("it is unavailable");
    }
  }

  private void change(String verb, Object object, Runnable effect) throws StoreException {
    connect();
    world.trace("broker %d %s %s in %s", broker.id, verb, object, this);
    if (atTimes(15)) {
      tiering.applyLate(lateMs(), effect);
      throw new StoreException("the call timed out");
    }
    effect.run();
  }

  @Override
  public Listing list(TieredPartition partition) throws IOException {
    connect();
    world.trace("broker %d lists %s: %s", broker.id, this, store);
    Listing listing = store.list();
    ReplicaDriver replica = broker.replica(0);
    return switch (tiering.bug) {
      case TRUST_A_SHORT_OBJECT -> new Listing(listing.segments(), listing.notes());
      case START_EMPTY_AFTER_A_WIPE ->
          replica.log().logEndOffset() == 0 ? new Listing(List.of(), List.of()) : listing;

      case NOTE_FOR_ALL_HISTORIES ->
          new Listing(
              listing.segments(),
              listing.notes().stream()
                  .map(note -> new StartNote(note.logStart(), replica.log().epochs().latest()))
                  .toList());
      default -> listing;
    };
  }

  @Override
  public StoredSegment copy(
      TieredPartition partition, ClosedSegment local, int leaderEpoch, TransferThrottle pace)
      throws IOException {
    List<Entry> entries = new ArrayList<>();
    ByteBuffer bytes = ByteBuffer.allocate(local.sizeInBytes());
    try (SegmentFile file = local.open()) {
      file.channel().read(bytes, 0);
      Entry.parse(bytes.flip(), entries);
    }
    long base = local.baseOffset();
    long next = local.nextOffset();
    tiering.invariants.copies(broker.replica(0), next);
    StoredSegment segment =
        ObjectName.segment(
            base,
            next,
            local.newestMs(),
            local.sizeInBytes(),
            local.epochs().checksum(base, next),
            false,
            leaderEpoch);
    if (tiering.bug == TierBug.TRUST_AN_UNANSWERED_COPY && atTimes(10)) {
      return segment;
    }
    boolean isNew = store.get(segment) == null;
    put(new Content(segment, bytes, entries, local.epochs()));
    if (isNew && tiering.operator.cutsShort(segment)) {
      throw new StoreException.Damaged("the upload was cut short");
    }
    if (!broker.replica(0).leads() && store.verify(segment)) {
      // An upload includes a read. A follower's fills a gap, whose local retention may be overdue.
      tiering.invariants.trustsUpTo(next);
    }
    return segment;
  }

  @Override
  public boolean bridge(
      TieredPartition partition, long from, long to, LeaderEpochs epochs, long newestMs)
      throws IOException {
    put(
        new Content(
            ObjectName.segment(
                from, to, newestMs, 0, epochs.checksum(from, to), false, epochs.latest()),
            ByteBuffer.allocate(0),
            List.of(),
            epochs));
    return true;
  }

  private void put(Content content) throws StoreException {
    change("uploads", content.segment().id(), () -> store.put(content, lateMs()));
  }

  @Override
  public void verify(TieredPartition partition, StoredSegment segment) throws IOException {
    connect();
    if (store.verify(segment)) {
      tiering.invariants.trustsUpTo(segment.nextOffset());
    } else if (tiering.bug != TierBug.TRUST_A_SHORT_OBJECT
        && tiering.bug != TierBug.TRUST_AN_UNANSWERED_COPY) {
      throw new StoreException.Missing(segment.id());
    }
  }

  @Override
  public void verifyBatches(TieredPartition partition, StoredSegment segment, TransferThrottle pace)
      throws IOException {
    verify(partition, segment);
  }

  @Override
  public SegmentTrailer trailer(TieredPartition partition, StoredSegment segment)
      throws IOException {
    connect();
    if (!store.verify(segment)) {
      throw new StoreException.Missing(segment.id());
    }
    tiering.invariants.trustsUpTo(segment.nextOffset()); // a bucket's verify() is this read
    return new SegmentTrailer(store.get(segment).epochs(), List.of(), 0, List.of());
  }

  @Override
  public void noteLogStart(TieredPartition partition, StartNote note) throws IOException {
    change("uploads", note, () -> store.put(note, lateMs()));
  }

  @Override
  public void forgetLogStart(TieredPartition partition, StartNote note) throws IOException {
    change("deletes", note, () -> store.delete(note, lateMs()));
  }

  @Override
  public void delete(TieredPartition partition, StoredSegment segment) throws IOException {
    tiering.onDeleting(broker);
    if (tiering.bug != TierBug.DELETE_ONLY_OWN_COPIES
        || segment.leaderEpoch() == broker.replica(0).log().epochs().latest()) {
      change(
          "deletes",
          segment.id(),
          () -> {
            store.delete(segment, lateMs());
            tiering.invariants.deleted(segment);
          });
    }
  }

  @Override
  public void read(
      TieredPartition partition,
      StoredSegment segment,
      int position,
      int length,
      WritableByteChannel into) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void close() {}

  @Override
  public String toString() {
    return store == tiering.store ? "the right bucket" : "the wrong bucket";
  }
}
