package milena.metadata.recovery;

import java.util.Set;
import milena.metadata.PartitionImage;
import milena.metadata.recovery.ReplicaReport.Claim;
import milena.metadata.recovery.ReplicaReport.Scan;

/** What changes a partition's {@link RecoveryState}. */
public sealed interface RecoveryEvent {
  /** Kafka's rules have changed the partition: a broker came or went, or the ISR has changed. */
  record Changed(PartitionImage partition) implements RecoveryEvent {}

  /** A new process of a replica's broker has registered. */
  record Returned(int broker, Loss loss) implements RecoveryEvent {}

  /** What a broker's log directories show that a replica may have lost. */
  enum Loss {
    /** The broker has stopped cleanly, only its process has died, or it had fsynced the log. */
    NOTHING,
    /** The machine has lost its page cache. */
    UNFLUSHED_RECORDS,
    /** The replica's log directory is gone, or is an older copy. */
    ANY_RECORDS
  }

  /** The log directory of a running broker's replica has failed. */
  record DirectoryFailed(int broker) implements RecoveryEvent {}

  /**
   * A replica has reported its log end.
   *
   * @param intervalsWaited the detection intervals since a limited wait for other reports has begun
   * @param failedWithBaseline the brokers that may have lost power together with the baseline
   */
  record EndReported(int broker, LogEnd end, long intervalsWaited, Set<Integer> failedWithBaseline)
      implements RecoveryEvent {}

  record Claimed(int broker, Claim claim) implements RecoveryEvent {}

  record Scanned(int broker, Scan scan) implements RecoveryEvent {}

  /** An operator or the topic's settings ask for an unclean election. */
  record UncleanElection() implements RecoveryEvent {}
}
