package milena.streams.parity;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.clients.consumer.ConsumerInterceptor;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.Partitioner;
import org.apache.kafka.clients.producer.ProducerInterceptor;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;

/** Partitioners and interceptors that scenarios name in their properties. */
public final class Plugins {
  /** The property that tells a plugin under which name to record its calls. */
  public static final String RUN = "scenario.run";

  private static final Map<String, List<String>> CALLS = new ConcurrentHashMap<>();

  private Plugins() {}

  public static List<String> calls(String run) {
    return CALLS.computeIfAbsent(run, name -> new CopyOnWriteArrayList<>());
  }

  /** Records its calls, beginning with {@code configure} and ending with {@code close}. */
  public abstract static class Recording {
    List<String> calls;

    public void configure(Map<String, ?> properties) {
      calls = calls((String) properties.get(RUN));
      calls.add("configure");
    }

    public void close() {
      // After a failure, Alpakka closes its producer twice.
      if (!calls.contains("close")) {
        calls.add("close");
      }
    }
  }

  /** Chooses the partition that the value names, counted from the last partition. */
  public static final class Backwards extends Recording implements Partitioner {
    @Override
    public int partition(
        String topic,
        Object key,
        byte[] keyBytes,
        Object value,
        byte[] valueBytes,
        Cluster cluster) {
      return cluster.partitionCountForTopic(topic) - 1 - Integer.parseInt((String) value);
    }
  }

  /** Appends "!" to each value and adds a header. */
  public static final class Writing extends Recording
      implements ProducerInterceptor<String, String> {
    @Override
    public ProducerRecord<String, String> onSend(ProducerRecord<String, String> record) {
      List<Header> headers = List.of(new RecordHeader("intercepted", "yes".getBytes(UTF_8)));
      return new ProducerRecord<>(
          record.topic(), record.partition(), record.key(), record.value() + "!", headers);
    }

    @Override
    public void onAcknowledgement(RecordMetadata metadata, Exception failure) {
      calls.add(
          failure == null ? "offset " + metadata.offset() : failure.getClass().getSimpleName());
    }
  }

  /** Throws whenever it intercepts. */
  public static final class Throwing extends Recording
      implements ProducerInterceptor<String, String> {
    @Override
    public ProducerRecord<String, String> onSend(ProducerRecord<String, String> record) {
      throw new Scenario.StepFailed();
    }

    @Override
    public void onAcknowledgement(RecordMetadata metadata, Exception failure) {
      throw new Scenario.StepFailed();
    }
  }

  /** Appends "!" to each value. */
  public static final class Reading extends Recording
      implements ConsumerInterceptor<String, String> {
    @Override
    public ConsumerRecords<String, String> onConsume(ConsumerRecords<String, String> records) {
      Map<TopicPartition, List<ConsumerRecord<String, String>>> changed = new HashMap<>();
      for (TopicPartition partition : records.partitions()) {
        changed.put(
            partition,
            records.records(partition).stream()
                .map(
                    record ->
                        new ConsumerRecord<>(
                            record.topic(),
                            record.partition(),
                            record.offset(),
                            record.key(),
                            record.value() + "!"))
                .toList());
      }
      return new ConsumerRecords<>(changed, records.nextOffsets());
    }

    @Override
    public void onCommit(Map<TopicPartition, OffsetAndMetadata> offsets) {
      offsets.values().forEach(offset -> calls.add("commit " + offset.offset()));
    }
  }
}
