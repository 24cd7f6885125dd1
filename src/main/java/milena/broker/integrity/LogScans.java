package milena.broker.integrity;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import milena.broker.partition.PartitionHandle;
import milena.broker.partition.PartitionRegistry;
import milena.broker.partition.PartitionReplica.Scanned;
import milena.broker.partition.PartitionView;
import milena.log.LogCheck;
import milena.log.LogCheck.Flaw;
import milena.log.LogView;
import milena.log.segment.LogClosedException;
import milena.log.segment.StrayBatches;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Scans a node's logs in the background, on request and as {@link RoutineScans} schedules it, to
 * find corrupt batches, missing segments and batches that recovery has set aside. It reads the
 * published views, so no replica waits for it. It notifies a replica of damage, and of the result
 * of a scan that the replica has requested. This class blocks and is not thread-safe.
 */
final class LogScans {
  private static final int STEP_BYTES = 1 << 20;

  /** Requested scans read as fast as the disk allows, for this part of each round. */
  private static final long REQUESTED_NANOS = 700_000_000;

  private static final int ROUNDS_BETWEEN_REQUESTS = 30;

  /** Limits the findings, since each round verifies them again. Later scans find the rest. */
  private static final int FINDINGS_MAX = 20;

  private static final Logger LOG = LoggerFactory.getLogger(LogScans.class);

  private final PartitionRegistry registry;
  private final RoutineScans routine;
  private final ScanQueue urgent = new ScanQueue(this::stepOrGiveUp, this::finish);
  private final Map<PartitionHandle, Flaw> flaws = new HashMap<>();
  private final Map<PartitionHandle, List<StrayBatches>> strays = new HashMap<>();

  /** Since when each of those is reported. A file's own time is that of its last record. */
  private final Map<StrayBatches, Long> straysSinceMs = new HashMap<>();

  /** Flaws of this round. A truncation may have caused them, so the next round confirms them. */
  private final Map<PartitionHandle, Flaw> suspected = new HashMap<>();

  /** The requested scans. A finished scan stays for some rounds, which delays the next request. */
  private final Map<PartitionHandle, LogScan> requested = new HashMap<>();

  private long round;
  private long nowMs;

  LogScans(PartitionRegistry registry, long periodMs) {
    this.registry = registry;
    this.routine = new RoutineScans(periodMs, this::stepOrGiveUp, this::finish);
  }

  RoutineScans routine() {
    return routine;
  }

  /** The first unreadable offsets of each damaged replica. */
  Map<PartitionHandle, Flaw> flaws() {
    return flaws;
  }

  /** Returns the batches that recovery has set aside and the replica hasn't fetched again. */
  Map<PartitionHandle, List<StrayBatches>> strays() {
    return strays;
  }

  void runRound(long nowMs) {
    round++;
    this.nowMs = nowMs;
    straysSinceMs.keySet().retainAll(strays.values().stream().flatMap(List::stream).toList());
    flaws.putAll(suspected);
    suspected.clear();
    flaws.entrySet().removeIf(each -> !persists(each.getKey(), each.getValue()));
    List.copyOf(strays.keySet()).forEach(this::checkForStrays);
    List.copyOf(requested.values()).forEach(this::followRequest);
    for (PartitionHandle replica : registry.all()) {
      if (!flaws.containsKey(replica)
          && !requested.containsKey(replica)
          && replica.takeScanRequest()) {
        requested.put(replica, new LogScan(replica, 0, round));
        urgent.add(requested.get(replica));
      }
    }
    urgent.run(Long.MAX_VALUE, System.nanoTime() + REQUESTED_NANOS);
    routine.runRound(registry.all());
  }

  /** Repeats the result while it is recent, since a report to the controller may get lost. */
  private void followRequest(LogScan scan) {
    PartitionHandle replica = scan.replica;
    PartitionView view = replica.view();
    if (scan.endRound == LogScan.RUNNING && scan.leaderEpoch == view.leaderEpoch()) {
      scan.partitionEpoch = view.partitionEpoch(); // a change of the ISR leaves the log as it is
    }
    if (!isOpen(replica)
        || flaws.containsKey(replica)
        || scan.partitionEpoch != replica.view().partitionEpoch()
        || scan.endRound != LogScan.RUNNING && round - scan.endRound > pauseAfter(scan)) {
      requested.remove(replica);
      urgent.remove(scan);
    } else if (scan.endRound != LogScan.RUNNING && scan.isIntact) {
      replica.replica().tell(new Scanned(scan.partitionEpoch, -1));
    }
  }

  /** Clients that keep failing at what no scan can find must not keep the disk busy. */
  private static long pauseAfter(LogScan scan) {
    return Math.max(ROUNDS_BETWEEN_REQUESTS, 5 * (scan.endRound - scan.startRound));
  }

  private int stepOrGiveUp(LogScan scan) {
    try {
      return step(scan);
    } catch (RuntimeException e) { // one log must not end the scans of the others
      LOG.error("The scan of {} failed, so damage in it may go unnoticed.", scan.replica, e);
      scan.offset = scan.endOffset;
      scan.isIntact = false;
      return 0;
    }
  }

