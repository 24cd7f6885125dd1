package milena.streams;

import static milena.streams.StreamsRule.await;
import static milena.streams.StreamsRule.until;
import static org.junit.Assert.assertEquals;

import akka.Done;
import akka.actor.ActorSystem;
import akka.japi.Pair;
import akka.stream.BoundedSourceQueue;
import akka.stream.javadsl.Keep;
import akka.stream.javadsl.Source;
import akka.testkit.javadsl.TestKit;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import milena.streams.javadsl.Consumer;
import milena.streams.javadsl.Producer;
import milena.testing.Slow;
import milena.testkit.MilenaCluster;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.IntegerDeserializer;
import org.apache.kafka.common.serialization.IntegerSerializer;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/** Streams over the Kafka port go on when a broker hangs or dies. */
@Category(Slow.class)
public class KafkaPortFailoverIT extends JUnitSuite {
  private static final int PARTITIONS = 6;
  private static final int STEP = 600;

  /** Longer than the test waits, so that only the controller's verdict ends a request. */
  private static final Map<String, String> PATIENT =
      Map.of("request.timeout.ms", "600000", "delivery.timeout.ms", "1200000");

  private final Queue<Integer> seen = new ConcurrentLinkedQueue<>();
  private int offered;

  @Test
  public void everyRecordArrivesOnceAndInOrder() throws Exception {
    ActorSystem system = ActorSystem.create("program");
    try (MilenaCluster cluster =
            MilenaCluster.builder()
                .nodes(3)
                .config("default.replication.factor", "3")
                .topic("numbers", PARTITIONS)
                .start();
        Brokers brokers = Brokers.connect(cluster.bootstrapServers(), PATIENT)) {
      Consumer.plainSource(
              ConsumerSettings.create(brokers, new IntegerDeserializer(), new IntegerDeserializer())
                  .withGroupId("readers")
                  .withProperty("auto.offset.reset", "earliest"),
              Subscriptions.topics("numbers"))
          .runForeach(record -> seen.add(record.value()), system);
      Pair<BoundedSourceQueue<Integer>, CompletionStage<Done>> writing =
          Source.<Integer>queue(3 * STEP)
              .map(i -> new ProducerRecord<>("numbers", i % PARTITIONS, i, i))
              .toMat(
                  Producer.plainSink(
                      ProducerSettings.create(
                          brokers, new IntegerSerializer(), new IntegerSerializer())),
                  Keep.both())
              .run(system);
      passMore(writing.first());

      int victim = cluster.controllerId() == 1 ? 2 : 1;
      cluster.pauseNode(victim);
      passMore(writing.first());
      cluster.healNode(victim);
      cluster.killNode(victim);
      passMore(writing.first());

      writing.first().complete();
      await(writing.second());
      for (int partition = 0; partition < PARTITIONS; partition++) {
        int rest = partition;
        List<Integer> expected =
            IntStream.range(0, offered).filter(i -> i % PARTITIONS == rest).boxed().toList();
        assertEquals(expected, seen.stream().filter(i -> i % PARTITIONS == rest).toList());
      }
    } finally {
      TestKit.shutdownActorSystem(system);
    }
  }

  private void passMore(BoundedSourceQueue<Integer> queue) throws InterruptedException {
    for (int i = 0; i < STEP; i++) {
      queue.offer(offered++);
    }
    until(offered + " records have arrived", () -> seen.size() >= offered);
  }
}
