package milena.broker.controller;

import java.util.List;
import milena.common.TopicIdPartition;
import milena.metadata.ReleasedEpoch;

/**
 * Gives the {@link BrokerLifecycle} access to the leaders on its broker. A leader that can't be
 * released yet prepares for the next attempt. No method blocks.
 */
public interface Leaderships {
  void release(List<TopicIdPartition> partitions);

  /** Returns whether all leaders that have a follower in the ISR are released. */
  boolean releaseAll();

  /** The released epochs that have not ended yet; as many as fit into a heartbeat. */
  List<ReleasedEpoch> released();
}
