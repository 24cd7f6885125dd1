package milena.bench.streams;

import akka.actor.ActorSystem;
import akka.actor.CoordinatedShutdown;
import akka.kafka.CommitterSettings;
import akka.kafka.ConsumerSettings;
import akka.kafka.Subscriptions;
import akka.kafka.javadsl.Committer;
import akka.kafka.javadsl.Consumer;
import akka.stream.RestartSettings;
import akka.stream.javadsl.RestartSource;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Runs until SIGTERM: as one instance of a service that has no shutdown code and prints the time,
 * partition and offset of each record, or as the producer of its 600 records a second.
 *
 * <pre>DeployedService SERVERS GROUP classic|consumer|produce</pre>
 */
public final class DeployedService {
  private static final String TOPIC = "deployment";
  private static final int PARTITIONS = 6;

  private DeployedService() {}

  public static void main(String[] args) throws InterruptedException {
    if (args[2].equals("produce")) {
      produce(args[0]);
    } else {
      consume(args[0], args[1], args[2]);
    }
  }

  private static void consume(String servers, String group, String protocol) {
    ActorSystem system = ActorSystem.create("service", ConfigFactory.defaultReference());
    CoordinatedShutdown.get(system); // installs the JVM hook
    var consuming =
        ConsumerSettings.create(system, new ByteArrayDeserializer(), new ByteArrayDeserializer())
            .withBootstrapServers(servers)
            .withGroupId(group)
            .withProperty("group.protocol", protocol);
    RestartSource.onFailuresWithBackoff(
            RestartSettings.create(Duration.ofSeconds(1), Duration.ofSeconds(10), 0.2),
            () ->
                Consumer.committableSource(consuming, Subscriptions.topics(TOPIC))
                    .map(
                        message -> {
                          var record = message.record();
                          System.out.println(
                              "at "
                                  + System.currentTimeMillis()
                                  + " "
                                  + record.partition()
                                  + " "
                                  + record.offset());
                          return message.committableOffset();
                        })
                    .via(Committer.flow(CommitterSettings.create(system))))
        .run(system);
  }

  private static void produce(String servers) throws InterruptedException {
    try (var producer =
        new KafkaProducer<>(
            Map.<String, Object>of("bootstrap.servers", servers),
            new ByteArraySerializer(),
            new ByteArraySerializer())) {
      while (true) {
        for (int partition = 0; partition < PARTITIONS; partition++) {
          producer.send(new ProducerRecord<>(TOPIC, partition, null, new byte[100]));
        }
        Thread.sleep(10);
      }
    }
  }
}
