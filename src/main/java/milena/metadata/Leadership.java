package milena.metadata;

import milena.common.TopicIdPartition;

/**
 * Identifies one leader epoch of a partition. A leader that releases it promises that the whole ISR
 * has every record that it acknowledges in that epoch.
 */
public record Leadership(TopicIdPartition id, int leaderEpoch) {}
