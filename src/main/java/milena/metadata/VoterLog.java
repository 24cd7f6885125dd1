package milena.metadata;

import java.util.List;

/**
 * Describes a voter's metadata log, so that restored voters can find the newest copy.
 *
 * @param term the Raft term of the last entry
 * @param index the index of the last entry; -1 for none
 * @param incomplete whether the log is empty, shortened, or was copied without a clean shutdown
 * @param history of the entries that the voter knows to be committed
 */
public record VoterLog(long term, long index, boolean incomplete, MetadataHistory history) {
  /** The newest log that continues this one. A forked log could not be replicated to this voter. */
  public VoterLog newest(List<VoterLog> others) {
    return others.stream()
        .filter(other -> !history.divergesFrom(other.history))
        .reduce(this, (best, other) -> other.endsAfter(best.term, best.index) ? other : best);
  }

  /** Compares as Raft does in an election. */
  public boolean endsAfter(long otherTerm, long otherIndex) {
    return term > otherTerm || term == otherTerm && index > otherIndex;
  }

  /** Whether a committed entry may be missing from this log and from those of all other voters. */
  public boolean mayAllLackEntries(List<VoterLog> others) {
    long count = others.stream().filter(VoterLog::incomplete).count() + (incomplete ? 1 : 0);
    return 2 * count > others.size() + 1;
  }
}
