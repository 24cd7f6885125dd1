package milena.it.client;

import akka.actor.ActorSystem;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import milena.streams.Brokers;
import milena.streams.ConsumerSettings;
import milena.streams.ProducerMessage;
import milena.streams.ProducerSettings;
import milena.streams.ShareMessage;
import milena.streams.Subscriptions;
import milena.streams.javadsl.Consumer;
import milena.streams.javadsl.Producer;
import milena.streams.javadsl.ShareConsumer;
import milena.streams.javadsl.Transactional;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Writes numbers, copies them in transactions, and prints the sum of the copies, as a consumer
 * group and a share group read them.
 */
public final class LeanStreamsProgram {
  private static final int COUNT = 10_000;

  private LeanStreamsProgram() {}

  public static void main(String[] args) {
    int status = 1;
    try (Brokers brokers = Brokers.connect(args[0], Map.of())) {
      ActorSystem system = ActorSystem.create("lean");
      System.out.println("sum " + copy(brokers, system));
      System.out.println("shared sum " + share(brokers, system));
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

  /** Releases some records once, rejects others, and adds up the stored acknowledgements. */
  private static long share(Brokers brokers, ActorSystem system) {
    ConsumerSettings<String, String> sharing =
        ConsumerSettings.create(brokers, new StringDeserializer(), new StringDeserializer())
            .withGroupId("sharer")
            .withProperty("fetch.max.bytes", "10000");
    return join(
        ShareConsumer.source(sharing, "copies")
            .mapAsyncUnordered(500, LeanStreamsProgram::acknowledge)
            .filter(number -> number > 0)
            .take(COUNT)
            .runWith(Sink.<Long>reduce(Long::sum), system));
  }

  private static CompletionStage<Long> acknowledge(ShareMessage<String, String> message) {
    long number = Long.parseLong(message.record().value());
    if (number % 1_000 == 0 && message.record().deliveryCount().orElseThrow() == 1) {
      return message.release().thenApply(isStored -> 0L);
    }
    return (number % 1_000 == 1 ? message.reject() : message.accept())
        .thenApply(isStored -> isStored ? number : 0);
  }

  private static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }
}
