package milena.streams;

/** Selects whether a committer waits for the results of its commits. */
public enum CommitDelivery {
  /** A batch is emitted when it is committed, and slow commits backpressure the stream. */
  WaitForAck,

  /** A batch is emitted when its commit is requested, and failed commits are not reported. */
  SendAndForget;

  /** Returns {@link #WaitForAck}, as in Alpakka Kafka. */
  public static CommitDelivery waitForAck() {
    return WaitForAck;
  }

  /** Returns {@link #SendAndForget}, as in Alpakka Kafka. */
  public static CommitDelivery sendAndForget() {
    return SendAndForget;
  }
}
