package milena.tiering.core;

import java.util.Optional;
import milena.tiering.core.TierResult.Copied;
import milena.tiering.core.TierResult.EpochsRead;
import milena.tiering.core.TierResult.Failed;
import milena.tiering.core.TierResult.Listed;
import milena.tiering.core.TierTask.Copy;
import milena.tiering.core.TierTask.Delete;
import milena.tiering.core.TierTask.Forget;
import milena.tiering.core.TierTask.ListAll;
import milena.tiering.core.TierTask.Note;
import milena.tiering.core.TierTask.ReadEpochs;
import milena.tiering.core.TierTask.Verify;

/**
 * Makes a leader's tiering decisions in one leader epoch. It has one task at a time. A leader that
 * doesn't know yet that it is deposed can do no harm:
 *
 * <ul>
 *   <li>It lists first.
 *   <li>It expires and deletes nothing while its settings may be outdated.
 *   <li>It uploads only records below the last stable offset, so leaders' uploads agree.
 *   <li>It deletes a segment only after the log start has passed it, and is saved on disk, taken by
 *       the ISR and noted in remote storage. A replica that leads later takes its log start from
 *       that note.
 *   <li>It tells replicas that records may leave their disks only when listings show the uploads,
 *       and it has read them back.
 *   <li>When tiering is off, it announces that it will empty remote storage ({@link ListSchedule}).
 *       Either it then sees a later leader and stops, or that one sees the announcement.
 * </ul>
 *
 * <p>The caller raises the log start to {@link #logStart} and then runs the {@link #next} task. It
 * does so at each tick, after each result, when the log start is saved or the settings change, and
 * at {@link #wakeAtMs}. This class is not thread-safe; the replica's actor owns it.
 */
public final class TierState {
  /** How long a live replica that doesn't raise its log start holds up deletions, at least. */
  static final long TIMEOUT_MS = 300_000;

  /** Each try reads the whole segment, and only a change of the leader or the log start helps. */
  static final long DAMAGED_PAUSE_MS = 600_000;

  /** How long a leader changes nothing if all objects seem lost: the listing may be wrong. */
  static final long DISBELIEF_MS = 60_000;

  private final int leaderEpoch;
  private final long settleMs;
  private final RetryTimer listing = new RetryTimer();
  private final RetryTimer copying = new RetryTimer();
  private final RetryTimer deleting = new RetryTimer();

  /** The last local segment that was found damaged, or null; and when it is retried. */
  private LocalLog.Segment damaged;

  private long damagedUntilMs = Long.MIN_VALUE;

  /** The task whose result is awaited, or null; and what was known when it was asked for. */
  private TierTask running;

  private StoreContents runningFor;
  private long runningSinceMs;

  // The following fields are reset when tiering is switched on or off.

  private boolean enabled;
  private StoreContents contents;
  private ListSchedule lists;
  private SegmentChain chain = SegmentChain.UNLISTED;

  /** Since when listings have shown a gap and no object at all; -1 if they don't. */
  private long blankSinceMs = -1;

  /** The log start that this leader has noted; -1 for none. */
  private long noted;

  private DelayedOffset settledNote;
  private DelayedOffset overdueNote;
  private DelayedOffset settledEnd;
  private Verification verification;

  /**
   * @param settleMs how long a new object may be missing in remote storage's lists
   */
  public TierState(int leaderEpoch, long settleMs) {
    this.leaderEpoch = leaderEpoch;
    this.settleMs = settleMs;
  }

  private void restart(boolean on, long nowMs) {
    enabled = on;
    contents = new StoreContents(leaderEpoch, settleMs);
    lists = new ListSchedule(settleMs, nowMs);
    noted = -1;
    settledNote = new DelayedOffset(settleMs);
    overdueNote = new DelayedOffset(Math.max(settleMs, TIMEOUT_MS));
    settledEnd = new DelayedOffset(settleMs);
    verification = new Verification();
  }

  private void follow(LocalLog log, long nowMs) {
    if (contents == null || enabled != log.tiering().enabled()) {
      restart(log.tiering().enabled(), nowMs);
    }
    SegmentChain found = enabled ? contents.chain(log) : SegmentChain.UNLISTED;
    boolean hasGap = !found.gaps().isEmpty();
    if (hasGap) {
      lists.listSoon(nowMs);
    }
    blankSinceMs = !hasGap || !contents.isEmpty() ? -1 : blankSinceMs < 0 ? nowMs : blankSinceMs;
    long settled = settledEnd.follow(found.tieredEnd(), nowMs);
    boolean isSure = lists.isConfirmed() && contents.doubtful() == null && isReady(log, nowMs);
    chain = found.withSettledEnd(isSure ? settled : -1);
    chain = chain.withVerifiedEnd(verification.follow(chain, log, nowMs));
  }

