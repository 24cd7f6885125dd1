package milena.streams.engine;

import java.util.List;
import milena.client.PartitionLeader;
import milena.common.TopicIdPartition;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.Uuid;

/**
 * Holds a topic's metadata.
 *
 * @param leaders by partition
 * @param cluster the brokers and this topic's partitions, in the form that Kafka's plugins take
 */
public record Topic(String name, Uuid id, List<PartitionLeader> leaders, Cluster cluster) {
  public Topic {
    leaders = List.copyOf(leaders);
  }

  int partitions() {
    return leaders.size();
  }

  /** The partition's leader; -1 if there is none or the partition doesn't exist. */
  public int leader(int partition) {
    return partition < leaders.size() ? leaders.get(partition).broker() : -1;
  }

  /** The partition's leader epoch; -1 if it is unknown. */
  int leaderEpoch(int partition) {
    return partition < leaders.size() ? leaders.get(partition).epoch() : -1;
  }

  TopicIdPartition partition(int index) {
    return new TopicIdPartition(id, index);
  }
}
