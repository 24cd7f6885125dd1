package milena.bench.streams;

import akka.actor.ActorSystem;
import akka.stream.javadsl.Source;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.util.Arrays;
import milena.node.MilenaNode;
import milena.streams.Brokers;
import milena.streams.ConsumerSettings;
import milena.streams.ProducerSettings;
import milena.streams.Subscriptions;
import milena.streams.javadsl.Consumer;
import milena.streams.javadsl.Producer;
import milena.streams.javadsl.SendProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Compares the in-process link to an embedded node with that node's Kafka port. It prints one round
 * after a warm-up.
 *
 * <pre>LinkLoad DIRECTORY RECORDS</pre>
 */
public final class LinkLoad {
  private static final byte[] VALUE = new byte[100];
  private static final int WARM_ROUNDS = 3;

  private final ActorSystem system = ActorSystem.create("load", ConfigFactory.defaultReference());
  private final int records;
  private int topics;

  private LinkLoad(int records) {
    this.records = records;
  }

  public static void main(String[] args) {
    LinkLoad load = new LinkLoad(Integer.parseInt(args[1]));
    try (MilenaNode node = MilenaNode.builder().dataDir(Path.of(args[0])).start();
        Brokers port = Brokers.connect(node.bootstrapServers())) {
      String figures = "";
      for (int round = 0; round <= WARM_ROUNDS; round++) {
        figures = load.round("in_process", node.brokers()) + "," + load.round("port", port);
      }
      System.out.println(figures);
    } finally {
      load.system.terminate();
    }
  }

  /** The CPU time includes the node's. */
  private String round(String link, Brokers brokers) {
    var record = new ProducerRecord<byte[], byte[]>("link" + topics++, VALUE);
    var producing =
        ProducerSettings.create(brokers, new ByteArraySerializer(), new ByteArraySerializer());
    var consuming =
        ConsumerSettings.create(brokers, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    long startNanos = cpuNanos();
    Source.repeat(record)
        .take(records)
        .runWith(Producer.plainSink(producing), system)
        .toCompletableFuture()
        .join();
    Consumer.plainSource(
            consuming, Subscriptions.assignmentWithOffset(new TopicPartition(record.topic(), 0), 0))
        .take(records)
        .run(system)
        .toCompletableFuture()
        .join();
    long cpuNanosEach = (cpuNanos() - startNanos) / records;

    SendProducer<byte[], byte[]> producer = new SendProducer<>(producing, system);
    long[] sendNanos = new long[Math.max(1, records / 500)];
    for (int i = 0; i < sendNanos.length; i++) {
      long sentNanos = System.nanoTime();
      producer.send(record).toCompletableFuture().join();
      sendNanos[i] = System.nanoTime() - sentNanos;
    }
    producer.close().toCompletableFuture().join();
    Arrays.sort(sendNanos);
    return "\"%s_cpu_ns_per_record\":%d,\"%s_p50_us\":%d"
        .formatted(link, cpuNanosEach, link, sendNanos[sendNanos.length / 2] / 1_000);
  }

  private static long cpuNanos() {
    return ProcessHandle.current().info().totalCpuDuration().orElseThrow().toNanos();
  }
}
