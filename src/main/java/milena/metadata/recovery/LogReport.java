package milena.metadata.recovery;

import milena.common.TopicIdPartition;
import milena.metadata.recovery.ReplicaReport.Claim;
import milena.metadata.recovery.ReplicaReport.Scan;

/**
 * Carries a {@link ReplicaReport} between nodes. A report is valid only in its leader epoch.
 *
 * @param details null unless it is a log end
 */
public record LogReport(
    TopicIdPartition id,
    int leaderEpoch,
    Kind kind,
    int epoch,
    long offset,
    long committedEnd,
    EncodedLogEnd.Details details) {

  public enum Kind {
    END,
    INCOMPLETE,
    CLAIM,
    CLAIM_IN_DOUBT,
    OUTDATED_METADATA,
    DAMAGED,
    INTACT
  }

  public static LogReport of(TopicIdPartition id, int leaderEpoch, ReplicaReport report) {
    if (report instanceof LogEnd end) {
      Kind kind = end.condition() == LogEnd.Condition.INTACT ? Kind.END : Kind.INCOMPLETE;
      EncodedLogEnd sent = EncodedLogEnd.of(end);
      return new LogReport(
          id, leaderEpoch, kind, sent.epoch(), sent.offset(), sent.committedEnd(), sent.details());
    } else if (report instanceof Claim claim) {
      Kind kind = claim == Claim.CERTAIN ? Kind.CLAIM : Kind.CLAIM_IN_DOUBT;
      return new LogReport(id, leaderEpoch, kind, -1, 0, 0, null);
    } else if (report instanceof AheadOfMetadata ahead) {
      return new LogReport(
          id, leaderEpoch, Kind.OUTDATED_METADATA, ahead.epoch(), ahead.producerId(), 0, null);
    }
    Kind kind = report == Scan.DAMAGED ? Kind.DAMAGED : Kind.INTACT;
    return new LogReport(id, leaderEpoch, kind, -1, -1, 0, null);
  }

  public ReplicaReport decode() {
    return switch (kind) {
      case END, INCOMPLETE ->
          new EncodedLogEnd(epoch, offset, committedEnd, details).decode(kind == Kind.INCOMPLETE);
      case CLAIM -> Claim.CERTAIN;
      case CLAIM_IN_DOUBT -> Claim.IN_DOUBT;
      case OUTDATED_METADATA -> new AheadOfMetadata(epoch, offset);
      case DAMAGED -> Scan.DAMAGED;
      case INTACT -> Scan.INTACT;
    };
  }
}
