package milena.transaction.message;

import java.util.Arrays;
import java.util.Optional;

/** Lists the states of a transactional id, with Kafka's ids and names. */
public enum TransactionState {
  /** The producer has its identity and no transaction yet. */
  EMPTY("Empty"),
  /** A transaction is open. */
  ONGOING("Ongoing"),
  /** The transaction will be committed; markers are being written. */
  PREPARE_COMMIT("PrepareCommit"),
  /** The transaction will be aborted; markers are being written. */
  PREPARE_ABORT("PrepareAbort"),
  /** The last transaction was committed, and all partitions have their markers. */
  COMPLETE_COMMIT("CompleteCommit"),
  /** The last transaction was aborted, and all partitions have their markers. */
  COMPLETE_ABORT("CompleteAbort"),
  /** Known to Kafka's tools; no id enters it here. */
  DEAD("Dead"),
  /** Known to Kafka's tools; no id enters it here. */
  PREPARE_EPOCH_FENCE("PrepareEpochFence");

  private final String kafkaName;

  TransactionState(String kafkaName) {
    this.kafkaName = kafkaName;
  }

  /** The state's id in stored records. */
  public byte id() {
    return (byte) ordinal();
  }

  /** The state's name in DescribeTransactions and ListTransactions. */
  public String kafkaName() {
    return kafkaName;
  }

  /** Whether the outcome is fixed and partitions may still lack their markers. */
  public boolean isPrepared() {
    return this == PREPARE_COMMIT || this == PREPARE_ABORT;
  }

  /**
   * The state with this id.
   *
   * @throws IllegalArgumentException when there is none
   */
  public static TransactionState ofId(byte id) {
    if (id < 0 || id >= values().length) {
      throw new IllegalArgumentException("No transaction state has the id " + id);
    }
    return values()[id];
  }

  public static Optional<TransactionState> ofName(String kafkaName) {
    return Arrays.stream(values()).filter(state -> state.kafkaName.equals(kafkaName)).findAny();
  }
}
