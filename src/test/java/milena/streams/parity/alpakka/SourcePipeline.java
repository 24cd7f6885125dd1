package milena.streams.parity.alpakka;

import akka.japi.Pair;
import akka.kafka.AutoSubscription;
import akka.kafka.CommitterSettings;
import akka.kafka.ConsumerSettings;
import akka.kafka.ProducerSettings;
import akka.kafka.Subscriptions;
import akka.kafka.javadsl.Committer;
import akka.kafka.javadsl.Consumer;
import akka.stream.javadsl.Source;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.producer.ProducerRecord;

/** The kinds of sources, each in its usual stream. */
enum SourcePipeline {
  PLAIN,
  COMMITTABLE,
  AT_MOST_ONCE,
  PLAIN_PARTITIONED,
  COMMITTABLE_PARTITIONED,
  MANUAL_OFFSETS,
  TRANSACTIONAL;

  /** Emits at least one element when it has processed a record. */
  Source<?, ?> of(
      ConsumerSettings<String, String> consuming,
      ProducerSettings<String, String> producing,
      CommitterSettings committing,
      String topic,
      String output) {
    AutoSubscription topics = Subscriptions.topics(topic);
    return switch (this) {
      case PLAIN -> Consumer.plainSource(consuming, topics);
      case COMMITTABLE ->
          Consumer.committableSource(consuming, topics)
              .map(message -> message.committableOffset())
              .via(Committer.flow(committing));
      case AT_MOST_ONCE -> Consumer.atMostOnceSource(consuming, topics);
      case PLAIN_PARTITIONED ->
          Consumer.plainPartitionedSource(consuming, topics).flatMapMerge(10, Pair::second);
      case COMMITTABLE_PARTITIONED ->
          Consumer.committablePartitionedSource(consuming, topics)
              .flatMapMerge(
                  10,
                  partition ->
                      partition
                          .second()
                          .map(message -> message.committableOffset())
                          .via(Committer.flow(committing)));
      case MANUAL_OFFSETS ->
          Consumer.plainPartitionedManualOffsetSource(
                  consuming, topics, assigned -> CompletableFuture.completedFuture(Map.of()))
              .flatMapMerge(10, Pair::second);
      case TRANSACTIONAL ->
          SinkPipeline.TRANSACTIONAL.of(
              consuming,
              producing,
              committing,
              topic,
              value -> new ProducerRecord<>(output, value));
    };
  }
}
