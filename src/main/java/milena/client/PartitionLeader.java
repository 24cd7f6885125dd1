package milena.client;

import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;

/** Identifies a partition's leader in a Metadata response. An unknown broker or epoch is -1. */
public record PartitionLeader(int broker, int epoch) {
  public static final PartitionLeader NONE = new PartitionLeader(-1, -1);

  /** Returns a topic's leaders by partition. */
  public static SortedMap<Integer, PartitionLeader> allOf(MetadataResponseTopic topic) {
    SortedMap<Integer, PartitionLeader> leaders = new TreeMap<>();
    for (var each : topic.partitions()) {
      leaders.put(each.partitionIndex(), new PartitionLeader(each.leaderId(), each.leaderEpoch()));
    }
    return leaders;
  }
}
