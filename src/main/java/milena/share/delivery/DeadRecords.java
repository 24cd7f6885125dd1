package milena.share.delivery;

/**
 * Describes consecutive offsets whose dead-letter records are due. Compaction may have left some
 * without a record.
 *
 * @param last the last offset, inclusive
 * @param deliveries how often each was delivered
 * @param isRejected whether a consumer rejected them; otherwise they were delivered too often
 */
public record DeadRecords(long first, long last, int deliveries, boolean isRejected) {

  /** The number of offsets. */
  public long size() {
    return last - first + 1;
  }

  /** Returns the intersection with a range, which must not be empty. */
  public DeadRecords within(long from, long to) {
    return new DeadRecords(Math.max(first, from), Math.min(last, to), deliveries, isRejected);
  }
}
