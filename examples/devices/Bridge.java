import akka.Done;
import akka.actor.ActorSystem;
import akka.stream.javadsl.Flow;
import akka.stream.javadsl.Keep;
import akka.stream.javadsl.Sink;
import com.hivemq.client.mqtt.mqtt3.message.publish.Mqtt3Publish;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import milena.streams.Brokers;
import milena.streams.CommitterSettings;
import milena.streams.ConsumerSettings;
import milena.streams.ProducerMessage;
import milena.streams.ProducerSettings;
import milena.streams.Subscriptions;
import milena.streams.javadsl.Committer;
import milena.streams.javadsl.Consumer;
import milena.streams.javadsl.Producer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Two streams between MQTT and Milena. Each confirms a message to its sender only when the other
 * side has it, so a failure can repeat a message but not lose it.
 */
final class Bridge {
  /** A payload of this size fits into a record, and into a packet of our mosquitto. */
  static final int PAYLOAD_MAX_BYTES = 1_000_000;

  /** No wildcards, no control characters, and short enough for mosquitto's 200 levels. */
  private static final Pattern COMMAND_NAME = Pattern.compile("commands/[^+#\\p{C}]{1,190}");

  private static final int COMMANDS_IN_FLIGHT = 20;

  private Bridge() {}

  /** Connects and starts both streams. The result fails when one of them does. */
  static CompletionStage<Done> run(Mqtt mqtt, Brokers brokers, ActorSystem system) {
    CompletionStage<Done> readings = mqtt.connect("readings/#", readingsTo(brokers), system);
    CompletionStage<Done> commands = sendCommands(brokers, mqtt, system);
    return readings.applyToEither(commands, done -> done);
  }

  /** Writes each message as a record, and acknowledges it when the record is committed. */
  private static Sink<Mqtt3Publish, CompletionStage<Done>> readingsTo(Brokers brokers) {
    ProducerSettings<String, byte[]> producing =
        ProducerSettings.create(brokers, new StringSerializer(), new ByteArraySerializer());
    return Flow.of(Mqtt3Publish.class)
        .map(message -> ProducerMessage.single(record(message), message))
        .via(Producer.flexiFlow(producing))
        .toMat(Sink.foreach(committed -> committed.passThrough().acknowledge()), Keep.right());
  }

  private static ProducerRecord<String, byte[]> record(Mqtt3Publish message) {
    return new ProducerRecord<>(
        "readings", message.getTopic().toString(), message.getPayloadAsBytes());
  }

  /** Publishes each record, and commits its offset when the MQTT broker has acknowledged it. */
  private static CompletionStage<Done> sendCommands(
      Brokers brokers, Mqtt mqtt, ActorSystem system) {
    ConsumerSettings<String, byte[]> consuming =
        ConsumerSettings.create(brokers, new StringDeserializer(), new ByteArrayDeserializer())
            .withGroupId("bridge")
            // After a crash the new bridge takes the old one's place without waiting for a timeout.
            .withGroupInstanceId("bridge")
            .withProperty("auto.offset.reset", "earliest")
            .withProperty("isolation.level", "read_committed");
    CommitterSettings committing =
        CommitterSettings.create().withMaxInterval(Duration.ofMillis(100));
    return Consumer.committableSource(consuming, Subscriptions.topics("commands"))
        .mapAsync(
            COMMANDS_IN_FLIGHT,
            command -> send(command.record(), mqtt).thenApply(sent -> command.committableOffset()))
        .runWith(Committer.sink(committing), system);
  }

  /** Skips a record that MQTT can't carry, or it would hold up all commands behind it. */
  private static CompletionStage<Done> send(ConsumerRecord<String, byte[]> command, Mqtt mqtt) {
    if (command.key() == null || !COMMAND_NAME.matcher(command.key()).matches()) {
      return skip(command, "its key is not a name like commands/7");
    }
    if (command.serializedValueSize() > PAYLOAD_MAX_BYTES) {
      return skip(command, "it has more than " + PAYLOAD_MAX_BYTES + " bytes");
    }
    return mqtt.publish(command.key(), command.value());
  }

  private static CompletionStage<Done> skip(ConsumerRecord<?, ?> command, String reason) {
    System.out.printf(
        "Skipped the command at offset %d of partition %d: %s.%n",
        command.offset(), command.partition(), reason);
    return CompletableFuture.completedFuture(Done.done());
  }
}
