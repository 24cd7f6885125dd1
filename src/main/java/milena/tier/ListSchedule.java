package milena.tier;

/**
 * When a leader lists the store: at first, once more to confirm its announcement, soon after a list
 * that leaves doubts, and else each hour. That finds lost objects and deposed leaders' late copies.
 *
 * <p>A leader <i>announces</i> itself with a note, waits until lists show that, and lists again. Of
 * two leaders that do so, at least one sees the other's note.
 */
final class ListSchedule {
  static final long INTERVAL_MS = 3_600_000;
  static final long SOON_MS = 5_000;
  private static final long NEVER = Long.MAX_VALUE;

  private final long settleMs;
  private final long beganMs;
  private boolean seenAll;
  private long nextMs = Long.MIN_VALUE;
  private long confirmAtMs = NEVER;
  private boolean confirmed;

  ListSchedule(long settleMs, long nowMs) {
    this.settleMs = settleMs;
    this.beganMs = nowMs;
  }

  long dueAtMs() {
    return confirmed ? nextMs : Math.min(nextMs, confirmAtMs);
  }

  void onListed(long askedMs, long nowMs) {
    seenAll |= askedMs - beganMs >= settleMs;
    confirmed |= askedMs >= confirmAtMs;
    nextMs = nowMs + INTERVAL_MS;
  }

  void listSoon(long nowMs) {
    nextMs = Math.min(nextMs, nowMs + SOON_MS);
  }

  void listNow() {
    nextMs = Long.MIN_VALUE;
  }

  void onAnnounced(long nowMs) {
    confirmAtMs = nowMs + settleMs;
  }

  /** The note of the announcement is gone. */
  void onWithdrawn() {
    confirmAtMs = NEVER;
    confirmed = false;
  }

  /** Whether a list has shown all that was in the store when this schedule began. */
  boolean hasSeenAll() {
    return seenAll;
  }

  boolean isAnnounced() {
    return confirmAtMs != NEVER;
  }

  boolean isConfirmed() {
    return confirmed;
  }
}
