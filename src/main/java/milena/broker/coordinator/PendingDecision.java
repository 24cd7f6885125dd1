package milena.broker.coordinator;

/** A decision whose replies wait for a commit. Only its {@link Coordinator} changes it. */
final class PendingDecision<R> {
  final Decision<R> decision;
  final long deadlineMs;
  boolean isReady;
  boolean isUndone;
  long firstOffset = -1;

  PendingDecision(Decision<R> decision, long deadlineMs) {
    this.decision = decision;
    this.deadlineMs = deadlineMs;
    this.isReady = decision.records().isEmpty();
  }
}
