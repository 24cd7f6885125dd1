package milena.simulation.mirror;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Random;
import java.util.stream.Stream;
import milena.common.config.MirrorConfig;
import milena.group.offsets.CopiedOffsets;
import milena.mirror.core.FetchedBatches;
import milena.mirror.core.MirrorState;
import milena.mirror.core.MirrorState.Compare;
import milena.mirror.core.MirrorState.Copy;
import milena.mirror.core.MirrorState.Step;
import milena.mirror.core.MirrorStatus;
import milena.mirror.core.MirrorStatus.State;
import milena.mirror.core.OverlapCheck;
import milena.record.AppendOrigin;
import milena.record.BatchBuilder;
import milena.record.RecordBatch;
import milena.record.RecordBatches;
import milena.record.RecordCursor;
import milena.replication.MirrorAdmission;
import milena.simulation.Happenings;
import milena.simulation.Violation;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;

/**
 * Runs the real decisions of a mirror's leader against a faulty source. Replication is reduced to
 * its guarantee, which the replication simulation checks: a new leader has all committed batches,
 * and any number of the later ones.
 */
public final class MirrorWorld {
  private static final int FAULTS_UNTIL_MS = 3_000;
  private static final int SETTLED_MS = 12_000;
  private static final int FIRST_EPOCH = 1_000_000;

  private record Stored(RecordBatch batch, boolean isCopy) {}

  private final MirrorBug bug;
  private final Random random;
  private final Happenings happenings;
  private final SimulatedSource source;
  private final List<Runnable> faults = new ArrayList<>();
  private final List<Stored> log = new ArrayList<>();
  private MirrorConfig config = new MirrorConfig("old", Uuid.ZERO_UUID, 0, FIRST_EPOCH);
  private final MirrorState state = new MirrorState(0);
  private int epoch = FIRST_EPOCH;
  private long logStart;
  private long sourceLogStart;
  private long highWatermark;
  private long promotionOffset = -1;

  // The current attempt.
  private OverlapCheck check;
  private int checkedEpoch;
  private int sourceEpoch;
  private boolean isFetching;

  public MirrorWorld(long seed) {
    this(seed, MirrorBug.NONE);
  }

  MirrorWorld(long seed, MirrorBug bug) {
    this.bug = bug;
    this.random = new Random(seed);
    this.happenings = new Happenings(random);
    this.source = new SimulatedSource(random);
    faults.add(this::failOver);
    faults.add(() -> source.epoch++);
    faults.add(() -> source.isAway = !source.isAway);
    Stream.<Runnable>of(source::compact, source::deleteRecords, source::truncate, source::recreate)
        .filter(fault -> random.nextInt(3) == 0)
        .forEach(faults::add);
  }

  /** Returns the mirror's final log end offset. */
  public long run() {
    whileFaulty(25, source::write);
    whileFaulty(200, () -> faults.get(random.nextInt(faults.size())).run());
    whileFaulty(100, this::writeLocally);
    happenings.every(20, this::step);
    happenings.every(60, this::replicate);
    happenings.every(200, this::copyOffset);
    if (random.nextInt(3) == 0) {
      happenings.in(random.nextInt(FAULTS_UNTIL_MS), this::promote);
    }
    happenings.runUntil(FAULTS_UNTIL_MS, () -> {});
    source.isAway = false;
    happenings.runUntil(FAULTS_UNTIL_MS + SETTLED_MS, () -> {});

    MirrorStatus status = state.status(highWatermark);
    boolean isSettled =
        status.state() == State.FOLLOWING
            ? highWatermark == source.stableEnd() && logStart >= source.start
            : !status.reason().isEmpty();
    // After a truncation, a gap from compaction may lie just before the last stable offset.
    require(isSettled || promotionOffset >= 0 || isCheckBlind(), "CatchesUp", status);
    require(
        status.reason().isEmpty() || promotionOffset >= 0 || source.hasLostRecords,
        "CatchesUp",
        status);
    return logEnd();
  }

  private void whileFaulty(int intervalMs, Runnable action) {
    happenings.every(
        intervalMs,
        () -> {
          if (happenings.nowMs() < FAULTS_UNTIL_MS) {
            action.run();
          }
        });
  }

  private long logEnd() {
    return log.isEmpty() ? 0 : log.get(log.size() - 1).batch.nextOffset();
  }

  // The fetcher.

  private void step() {
    if (promotionOffset >= 0) {
      return;
    }
    state.onLocalLog(epoch, logEnd());
    if (state.isDue(happenings.nowMs())) {
      begin();
    } else if (!isFetching) {
      state.nextFetch(happenings.nowMs()).ifPresent(this::fetch);
    }
  }

  private void begin() {
    List<Stored> view = List.copyOf(log);
    long end = logEnd();
    OverlapCheck.LogReader reader =
        offset -> {
          ByteBuffer records = ByteBuffer.allocate(200);
          view.stream()
              .filter(each -> each.batch.nextOffset() > offset)
              .limit(2)
              .forEach(each -> records.put(each.batch.slice()));
          return new FetchedBatches(records.flip(), List.of(), 0, end, end);
        };
    check = new OverlapCheck(reader, logStart, end);
    checkedEpoch = epoch;
    sourceEpoch = source.epoch;
    isFetching = false;
    state.begin(epoch, logStart, end);
    later(
        () ->
            state.onOverlapFound(
                bug == MirrorBug.NO_OVERLAP_CHECK ? OptionalLong.of(end) : check.lastRecords(),
                happenings.nowMs()));
  }

