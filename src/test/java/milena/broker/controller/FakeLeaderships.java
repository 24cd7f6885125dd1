package milena.broker.controller;

import java.util.List;
import milena.common.TopicIdPartition;
import milena.metadata.ReleasedEpoch;

/** Leads every partition in epoch 0. */
final class FakeLeaderships implements Leaderships {
  volatile boolean isExposed;
  private List<ReleasedEpoch> released = List.of();

  @Override
  public void release(List<TopicIdPartition> partitions) {
    released = partitions.stream().map(id -> new ReleasedEpoch(id, 0)).toList();
  }

  @Override
  public boolean releaseAll() {
    return !isExposed;
  }

  @Override
  public List<ReleasedEpoch> released() {
    return released;
  }
}
