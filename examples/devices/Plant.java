import static java.nio.charset.StandardCharsets.UTF_8;

import akka.actor.ActorSystem;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import com.hivemq.client.mqtt.mqtt3.message.publish.Mqtt3Publish;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import milena.streams.Brokers;
import milena.streams.ConsumerSettings;
import milena.streams.ProducerSettings;
import milena.streams.Subscriptions;
import milena.streams.javadsl.Consumer;
import milena.streams.javadsl.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** The world around the bridge: ten devices on MQTT, and their operator on Milena. */
final class Plant {
  private static final int DEVICES = 10;
  private static final int ROUND = 100;
  private static final int PATIENCE_SECONDS = 120;

  private final ActorSystem system;
  private final Mqtt devices;

  /** The name and number of each message that was sent and has not arrived. */
  private final Set<String> missing = ConcurrentHashMap.newKeySet();

  private int readings;
  private int commands;

  Plant(int mqttPort, ActorSystem system) {
    this.system = system;
    devices = new Mqtt(mqttPort, "devices");
    devices.connect("commands/#", Sink.foreach(this::obey), system);
  }

  /** The devices send a round of readings; returns when mosquitto has acknowledged them. */
  void sendReadings() {
    for (int i = 0; i < ROUND; i++, readings++) {
      String name = "readings/" + readings % DEVICES + "/temperature";
      missing.add(name + " " + readings);
      devices.publish(name, String.valueOf(readings).getBytes(UTF_8)).toCompletableFuture().join();
    }
  }

  /** The operator writes a round of commands; returns when Milena has committed them. */
  void sendCommands(Brokers brokers) {
    List<ProducerRecord<String, String>> round = new ArrayList<>();
    for (int i = 0; i < ROUND; i++, commands++) {
      String name = "commands/" + commands % DEVICES;
      missing.add(name + " " + commands);
      round.add(new ProducerRecord<>("commands", name, String.valueOf(commands)));
    }
    Source.from(round)
        .runWith(
            Producer.plainSink(
                ProducerSettings.create(brokers, new StringSerializer(), new StringSerializer())),
            system)
        .toCompletableFuture()
        .join();
  }

  /** The operator reads the readings from their beginning, for as long as the node runs. */
  void watch(Brokers brokers) {
    Consumer.plainSource(
            ConsumerSettings.create(brokers, new StringDeserializer(), new StringDeserializer()),
            Subscriptions.assignmentWithOffset(new TopicPartition("readings", 0), 0))
        .runForeach(reading -> missing.remove(reading.key() + " " + reading.value()), system);
  }

  /** Waits until everything that was sent has arrived, and says so. */
  void awaitAll() throws InterruptedException, TimeoutException {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
    while (!missing.isEmpty()) {
      if (System.nanoTime() > deadline) {
        throw new TimeoutException(missing.size() + " messages have not arrived: " + missing);
      }
      TimeUnit.MILLISECONDS.sleep(20);
    }
    System.out.printf("  All %d readings and %d commands have arrived.%n", readings, commands);
  }

  private void obey(Mqtt3Publish command) {
    missing.remove(command.getTopic() + " " + new String(command.getPayloadAsBytes(), UTF_8));
    command.acknowledge();
  }
}
