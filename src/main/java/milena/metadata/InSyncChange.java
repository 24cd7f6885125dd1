package milena.metadata;

import java.util.List;
import milena.common.TopicIdPartition;

/** Carries a leader's request to change the ISR, valid only in these epochs. */
public record InSyncChange(
    TopicIdPartition id, int leaderEpoch, int partitionEpoch, List<Member> inSync) {
  public InSyncChange {
    inSync = List.copyOf(inSync);
  }

  /** An in-sync replica and its broker's epoch; -1 skips the epoch check (KIP-903). */
  public record Member(int brokerId, long brokerEpoch) {}
}
