package milena.chaos;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import milena.chaos.Finding.Kind;
import milena.chaos.process.ProcessCluster;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/**
 * Reads the committed records of each tiered topic again and again: from offset 0, or from the
 * first record that nobody has asked to delete. A consumer that would be reset is a finding.
 */
final class Rereaders {
  private final String servers;
  private final Admin admin;
  private final History history;
  private final List<TopicPartition> partitions;
  private final List<Thread> threads = new ArrayList<>();

  /** By topic, the records that were read below their leader's local start. */
  private final Map<String, Long> fromStore = new ConcurrentHashMap<>();

  /** By topic, the reads that have reached the end. */
  private final Map<String, Integer> reads = new ConcurrentHashMap<>();

  private volatile boolean goOn = true;

  Rereaders(String servers, Admin admin, History history, List<TopicPartition> partitions) {
    this.servers = servers;
    this.admin = admin;
    this.history = history;
    this.partitions = partitions;
  }

  void start() {
    for (String topic : TieredTopics.ALL) {
      reads.put(topic, 0);
      threads.add(Clients.start(history, "rereader-" + topic, () -> readForEver(topic)));
    }
  }

  private void readForEver(String topic) {
    Map<TopicPartition, Rereads> known = new HashMap<>();
    partitions.stream()
        .filter(at -> at.topic().equals(topic))
        .forEach(at -> known.put(at, new Rereads(history, at)));
    Map<String, Object> config =
        Map.of(
            "bootstrap.servers",
            servers,
            "auto.offset.reset",
            "none",
            "isolation.level",
            "read_committed",
            "reconnect.backoff.max.ms",
            500,
            "default.api.timeout.ms",
            10_000,
            "fetch.max.wait.ms",
            100);
    try (var consumer =
        new KafkaConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
      consumer.assign(known.keySet());
      for (int turn = 0; goOn; turn++) {
        try {
          read(consumer, known, "rereader-" + turn);
          reads.merge(topic, 1, Integer::sum);
        } catch (OffsetOutOfRangeException rejection) {
          rejection.offsetOutOfRangePartitions().forEach(this::rejected);
        } catch (TimeoutException | ExecutionException fault) {
          // The next read starts over.
        }
        LockSupport.parkNanos(Duration.ofSeconds(1).toNanos());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void rejected(TopicPartition at, long offset) {
    if (offset >= history.deletable(at)) {
      history.found(Kind.RESET, at + " has no offset " + offset);
    }
  }

  private void read(
      KafkaConsumer<byte[], byte[]> consumer, Map<TopicPartition, Rereads> known, String name)
      throws InterruptedException, ExecutionException {
    Map<TopicPartition, OffsetSpec> local =
        known.keySet().stream()
            .collect(Collectors.toMap(at -> at, at -> OffsetSpec.earliestLocal()));
    var localStarts = admin.listOffsets(local).all().get();
    Map<TopicPartition, Long> ends = consumer.endOffsets(known.keySet());
    known.forEach((at, rereads) -> consumer.seek(at, rereads.begin(history.deletable(at))));
    while (goOn && ends.keySet().stream().anyMatch(at -> consumer.position(at) < ends.get(at))) {
      for (ConsumerRecord<byte[], byte[]> record : consumer.poll(Duration.ofMillis(200))) {
        TopicPartition at = new TopicPartition(record.topic(), record.partition());
        long value = ByteBuffer.wrap(record.value()).getLong();
        known.get(at).read(record.offset(), value);
        if (!at.topic().equals(TransactionClients.WRITTEN)) {
          history.polled("rereaders", name, at, record.offset(), value);
        }
        if (record.offset() < localStarts.get(at).offset()) {
          fromStore.merge(at.topic(), 1L, Long::sum);
        }
      }
    }
  }

  /** Stops, once each topic was read from the store, and read whole since this call. */
  void finish(int seconds) {
    Map<String, Integer> before = Map.copyOf(reads);
    if (!ProcessCluster.await(
        seconds,
        () ->
            TieredTopics.ALL.stream()
                .allMatch(t -> fromStore.containsKey(t) && reads.get(t) >= before.get(t) + 2))) {
      history.found(Kind.NO_PROGRESS, "in the end, " + told());
    }
    goOn = false;
    Clients.join(threads);
  }

  String told() {
    return "whole reads " + reads + ", records from the store " + fromStore;
  }
}
