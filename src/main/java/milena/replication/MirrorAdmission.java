package milena.replication;

import java.util.function.BooleanSupplier;
import milena.common.config.MirrorConfig;
import milena.record.AppendOrigin;

/** Lists what a leader does with an append to a topic that is or was a mirror. */
public enum MirrorAdmission {
  /** The append is handled as in any other topic. */
  ORDINARY,
  /** The batches are appended with their own offsets. */
  COPY,
  /** The copy is rejected, because the log or its role has changed since the fetch. */
  STALE,
  /** The transaction marker is acknowledged but not written, because it would take an offset. */
  IGNORE,
  /** The append is rejected. */
  READ_ONLY;

  /**
   * @param endsTransaction whether a marker's transaction has records in the log. That happens only
   *     if the transaction began just before its topic was adopted.
   */
  public static MirrorAdmission of(
      AppendOrigin origin,
      MirrorConfig mirror,
      int leaderEpoch,
      long logEnd,
      BooleanSupplier endsTransaction) {
    boolean isReadOnly = mirror.isReadOnlyIn(leaderEpoch);
    if (origin instanceof AppendOrigin.Mirror copy) {
      return isReadOnly && copy.expectedEnd() == logEnd ? COPY : STALE;
    }
    if (isReadOnly && origin instanceof AppendOrigin.Marker) {
      return endsTransaction.getAsBoolean() ? ORDINARY : IGNORE;
    }
    return isReadOnly ? READ_ONLY : ORDINARY;
  }
}
