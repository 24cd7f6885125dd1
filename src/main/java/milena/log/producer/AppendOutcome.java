package milena.log.producer;

import org.apache.kafka.common.protocol.Errors;

/** Describes the result of an append to a log. */
public sealed interface AppendOutcome {

  /**
   * The batches are staged and have their offsets; {@code PartitionLog.writeStaged} writes them.
   */
  record Appended(long baseOffset, long lastOffset) implements AppendOutcome {}

  /**
   * The batch repeats one of the producer's last five, and nothing is staged. The producer gets its
   * first offset as soon as the high watermark has passed its last.
   */
  record Duplicate(long baseOffset, long lastOffset, long timestampMs) implements AppendOutcome {}

  /** All batches are rejected; the log is unchanged. */
  record Rejected(Errors error, String message) implements AppendOutcome {}
}
