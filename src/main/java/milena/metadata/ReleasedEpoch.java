package milena.metadata;

import milena.common.TopicIdPartition;

/** A leader's promise that, in this epoch, the whole ISR has every record that it acknowledges. */
public record ReleasedEpoch(TopicIdPartition id, int leaderEpoch) {}
