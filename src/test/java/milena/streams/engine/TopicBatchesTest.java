package milena.streams.engine;

import static org.junit.Assert.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import milena.client.PartitionLeader;
import milena.common.ProducerIdAndEpoch;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Tests which partitions get a sink's records without a key. */
public class TopicBatchesTest extends JUnitSuite {
  @Test
  public void recordsWithoutAKeyAvoidOfflinePartitions() {
    assertEquals(Set.of(1, 3), chosen(List.of(-1, 7, -1, 8)));
  }

  @Test
  public void anyPartitionIsChosenIfAllAreOffline() {
    assertEquals(Set.of(0, 1), chosen(List.of(-1, -1)));
  }

  private static Set<Integer> chosen(List<Integer> leaders) {
    Topic topic =
        new Topic(
            "t",
            Uuid.ONE_UUID,
            leaders.stream().map(id -> new PartitionLeader(id, 0)).toList(),
            Cluster.empty());
    List<PartitionBatches> all = new ArrayList<>();
    for (int i = 0; i < leaders.size(); i++) {
      all.add(
          new PartitionBatches(
              new TopicPartition("t", i),
              100,
              Compression.NONE,
              1,
              ProducerIdAndEpoch.NONE,
              false));
    }
    return Stream.generate(() -> new TopicBatches(topic, all::get).of(null, null))
        .limit(200)
        .map(all::indexOf)
        .collect(Collectors.toSet());
  }
}