  /** Whether the leader knows remote storage well enough to change it. */
  private boolean isReady(LocalLog log, long nowMs) {
    boolean disbelieves = blankSinceMs >= 0 && Math.abs(nowMs - blankSinceMs) < DISBELIEF_MS;
    return contents.isListed() && !disbelieves && !lagsNote(log);
  }

  /** Whether the log start must still rise to a noted one, which waits for the high watermark. */
  private boolean lagsNote(LocalLog log) {
    return log.offsets().logStart() < contents.notedStart(log);
  }

  /** Where the log starts from now on. It rises at most to the high watermark. */
  public long logStart(LocalLog log, long nowMs) {
    follow(log, nowMs);
    long start = contents.notedStart(log);
    if (!enabled) {
      start = Math.max(start, log.offsets().localStart());
    } else if (chain.isListed() && isReady(log, nowMs) && log.confirmedMs() >= 0) {
      start = new TotalRetention(chain, log).logStart(log.confirmedMs());
    }
    return Math.max(log.offsets().logStart(), Math.min(start, log.offsets().highWatermark()));
  }

  /** The task to start now; empty while one runs, or if there is nothing to do. */
  public Optional<TierTask> next(LocalLog log, long nowMs) {
    follow(log, nowMs);
    if (running != null) {
      return Optional.empty();
    }
    running = choose(log, nowMs);
    runningFor = contents;
    runningSinceMs = nowMs;
    return Optional.ofNullable(running);
  }

  private TierTask choose(LocalLog log, long nowMs) {
    if (contents.doubtful() != null) {
      return new ReadEpochs(contents.doubtful());
    }
    if (nowMs >= lists.dueAtMs() && listing.isOver(nowMs)) {
      StoreContents known = contents;
      return new ListAll(found -> new Listed(found, known.after(found, nowMs, log)));
    }
    if (!isReady(log, nowMs)) {
      return null;
    }
    LocalLog.Segment uncopied = log.toCopy(chain.tieredEnd(), nowMs);
    TierTask chore = enabled ? tidy(log, uncopied != null, nowMs) : empty(log, nowMs);
    boolean isHarmless = enabled && chore instanceof Note;
    if (chore != null && deleting.isOver(nowMs) && (isHarmless || log.confirmedMs() >= 0)) {
      return chore;
    }
    Verify verify = verification.next(chain, log, nowMs);
    if (verify != null) {
      return verify;
    }
    boolean isPaused = !copying.isOver(nowMs) || nowMs < damagedUntilMs && damaged.equals(uncopied);
    return uncopied != null && noted >= 0 && !isPaused ? new Copy(uncopied) : null;
  }

  /** Notes the log start, and deletes what lies below it. */
  private TierTask tidy(LocalLog log, boolean willCopy, long nowMs) {
    if (noted < log.offsets().logStart() && (willCopy || !contents.segments().isEmpty())) {
      return note(log);
    }
    long deletable = deletable(log, nowMs);
    long settled = settledNote.follow(noted, nowMs);
    return oldest()
        .filter(segment -> segment.nextOffset() <= deletable)
        .<TierTask>map(Delete::new)
        .or(() -> contents.outdatedNote(settled, log.epochs()).map(Forget::new))
        .orElse(null);
  }

  /** Deletes everything, once the replicas start where this leader's disk does. */
  private TierTask empty(LocalLog log, long nowMs) {
    if (contents.hasLaterLeader() || log.offsets().logStart() < log.offsets().localStart()) {
      return null;
    }
    if (oldest().isEmpty()) {
      return contents.notes().stream().findFirst().map(Forget::new).orElse(null);
    }
    if (noted < 0) {
      return note(log);
    }
    if (!lists.isAnnounced()) {
      return new Note(StartNote.emptying(leaderEpoch));
    }
    boolean mayDelete = deletable(log, nowMs) >= noted && lists.isConfirmed();
    return mayDelete ? new Delete(oldest().get()) : null;
  }

  private Optional<StoredSegment> oldest() {
    return contents.segments().stream().findFirst();
  }

