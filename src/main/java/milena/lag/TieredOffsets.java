package milena.lag;

/**
 * Holds the local and remote offset ranges of a tiered partition, as its leader reports them.
 *
 * @param start the log start
 * @param localStart the first offset on the leader's disk
 * @param lastStored the last offset in remote storage; -1 if there is none, or the leader doesn't
 *     know
 * @param end the end of the committed records
 */
public record TieredOffsets(long start, long localStart, long lastStored, long end) {
  /** The offsets that only remote storage has. */
  public long onlyStored() {
    return Math.max(0, localStart - start);
  }

  /** The offsets that only the disks have, including those of the active segment. */
  public long uncopied() {
    return Math.max(0, end - Math.max(localStart, lastStored + 1));
  }
}
