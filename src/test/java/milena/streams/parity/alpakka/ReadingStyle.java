package milena.streams.parity.alpakka;

import akka.Done;
import akka.NotUsed;
import akka.japi.Pair;
import akka.kafka.ConsumerMessage.CommittableMessage;
import akka.kafka.ConsumerSettings;
import akka.kafka.Subscriptions;
import akka.kafka.javadsl.Consumer;
import akka.kafka.javadsl.Consumer.Control;
import akka.kafka.javadsl.Transactional;
import akka.stream.Attributes;
import akka.stream.Materializer;
import akka.stream.javadsl.Keep;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import milena.streams.parity.Target;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.StringDeserializer;

/** The kinds of sources, for comparisons that must hold with each of them. */
enum ReadingStyle {
  PLAIN,
  COMMITTABLE,
  TRANSACTIONAL,
  PLAIN_PARTITIONED,
  COMMITTABLE_PARTITIONED,
  STORED_OFFSETS_PARTITIONED;

  private static final int PARTITIONS_MAX = 1_000;

  static ConsumerSettings<String, String> settings(
      Target target, String group, String protocol, Deserializer<String> values) {
    return Settings.connect(
            ConsumerSettings.create(target.system(), new StringDeserializer(), values), target)
        .withGroupId(group)
        .withProperty("group.protocol", protocol)
        .withProperty("auto.offset.reset", "earliest")
        .withProperty("fetch.max.wait.ms", "100")
        .withStopTimeout(Duration.ZERO);
  }

  boolean isPartitioned() {
    return name().endsWith("PARTITIONED");
  }

  /** Runs the source, or that of each partition in a stream of its own, into a new sink. */
  Pair<Control, CompletionStage<Done>> run(
      ConsumerSettings<String, String> settings,
      String topic,
      Attributes ofSource,
      Supplier<Sink<ConsumerRecord<String, String>, CompletionStage<Done>>> sinks,
      Materializer materializer) {
    if (!isPartitioned()) {
      return single(settings, topic)
          .addAttributes(ofSource)
          .toMat(sinks.get(), Keep.both())
          .run(materializer);
    }
    return partitioned(settings, topic)
        .addAttributes(ofSource)
        .mapAsyncUnordered(PARTITIONS_MAX, each -> each.runWith(sinks.get(), materializer))
        .toMat(Sink.ignore(), Keep.both())
        .run(materializer);
  }

  private Source<ConsumerRecord<String, String>, Control> single(
      ConsumerSettings<String, String> settings, String topic) {
    var topics = Subscriptions.topics(topic);
    return switch (this) {
      case PLAIN -> Consumer.plainSource(settings, topics);
      case COMMITTABLE -> Consumer.committableSource(settings, topics).map(each -> each.record());
      default -> Transactional.source(settings, topics).map(each -> each.record());
    };
  }

  private Source<Source<ConsumerRecord<String, String>, NotUsed>, Control> partitioned(
      ConsumerSettings<String, String> settings, String topic) {
    var topics = Subscriptions.topics(topic);
    return switch (this) {
      case PLAIN_PARTITIONED -> Consumer.plainPartitionedSource(settings, topics).map(Pair::second);
      case COMMITTABLE_PARTITIONED ->
          Consumer.committablePartitionedSource(settings, topics)
              .map(pair -> pair.second().map(CommittableMessage::record));
      default ->
          Consumer.plainPartitionedManualOffsetSource(
                  settings, topics, partitions -> CompletableFuture.completedFuture(Map.of()))
              .map(Pair::second);
    };
  }
}
