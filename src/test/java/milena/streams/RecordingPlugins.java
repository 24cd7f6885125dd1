package milena.streams;

import static org.junit.Assert.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.producer.Partitioner;
import org.apache.kafka.clients.producer.ProducerInterceptor;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.PartitionInfo;

/** Provides producer plugins that record their calls. */
public final class RecordingPlugins {
  /** The calls of plugins, by the value of their property {@code test}. */
  static final Map<Object, List<String>> CALLS = new ConcurrentHashMap<>();

  private RecordingPlugins() {}

  /** Chooses the last partition, which must have a leader. */
  public static final class LastPartition implements Partitioner {
    private List<String> calls;

    @Override
    public void configure(Map<String, ?> configs) {
      calls = CALLS.get(configs.get("test"));
    }

    @Override
    public int partition(
        String topic, Object key, byte[] keyBytes, Object value, byte[] bytes, Cluster cluster) {
      List<PartitionInfo> partitions = cluster.availablePartitionsForTopic(topic);
      PartitionInfo last = partitions.get(partitions.size() - 1);
      assertEquals(List.of(last.leader()), List.of(last.inSyncReplicas()));
      assertEquals(List.of(last.leader()), cluster.nodes());
      return last.partition();
    }

    @Override
    public void close() {
      calls.add("partitioner closed");
    }
  }

  /** Changes values and notes acknowledgements. */
  public static final class Exclaiming implements ProducerInterceptor<String, String> {
    private List<String> calls;

    @Override
    public void configure(Map<String, ?> configs) {
      calls = CALLS.get(configs.get("test"));
    }

    @Override
    public ProducerRecord<String, String> onSend(ProducerRecord<String, String> record) {
      return new ProducerRecord<>(record.topic(), record.key(), record.value() + "!");
    }

    @Override
    public void onAcknowledgement(RecordMetadata metadata, Exception failure) {
      calls.add(failure == null ? "partition " + metadata.partition() : "failed");
      throw new IllegalStateException("An interceptor's failure is only logged");
    }

    @Override
    public void close() {
      calls.add("interceptor closed");
    }
  }
}
