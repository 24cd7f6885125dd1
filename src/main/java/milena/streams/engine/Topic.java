package milena.streams.engine;

import java.util.List;
import milena.common.TopicIdPartition;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.Uuid;

/**
 * Holds a topic's metadata.
 *
 * @param leaders the leading broker of each partition, -1 if there is none
 * @param cluster the brokers and this topic's partitions, in the form that Kafka's plugins take
 */
public record Topic(String name, Uuid id, List<Integer> leaders, Cluster cluster) {
  public Topic {
    leaders = List.copyOf(leaders);
  }

  int partitions() {
    return leaders.size();
  }

  /** The partition's leader; -1 if there is none or the partition doesn't exist. */
  public int leader(int partition) {
    return partition < leaders.size() ? leaders.get(partition) : -1;
  }

  TopicIdPartition partition(int index) {
    return new TopicIdPartition(id, index);
  }
}
