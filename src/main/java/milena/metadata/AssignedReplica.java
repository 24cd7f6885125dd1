package milena.metadata;

import milena.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;

/** Names the log directory of a broker's replica. */
public record AssignedReplica(TopicIdPartition id, Uuid directory) {}
