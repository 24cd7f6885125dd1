package milena.streams;

/** Selects when a committer adds an offset to its batch. */
public enum CommitWhen {
  /** At once. */
  OffsetFirstObserved,

  /**
   * When a higher offset of the same partition arrives. Use it if one record becomes several
   * elements that all carry its offset. The last offset of each partition is not committed.
   */
  NextOffsetObserved;

  /** Returns {@link #OffsetFirstObserved}, as in Alpakka Kafka. */
  public static CommitWhen offsetFirstObserved() {
    return OffsetFirstObserved;
  }

  /** Returns {@link #NextOffsetObserved}, as in Alpakka Kafka. */
  public static CommitWhen nextOffsetObserved() {
    return NextOffsetObserved;
  }
}