  private void fetch(long offset) {
    if (source.isAway || sourceEpoch != source.epoch) {
      state.onError("the fetch failed", happenings.nowMs());
      return;
    }
    boolean isInRange = offset >= source.start && offset <= source.end;
    FetchedBatches fetched = source.fetch(offset);
    isFetching = true;
    later(
        () -> {
          isFetching = false;
          if (isInRange) {
            state.onFetched(fetched, happenings.nowMs()).ifPresent(step -> execute(step, fetched));
          } else {
            state.onOutOfRange(fetched.logStart(), happenings.nowMs());
          }
        });
  }

  private void execute(Step step, FetchedBatches fetched) {
    if (step instanceof Compare compare) {
      later(() -> state.onCompared(check.compare(fetched, compare.from()), happenings.nowMs()));
    } else {
      later(() -> append((Copy) step));
    }
  }

  private interface Task {
    void run() throws IOException;
  }

  /** Runs a task after a delay, unless the attempt has ended by then. */
  private void later(Task task) {
    int attempt = state.attempt();
    happenings.in(
        random.nextInt(20),
        () -> {
          try {
            if (attempt == state.attempt()) {
              task.run();
            }
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
  }

  // The leader.

  private MirrorAdmission admit(AppendOrigin origin) {
    return MirrorAdmission.of(origin, config, epoch, logEnd(), () -> false);
  }

  private void append(Copy copy) {
    if (checkedEpoch != epoch || admit(copy.origin()) != MirrorAdmission.COPY) {
      state.onError("the append was fenced", happenings.nowMs());
      return;
    }
    for (RecordBatches batches = new RecordBatches().wrap(copy.records()); batches.next(); ) {
      store(RecordBatch.at(copy.records(), batches.position()), true);
    }
    sourceLogStart = copy.origin().logStart();
    state.onWritten(copy, happenings.nowMs());
    if (sourceEpoch == source.epoch && !isCheckBlind() && logEnd() >= source.start) {
      Map<Long, Long> missing = source.committed().headMap(logEnd());
      log.forEach(each -> recordsOf(each.batch).forEach(missing::remove));
      require(missing.isEmpty(), "NothingMissing", missing);
    }
  }

  /** Whether the source may have removed the records that would show its loss. */
  private boolean isCheckBlind() {
    return source.hasLostRecords && source.hasRemovedRecords;
  }

  private void writeLocally() {
    boolean isMarker = random.nextBoolean();
    MirrorAdmission admission = admit(isMarker ? new AppendOrigin.Marker(0) : AppendOrigin.CLIENT);
    if (admission == MirrorAdmission.ORDINARY
        || admission == MirrorAdmission.IGNORE && bug == MirrorBug.MARKER_WRITTEN) {
      BatchBuilder batch = new BatchBuilder(Compression.NONE, 100).baseOffset(logEnd());
      store(RecordBatch.at(batch.append(0, null, new byte[0]).build(), 0), false);
    }
  }

  private void store(RecordBatch batch, boolean isCopy) {
    require(isCopy == promotionOffset < 0, "OneWriter", batch);
    require(batch.baseOffset() == logEnd(), "NeverBack", batch);
    if (isCopy) {
      boolean isPlain = !batch.hasProducerId() && !batch.isTransactional() && !batch.isControl();
      require(isPlain && batch.isCrcValid(), "SameRecords", batch);
      recordsOf(batch)
          .forEach(
              (offset, time) ->
                  require(offset.equals(source.written.get(time)), "SameRecords", batch));
    }
    log.add(new Stored(batch, isCopy));
  }

  private static Map<Long, Long> recordsOf(RecordBatch batch) {
    Map<Long, Long> timestamps = new HashMap<>();
    try (RecordCursor records = new RecordCursor().start(batch)) {
      while (records.next()) {
        timestamps.put(records.offset(), records.timestamp());
      }
    }
    return timestamps;
  }

  private void replicate() {
    highWatermark = logEnd();
    logStart = Math.max(logStart, Math.min(sourceLogStart, highWatermark));
    require(logStart <= source.highestStart, "NeverBack", logStart);
  }

  private void failOver() {
    while (logEnd() > Math.max(highWatermark, promotionOffset) && random.nextBoolean()) {
      log.remove(log.size() - 1);
    }
    sourceLogStart = 0;
    epoch++;
  }

  private void promote() {
    if (bug != MirrorBug.NO_PROMOTION_EPOCH) {
      config = config.promotedIn(++epoch);
    }
    promotionOffset = logEnd();
  }

  /** A group at the source has committed all that it can read. */
  private void copyOffset() {
    long commit = source.stableEnd();
    long copied =
        bug == MirrorBug.OFFSET_NOT_CAPPED
            ? commit
            : CopiedOffsets.capped(commit, highWatermark, promotionOffset);
    boolean skips = log.stream().anyMatch(each -> !each.isCopy && each.batch.baseOffset() < copied);
    require(!skips && copied <= Math.min(commit, highWatermark), "NoSkip", copied);
  }

  private static void require(boolean holds, String invariant, Object evidence) {
    if (!holds) {
      throw new Violation(invariant, evidence.toString());
    }
  }
}
