package milena.streams.parity.alpakka;

import akka.Done;
import akka.NotUsed;
import akka.kafka.CommitDelivery;
import akka.kafka.CommitWhen;
import akka.kafka.CommitterSettings;
import akka.kafka.ConsumerSettings;
import akka.kafka.ProducerSettings;
import akka.kafka.Subscription;
import akka.kafka.Subscriptions;
import akka.kafka.javadsl.Committer;
import akka.kafka.javadsl.Consumer;
import akka.kafka.javadsl.Producer;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.Serializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Settings from HOCON and from properties. */
public final class ConfigScenarios extends StreamScenario {
  public void aConsumerAndACommitterAreConfiguredInHocon() throws Exception {
    String topic = topic(1, 7);
    Config consumer =
        section(
            ConsumerSettings.configPath(),
            """
            stop-timeout = 1s
            commit-timeout = 2m
            position-timeout = 2m
            kafka-clients {
              group.id = %s
              client.id = from-hocon
              auto.offset.reset = earliest
              value.deserializer = org.apache.kafka.common.serialization.StringDeserializer
            }
            """
                .formatted(group));
    Config committer =
        section(
            CommitterSettings.configPath(),
            "max-batch = 3, max-interval = 1h, when = NextOffsetObserved");
    ConsumerSettings<String, String> settings =
        Settings.connect(
            ConsumerSettings.create(
                consumer,
                Optional.of(new StringDeserializer()),
                Optional.<Deserializer<String>>empty()),
            target);
    List<String> processed = sharedList();
    Consumer.committableSource(settings, Subscriptions.topics(topic))
        .via(process(processed))
        .runWith(Committer.sink(CommitterSettings.create(committer)), materializer);
    expectEventually("committed", Map.of(0, 6L), () -> committed(topic));
    expect("processed", numbers(0, 7), processed);
    expect("client id", "from-hocon", clients.members(group).iterator().next().clientId());
    expect("property", "earliest", settings.getProperty("auto.offset.reset"));
  }

  public void aProducerIsConfiguredInHocon() throws Exception {
    String topic = topic(1, 0);
    Config producer =
        section(
            ProducerSettings.configPath(),
            """
            parallelism = 7
            kafka-clients {
              value.serializer = org.apache.kafka.common.serialization.StringSerializer
              serializer.encoding = UTF-16BE
            }
            """);
    ProducerSettings<String, String> settings =
        Settings.connect(
            ProducerSettings.create(
                producer,
                Optional.of(new StringSerializer()),
                Optional.<Serializer<String>>empty()),
            target);
    await(Source.single(record(topic, "a")).runWith(Producer.plainSink(settings), materializer));
    expect("parallelism", 7, settings.parallelism());
    expect("written", List.of("\0a"), values(topic));
  }

  public void defaults() {
    CommitterSettings committer = CommitterSettings.create(target.system());
    expect("max-batch", 1_000L, committer.maxBatch());
    expect("when", true, committer.when() == CommitWhen.offsetFirstObserved());
    expect("delivery", true, committer.delivery() == CommitDelivery.waitForAck());
    expect("producer parallelism", 10_000, producing().parallelism());
    expect("a property that is not set", null, consuming().getProperty("client.rack"));
  }

  public void anInvalidConsumerPropertyIsRejected() throws Exception {
    Subscription subscription = Subscriptions.topics(topic(1, 1));
    expectRejected(
        "isolation.level",
        () ->
            Consumer.plainSource(
                    consuming().withProperty("isolation.level", "serializable"), subscription)
                .runWith(Sink.ignore(), materializer));
  }

  public void anInvalidProducerPropertyIsRejected() throws Exception {
    Source<ProducerRecord<String, String>, NotUsed> one = Source.single(record(topic(1, 0), "a"));
    for (String property : List.of("acks", "compression.type", "partitioner.class")) {
      expectRejected(
          property,
          () ->
              one.runWith(
                  Producer.plainSink(producing().withProperty(property, "no.such.value")),
                  materializer));
    }
  }

  /** Alpakka fails the running stream; Milena may throw earlier, when the stream is built. */
  private void expectRejected(String property, Supplier<CompletionStage<Done>> run)
      throws Exception {
    Throwable failure =
        rootCause(failure(CompletableFuture.completedFuture(run).thenCompose(Supplier::get)));
    expect(property + " failure", ConfigException.class, failure.getClass());
    expect(property + " is named", true, failure.getMessage().contains(property));
  }

  private Config section(String path, String overrides) {
    return ConfigFactory.parseString(overrides)
        .withFallback(target.system().settings().config().getConfig(path));
  }
}
