package milena.simulation;

import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Supplier;
import milena.log.MemoryLog;
import milena.log.MemoryLog.Entry;
import milena.log.segment.LeaderEpochs;
import milena.simulation.SimulatedStore.Content;
import milena.tier.Listing;
import milena.tier.LocalLog;
import milena.tier.ObjectName;
import milena.tier.StartNote;
import milena.tier.StoredSegment;
import milena.tier.TierResult;
import milena.tier.TierTask;

/**
 * A broker's calls to its store in one life. A call may wait long for its thread, fail, lose its
 * answer, or have its effect after it has failed or the broker has died.
 */
final class SimulatedCalls {
  private static final TierResult FAILED = new TierResult.Failed(false);
  private static final TierResult DONE = new TierResult.Done();

  final SimulatedStore store;
  private final ReplicationWorld world;
  private final SimulatedTiering tiering;
  private final SimulatedReplica replica;
  private final Random random;
  private long pausedUntilMs;

  SimulatedCalls(ReplicationWorld world, SimulatedReplica replica) {
    this.world = world;
    this.tiering = world.tiering;
    this.replica = replica;
    this.random = world.random();
    this.store = tiering.drawStore();
  }

  void pauseUntil(long worldMs) {
    pausedUntilMs = worldMs;
  }

  private boolean isPaused() {
    return world.nowMs() < pausedUntilMs;
  }

  /** Runs it on this broker, not during a pause, and not after a crash. */
  void later(long ms, Runnable what) {
    Runnable awake =
        () -> {
          if (isPaused()) {
            later(pausedUntilMs - world.nowMs(), what);
          } else {
            what.run();
          }
        };
    world.happenings.in(ms, world.broker(replica.id).alive(awake));
  }

  private boolean atTimes(int oneIn) {
    return world.isFaulty() && random.nextInt(oneIn) == 0;
  }

  private long lateMs() {
    return atTimes(3) ? random.nextInt(tiering.lateMs + 1) : 0;
  }

  void call(TierTask task, int leaderEpoch, Consumer<TierResult> reply) {
    Content copy = task instanceof TierTask.Copy of ? read(of.segment(), leaderEpoch) : null;
    if (task instanceof TierTask.Delete) {
      tiering.onDeleting(replica);
    }
    Supplier<TierResult> effect = () -> carryOut(task, copy, leaderEpoch);
    TierResult silence =
        copy != null && tiering.bug == TierBug.TRUST_AN_UNANSWERED_COPY
            ? new TierResult.Copied(copy.segment())
            : FAILED;
    later(1 + random.nextInt(atTimes(30) ? 1200 : 5), () -> send(effect, silence, reply));
  }

  private void send(Supplier<TierResult> effect, TierResult silence, Consumer<TierResult> reply) {
    Consumer<TierResult> answer = result -> later(random.nextInt(5), () -> reply.accept(result));
    if (tiering.isAway() || atTimes(20)) {
      answer.accept(silence);
    } else if (atTimes(15)) {
      world.happenings.in(lateMs(), effect::get);
      answer.accept(silence);
    } else {
      answer.accept(effect.get());
    }
  }

  private Content read(LocalLog.Segment local, int leaderEpoch) {
    MemoryLog log = replica.log;
    long base = local.baseOffset();
    long next = local.nextOffset();
    tiering.invariants.copies(replica, next);
    List<Entry> entries = log.entries(base, next);
    LeaderEpochs epochs = log.epochs().truncatedTo(next);
    int crc = epochs.checksum(base, next);
    StoredSegment segment =
        ObjectName.segment(
            base, next, local.newestMs(), local.sizeInBytes(), crc, false, leaderEpoch);
    return new Content(
        segment,
        entries,
        epochs,
        tiering.operator.wipes ? log.historyUpTo(next).batches() : List.of());
  }

  private TierResult carryOut(TierTask task, Content copy, int leaderEpoch) {
    world.trace("the %s store does for broker %d: %s", name(), replica.id, task);
    if (task instanceof TierTask.ListAll list) {
      world.trace("it has %s", store);
      return list.digest().apply(list(leaderEpoch));
    } else if (task instanceof TierTask.ReadEpochs read) {
      Content content = store.get(read.segment());
      return content == null ? FAILED : new TierResult.EpochsRead(content.epochs());
    } else if (task instanceof TierTask.Verify verify) {
      boolean isIntact = store.verify(verify.segment());
      if (isIntact) {
        tiering.invariants.trustsUpTo(verify.segment().nextOffset());
      }
      return isIntact || tiering.bug == TierBug.TRUST_A_SHORT_OBJECT ? DONE : FAILED;
    } else if (task instanceof TierTask.Copy) {
      boolean isNew = store.get(copy.segment()) == null;
      store.put(copy, lateMs());
      if (isNew && tiering.operator.cutsShort(copy.segment())) {
        return FAILED;
      }
      return new TierResult.Copied(copy.segment());
    } else if (task instanceof TierTask.Note note) {
      store.put(note.note(), lateMs());
    } else if (task instanceof TierTask.Forget forget) {
      store.delete(forget.note(), lateMs());
    } else if (task instanceof TierTask.Delete delete) {
      boolean isSpared =
          tiering.bug == TierBug.DELETE_ONLY_OWN_COPIES
              && delete.segment().leaderEpoch() != leaderEpoch;
      Content gone = isSpared ? null : store.delete(delete.segment(), lateMs());
      if (gone != null) {
        tiering.invariants.deleted(gone);
      }
    }
    return DONE;
  }

  private Listing list(int leaderEpoch) {
    Listing listing = store.list();
    if (tiering.bug == TierBug.TRUST_A_SHORT_OBJECT) {
      return new Listing(listing.segments(), listing.notes());
    }
    return tiering.bug != TierBug.NOTE_FOR_ALL_HISTORIES
        ? listing
        : new Listing(
            listing.segments(),
            listing.notes().stream().map(n -> new StartNote(n.logStart(), leaderEpoch)).toList());
  }

  private String name() {
    return store == tiering.store ? "right" : "wrong";
  }
}
