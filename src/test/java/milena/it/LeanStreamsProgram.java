package milena.it;

import akka.actor.ActorSystem;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import milena.streams.Brokers;
import milena.streams.ConsumerSettings;
import milena.streams.ProducerMessage;
import milena.streams.ProducerSettings;
import milena.streams.Subscriptions;
import milena.streams.javadsl.Consumer;
import milena.streams.javadsl.Producer;
import milena.streams.javadsl.Transactional;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Writes numbers, copies them in transactions, and prints the sum of the copies. */
public final class LeanStreamsProgram {
  private static final int COUNT = 10_000;

  private LeanStreamsProgram() {}

  public static void main(String[] args) {
    int status = 1;
    try (Brokers brokers = Brokers.connect(args[0], Map.of())) {
      System.out.println("sum " + copy(brokers, ActorSystem.create("lean")));
      status = 0;
    } catch (RuntimeException | LinkageError e) {
      e.printStackTrace();
    }
    System.exit(status);
  }

  private static long copy(Brokers brokers, ActorSystem system) {
    ProducerSettings<String, String> producing =
        ProducerSettings.create(brokers, new StringSerializer(), new StringSerializer())
            .withProperty("batch.size", "3000");
    ConsumerSettings<String, String> consuming =
        ConsumerSettings.create(brokers, new StringDeserializer(), new StringDeserializer())
            .withProperty("auto.offset.reset", "earliest")
            .withProperty("isolation.level", "read_committed")
            // Apache Kafka ends such fetches within a batch.
            .withProperty("max.partition.fetch.bytes", "10000");
    join(
        Source.range(1, COUNT)
            .map(i -> new ProducerRecord<>("numbers", "" + i, "" + i))
            .runWith(Producer.plainSink(producing), system));
    join(
        Transactional.source(consuming.withGroupId("copier"), Subscriptions.topics("numbers"))
            .take(COUNT)
            .map(
                message ->
                    ProducerMessage.single(
                        new ProducerRecord<String, String>("copies", message.record().value()),
                        message.partitionOffset()))
            .runWith(Transactional.sink(producing, "copier"), system));
    return join(
        Consumer.plainSource(consuming.withGroupId("adder"), Subscriptions.topics("copies"))
            .take(COUNT)
            .map(record -> Long.parseLong(record.value()))
            .runWith(Sink.<Long>reduce(Long::sum), system));
  }

  private static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }
}