  private TierTask note(LocalLog log) {
    long start = log.offsets().logStart();
    boolean isSafe = log.offsets().savedStart() >= start && log.isStartReplicated();
    return isSafe ? new Note(new StartNote(start, leaderEpoch)) : null;
  }

  /**
   * The offset below which no later leader looks for segments: the live replicas start there, and
   * the others find the note.
   */
  private long deletable(LocalLog log, long nowMs) {
    return Math.max(
        overdueNote.follow(noted, nowMs), Math.min(noted, log.offsets().lowWatermark()));
  }

  /** The running task has ended. */
  public void onResult(TierResult result, LocalLog log, long nowMs) {
    follow(log, nowMs);
    TierTask task = running;
    running = null;
    if (runningFor != contents) {
      return; // tiering was switched meanwhile, and the next listing shows what the task did
    }
    if (result instanceof Failed failed) {
      onFailed(task, failed, nowMs);
    } else if (result instanceof Listed listed) {
      listing.succeeded();
      lists.onListed(runningSinceMs, nowMs);
      contents = listed.contents().succeeding(contents);
      if (contents.hasLost()) {
        // One wrong listing should not make the leader upload everything again.
        lists.listSoon(nowMs);
        copying.pauseUntil(nowMs + ListSchedule.SOON_MS);
      }
    } else if (result instanceof EpochsRead read) {
      contents.onEpochsRead(read.epochs(), log.epochs());
    } else if (result instanceof Copied copied) {
      copying.succeeded();
      contents.onCopied(copied.segment(), nowMs);
      verification.onUploaded(copied.segment(), log);
    } else if (task instanceof Verify) {
      verification.onVerified();
    } else {
      deleting.succeeded();
      onDone(task, nowMs);
    }
    follow(log, nowMs);
  }

  private void onDone(TierTask task, long nowMs) {
    if (task instanceof Note made) {
      contents.onNoted(made.note(), nowMs);
      if (!made.note().isEmptying()) {
        noted = made.note().logStart();
      }
      if (!lists.isAnnounced() && (enabled || made.note().isEmptying())) {
        lists.onAnnounced(nowMs);
      }
    } else if (task instanceof Forget forget) {
      contents.onForgotten(forget.note());
      if (!enabled) {
        lists.onWithdrawn();
      }
    } else if (task instanceof Delete delete) {
      contents.onDeleted(delete.segment());
    }
  }

  private void onFailed(TierTask task, Failed failed, long nowMs) {
    if (task instanceof ListAll) {
      listing.failed(nowMs);
    } else if (task instanceof ReadEpochs) {
      contents.onEpochsUnread();
      lists.listSoon(nowMs);
    } else if (task instanceof Verify) {
      verification.onFailed(nowMs);
      lists.listSoon(nowMs); // the listing shows whether the segment is damaged or lost
    } else if (!(task instanceof Copy copy)) {
      deleting.failed(nowMs);
    } else if (failed.damaged()) {
      damaged = copy.segment();
      damagedUntilMs = nowMs + DAMAGED_PAUSE_MS;
    } else {
      copying.failed(nowMs);
    }
  }

  /** A reader has found a damaged segment. The next listing shows whether it still counts. */
  public void onDamageSuspected(LocalLog log, long nowMs) {
    follow(log, nowMs);
    lists.listSoon(nowMs);
  }

  /** Another call has added an object. */
  public void listNow(LocalLog log, long nowMs) {
    follow(log, nowMs);
    lists.listNow();
  }

  /** When the next backoff after a failure ends; MAX_VALUE if there is none. */
  public long wakeAtMs(long nowMs) {
    long readsAtMs = Math.min(listing.endMs(nowMs), verification.wakeAtMs(nowMs));
    return Math.min(readsAtMs, Math.min(copying.endMs(nowMs), deleting.endMs(nowMs)));
  }

  /** Returns the chain for readers. It is unlisted at first, and while tiering is off. */
  public SegmentChain chain() {
    return chain;
  }

  /** Whether some offsets of the log are neither in remote storage nor on this disk. */
  public boolean hasGap() {
    return !chain.gaps().isEmpty();
  }

  /** Whether tiering is off and remote storage is empty, so that no more ticks are needed. */
  public boolean isDone() {
    return !enabled && lists.hasSeenAll() && contents.isEmpty();
  }

  /** For the log that was given last. */
  public TierSizes sizes(LocalLog log) {
    return contents.sizes(chain, log);
  }
}