  /** Returns the bytes that it has read. */
  private int step(LogScan scan) {
    PartitionHandle replica = scan.replica;
    if (!scan.hasBegun) {
      scan.hasBegun = true;
      checkForStrays(replica);
      // Recovery's finding needs no scan up to it.
      check(replica, replica.view().log().damagedFrom(), 0)
          .flatMap(LogCheck::flaw)
          .ifPresent(flaw -> suspect(scan, flaw));
    }
    long from = Math.max(scan.offset, replica.view().log().localStartOffset());
    Optional<LogCheck> checked = check(replica, from, STEP_BYTES);
    scan.offset = checked.map(LogCheck::nextOffset).orElse(scan.endOffset);
    scan.isIntact &= checked.isPresent() || from >= scan.endOffset;
    scan.sawInnerGap |= checked.filter(LogCheck::sawInnerGap).isPresent();
    Flaw flaw = checked.flatMap(LogCheck::flaw).orElse(null);
    if (flaw != null && !flaw.isGap()) {
      suspect(scan, flaw);
      scan.offset = scan.endOffset;
    } else if (scan.firstGap == null) {
      scan.firstGap = flaw;
    }
    return checked.map(LogCheck::bytes).orElse(0);
  }

  private void finish(LogScan scan) {
    PartitionHandle replica = scan.replica;
    scan.endRound = round;
    if (scan.firstGap != null
        && scan.startOffset == 0
        && !scan.sawInnerGap
        && !replica.isCompacted()
        && !replica.view().log().compaction().hasBegun()) {
      suspect(scan, scan.firstGap);
    }
  }

  private void suspect(LogScan scan, Flaw flaw) {
    PartitionHandle replica = scan.replica;
    scan.isIntact = false;
    if (!flaws.containsKey(replica) && flaws.size() + suspected.size() < FINDINGS_MAX) {
      suspected.putIfAbsent(replica, flaw);
    }
  }

  private boolean persists(PartitionHandle replica, Flaw flaw) {
    int partitionEpoch = replica.view().partitionEpoch(); // before a repair can overtake the check
    long from = Math.max(flaw.from(), replica.view().log().localStartOffset());
    boolean persists =
        from < flaw.to()
            && check(replica, from, STEP_BYTES) // a missing abort shows only at its marker
                .flatMap(LogCheck::flaw)
                .filter(now -> now.isGap() == flaw.isGap())
                .isPresent();
    if (!persists) {
      routine.scanAgain(replica);
    }
    Refetch refetch = Refetch.of(replica, flaw);
    // A replica looks for missing segments when it opens. A gap that has stayed was a leader's,
    // so all replicas may have it.
    if (persists && !flaw.isGap() && refetch.hasRoom()) {
      replica.replica().tell(new Scanned(partitionEpoch, refetch.from()));
    }
    return persists;
  }

  /** Returns empty if the replica doesn't have this offset, or its log is closed. */
  private Optional<LogCheck> check(PartitionHandle replica, long from, int maxBytes) {
    LogView log = replica.view().log();
    if (!isOpen(replica) || from < log.localStartOffset() || from >= log.logEndOffset()) {
      return Optional.empty();
    }
    try {
      return Optional.of(LogCheck.of(log, from, maxBytes));
    } catch (LogClosedException closed) {
      return Optional.empty();
    }
  }

  private boolean isOpen(PartitionHandle replica) {
    return registry.find(replica.id()) == replica && !replica.isOffline();
  }

  private void checkForStrays(PartitionHandle replica) {
    strays.remove(replica);
    if (!isOpen(replica)) {
      return;
    }
    List<StrayBatches> kept = new ArrayList<>();
    try {
      for (StrayBatches stray :
          StrayBatches.in(replica.directory().partitionPath(replica.view().name()))) {
        if (isSuperseded(replica, stray)) {
          Files.delete(stray.file());
          LOG.info("Deleted {}: its records were fetched again, or have expired.", stray.file());
        } else {
          kept.add(stray);
        }
      }
    } catch (NoSuchFileException movedOrDeleted) {
      return;
    } catch (IOException e) {
      LOG.debug("Can't list the files of {}.", replica, e); // the replica reports a failing disk
    }
    if (!kept.isEmpty() && strays.size() < FINDINGS_MAX) {
      strays.put(replica, kept);
    }
  }

  /** A later start may be a loss, so an operator first gets some days to read the records. */
  private boolean isSuperseded(PartitionHandle replica, StrayBatches stray) {
    PartitionView view = replica.view();
    long start = view.log().logStartOffset();
    boolean isOld =
        nowMs - straysSinceMs.merge(stray, nowMs, Math::min) > SetAsideCleanup.MIN_AGE_MS;
    return (isOld || stray.firstOffset() >= start)
        && (stray.lastOffset() < start
            || SetAsideCleanup.hasSameHistory(view, stray)
                && SetAsideCleanup.isIntact(
                    view.log(), stray, SetAsideCleanup.mayBeCompacted(replica, stray)));
  }
}
