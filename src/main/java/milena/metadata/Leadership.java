package milena.metadata;

import milena.common.TopicIdPartition;

/** Identifies one leader epoch of a partition. */
public record Leadership(TopicIdPartition id, int leaderEpoch) {}
