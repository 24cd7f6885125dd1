package milena.replication;

import java.util.SortedMap;

/**
 * Describes a leader's request to the controller to change the ISR. It holds only while the leader
 * epoch and the partition epoch are unchanged.
 *
 * @param inSync each member with the broker epoch in which it caught up; {@link #UNCHECKED} for
 *     present members
 */
public record InSyncProposal(int leaderEpoch, int partitionEpoch, SortedMap<Integer, Long> inSync) {

  /**
   * A present member needs no check: the controller removes a member whose broker epoch changes.
   */
  public static final long UNCHECKED = -1;
}
