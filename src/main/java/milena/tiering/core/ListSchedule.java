package milena.tiering.core;

/**
 * Decides when a leader lists remote storage: at its start, once more to confirm its announcement,
 * soon after an inconclusive listing, and otherwise every hour. The listings find lost objects and
 * late uploads of deposed leaders.
 *
 * <p>A leader <i>announces</i> itself by uploading a marker object, waiting until listings show it,
 * and listing again. If two leaders do so, at least one sees the other's marker.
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

  void onListed(long requestedMs, long nowMs) {
    seenAll |= requestedMs - beganMs >= settleMs;
    confirmed |= requestedMs >= confirmAtMs;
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

  /** Whether a listing has shown all that was in remote storage when this schedule began. */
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
