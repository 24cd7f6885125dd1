package milena.metadata.mirror;

import milena.common.TopicIdPartition;
import milena.common.config.MirrorConfig.StopReason;

/** Reports that a partition cannot follow its source. Only the current leader's report counts. */
public record StoppedPartition(TopicIdPartition id, int leaderEpoch, StopReason reason) {}
