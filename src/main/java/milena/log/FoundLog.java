package milena.log;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import milena.common.OffsetRange;
import milena.log.disk.IncompleteMark;
import milena.log.segment.LeaderEpochs;

/**
 * Holds everything that recovery has read about a log. {@link #judge} derives the log's extent and
 * completeness from it, without touching the disk.
 *
 * <p>Followers and remote storage delete their records below a leader's log start offset. So that
 * offset is never inferred from missing files: an unknown value counts as the lowest possible one.
 *
 * @param replica empty for a log that is not a replica, such as a backup
 * @param isCompacted whether compaction may have left gaps
 */
record FoundLog(
    PartitionLog.OpenOptions checkpoints,
    Optional<ReplicaFacts> replica,
    Markers markers,
    Segments segments,
    boolean isTiered,
    boolean isCompacted) {
  /**
   * The contents of the partition's marker files. Each value is empty if it is unknown.
   *
   * @param tierStart the log start offset in the {@link TierMark}
   * @param listedStart the broker has deleted no records from this offset on ({@link SegmentList})
   */
  record Markers(
      OptionalLong tierStart,
      OptionalLong listedStart,
      Optional<LeaderEpochs> epochs,
      Optional<IncompleteMark> incomplete) {}

  /**
   * @param baseOffsets empty if there is no segment file
   * @param batchesEnd the offset after the last batch
   * @param expectedEnd the same, or the end at a clean shutdown if that is higher
   * @param damaged offsets whose batches are invalid, or are missing at the end
   * @param gaps offsets whose closed segments were deleted or shortened
   * @param epochs the leader epochs of the batches
   * @param refuteMark whether valid batches follow the end that an {@link IncompleteMark} names
   */
  record Segments(
      NavigableSet<Long> baseOffsets,
      long batchesEnd,
      long expectedEnd,
      long bytes,
      List<OffsetRange> damaged,
      List<OffsetRange> gaps,
      LeaderEpochs epochs,
      boolean refuteMark) {}

  LogVerdict judge() {
    long checkpoint = checkpoints.logStartOffset();
    long tierStart = markers.tierStart().orElse(0);
    long claimedStart = Math.max(checkpoint, tierStart);
    boolean isOfLongerLog = isOfLongerLog(claimedStart);
    boolean hasTierMark =
        markers.tierStart().isPresent() && !(isOfLongerLog && tierStart > segments.batchesEnd());
    long savedStart =
        Math.max(
            hasTierMark ? tierStart : 0,
            isOfLongerLog && !checkpoints.isOwnStart() ? 0 : checkpoint);
    long end = Math.max(segments.expectedEnd(), isOfLongerLog ? checkpoint : savedStart);
    boolean restarts = segments.baseOffsets().isEmpty() || savedStart > segments.expectedEnd();
    long firstBase = restarts ? end : segments.baseOffsets().first();
    long start = hasTierMark ? savedStart : Math.max(savedStart, startByFiles(firstBase));
    boolean startsRemotely =
        hasTierMark && !restarts || (hasTierMark || isTiered) && start < firstBase;

    List<OffsetRange> damaged = new ArrayList<>(segments.damaged());
    damaged.add(new OffsetRange(segments.batchesEnd(), end));
    damaged = within(damaged, restarts ? savedStart : start, end);
    List<OffsetRange> missing =
        missing(damaged, startsRemotely ? Math.max(start, firstBase) : start, firstBase, end);
    // A sole replica has no source for a gap. The background scan reports it, unless the log is
    // compacted.
    List<OffsetRange> lost = isReplicated() || isCompacted ? missing : damaged;
    long intactEnd = lost.isEmpty() ? end : lost.get(0).from();
    return new LogVerdict(
        start,
        end,
        start < claimedStart,
        startsRemotely,
        missing,
        replica.flatMap(
            facts -> incomplete(facts, intactEnd, end, restarts ? 0 : segments.bytes())),
        isTiered
            && segments.baseOffsets().isEmpty()
            && replica.filter(facts -> facts.leaderEpoch() > 0).isPresent());
  }

  /**
   * Only a power loss can leave records that all lie below the start, and then the recovery point
   * doesn't lie past them.
   */
  private boolean isOfLongerLog(long claimedStart) {
    long flushedEnd = Math.max(checkpoints.recoveryPoint(), markers.tierStart().orElse(0));
    return segments.bytes() > 0
        && segments.batchesEnd() < claimedStart
        && (checkpoints.cleanShutdown() || segments.batchesEnd() < flushedEnd);
  }

  /** The offset below which the broker itself is known to have deleted the segments. */
  private long startByFiles(long firstBase) {
    if (segments.baseOffsets().isEmpty() && !isTiered && !isReplicated()) {
      return firstBase;
    }
    if (markers.listedStart().isPresent()) {
      return Math.min(markers.listedStart().getAsLong(), firstBase);
    }
    if (isTiered) {
      return 0; // the leader epochs may have been rebuilt from the local segments
    }
    Optional<Long> byEpochs =
        markers
            .epochs()
            .map(
                known ->
                    known.starts().isEmpty()
                        ? firstBase
                        : Math.min(known.starts().get(0).offset(), firstBase));
    if (isReplicated()) {
      return byEpochs.orElse(0L);
    }
    // No other copy depends on this start. The epochs lag behind it, except after a clean shutdown.
    boolean areEpochsExact =
        checkpoints.cleanShutdown() && checkpoints.recoveryPoint() > 0 && !isCompacted;
    return areEpochsExact ? byEpochs.orElse(firstBase) : firstBase;
  }

  private boolean isReplicated() {
    return replica.filter(ReplicaFacts::isReplicated).isPresent();
  }

  private List<OffsetRange> missing(
      List<OffsetRange> damaged, long localStart, long firstBase, long end) {
    List<OffsetRange> gaps = new ArrayList<>(segments.gaps());
    if (!isCompacted) {
      gaps.add(new OffsetRange(localStart, firstBase));
    }
    // An earlier recovery may have removed the traces of what it found.
    earlierMark()
        .map(IncompleteMark::intactEnd)
        .ifPresent(
            from ->
                gaps.add(
                    new OffsetRange(
                        from,
                        Objects.requireNonNullElse(segments.baseOffsets().higher(from), end))));
    List<OffsetRange> all = new ArrayList<>(damaged);
    all.addAll(within(gaps, localStart, end));
    return within(all, 0, end);
  }

  /** Sorts and merges the parts of the ranges that lie between these offsets. */
  private static List<OffsetRange> within(List<OffsetRange> ranges, long start, long end) {
    ranges.sort(Comparator.comparingLong(OffsetRange::from));
    Deque<OffsetRange> merged = new ArrayDeque<>();
    for (OffsetRange range : ranges) {
      OffsetRange part = new OffsetRange(Math.max(range.from(), start), Math.min(range.to(), end));
      if (part.count() > 0) {
        OffsetRange last =
            !merged.isEmpty() && merged.getLast().to() >= part.from() ? merged.removeLast() : part;
        merged.add(new OffsetRange(last.from(), Math.max(last.to(), part.to())));
      }
    }
    return List.copyOf(merged);
  }

  /**
   * If the log has grown since it was marked, an operator has put records back, or a power loss has
   * brought back an outdated mark.
   */
  private Optional<IncompleteMark> earlierMark() {
    return markers
        .incomplete()
        .filter(mark -> segments.bytes() <= mark.logBytes() && !segments.refuteMark());
  }

  /** Whether the checkpoints were taken from a later log, with other records. */
  private boolean isOlderCopy(ReplicaFacts facts) {
    int found = segments.epochs().epochOf(facts.highWatermark() - 1);
    // Epochs that were rebuilt from a compacted log may lack the one in question.
    boolean isExact = markers.epochs().isPresent() || !isCompacted;
    return isExact
        && Math.min(found, facts.committedEpoch()) >= 0
        && found != facts.committedEpoch();
  }

  /**
   * @param keptBytes the log's size after this recovery, which the next one will find
   */
  private Optional<IncompleteMark> incomplete(
      ReplicaFacts facts, long intactEnd, long end, long keptBytes) {
    long committedEnd =
        Math.max(
            facts.highWatermark(),
            markers.incomplete().map(IncompleteMark::committedEnd).orElse(0L));
    IncompleteMark earlier = earlierMark().orElse(null);
    if (earlier == null && intactEnd >= Math.max(committedEnd, end) && !isOlderCopy(facts)) {
      return Optional.empty();
    }
    boolean isSameLoss = earlier != null && earlier.logBytes() == segments.bytes();
    return Optional.of(
        new IncompleteMark(
            earlier == null ? intactEnd : Math.min(intactEnd, earlier.intactEnd()),
            committedEnd,
            keptBytes,
            isSameLoss ? earlier.leaderEpoch() : facts.leaderEpoch()));
  }
}
