package milena.streams.parity.alpakka;

import akka.kafka.javadsl.MetadataClient;
import akka.util.Timeout;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;

/** {@code MetadataClient}. */
public final class MetadataScenarios extends StreamScenario {
  public void beginningEndAndCommittedOffsets() throws Exception {
    String topic = topic(2, 5);
    TopicPartition first = new TopicPartition(topic, 0);
    TopicPartition second = new TopicPartition(topic, 1);
    write(topic, 1, List.of("more"));
    clients.admin().deleteRecords(Map.of(first, RecordsToDelete.beforeOffset(2))).all().get();
    clients
        .admin()
        .alterConsumerGroupOffsets(group, Map.of(first, new OffsetAndMetadata(3, "note")))
        .all()
        .get();
    MetadataClient client = client();
    try {
      Set<TopicPartition> both = Set.of(first, second);
      expect("beginnings", Map.of(0, 2L, 1, 0L), byNumber(await(client.getBeginningOffsets(both))));
      expect("ends", Map.of(0, 5L, 1, 6L), byNumber(await(client.getEndOffsets(both))));
      expect("beginning", 2L, await(client.getBeginningOffsetForPartition(first)));
      expect("end", 6L, await(client.getEndOffsetForPartition(second)));
      expect(
          "committed",
          Map.of(0, new OffsetAndMetadata(3, "note")),
          byNumber(await(client.getCommittedOffsets(both))));
    } finally {
      client.close();
    }
  }

  public void topicsAndTheirPartitions() throws Exception {
    String topic = topic(2, 0);
    MetadataClient client = client();
    try {
      List<String> partitions = List.of("0 on 1, 1 of 1 in sync", "1 on 1, 1 of 1 in sync");
      List<PartitionInfo> found = await(client.getPartitionsFor(topic));
      expect("partitions", partitions, describe(found));
      expect("listed", partitions, describe(await(client.listTopics()).get(topic)));
      expect("missing topic", List.of(), await(client.getPartitionsFor(group + "-missing")));
    } finally {
      client.close();
    }
  }

  private MetadataClient client() {
    return MetadataClient.create(
        consuming().withProperty("allow.auto.create.topics", "false"),
        Timeout.create(TIMEOUT),
        target.system(),
        materializer.executionContext());
  }

  private static <T> Map<Integer, T> byNumber(Map<TopicPartition, T> values) {
    Map<Integer, T> byNumber = new TreeMap<>();
    values.forEach((partition, value) -> byNumber.put(partition.partition(), value));
    return byNumber;
  }

  private static List<String> describe(List<PartitionInfo> partitions) {
    return partitions.stream()
        .map(
            info ->
                String.format(
                    "%d on %d, %d of %d in sync",
                    info.partition(),
                    info.leader().id(),
                    info.inSyncReplicas().length,
                    info.replicas().length))
        .sorted()
        .toList();
  }
}
