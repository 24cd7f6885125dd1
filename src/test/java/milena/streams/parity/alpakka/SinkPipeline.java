package milena.streams.parity.alpakka;

import akka.kafka.AutoSubscription;
import akka.kafka.CommitterSettings;
import akka.kafka.ConsumerMessage.Committable;
import akka.kafka.ConsumerSettings;
import akka.kafka.ProducerMessage;
import akka.kafka.ProducerSettings;
import akka.kafka.Subscriptions;
import akka.kafka.javadsl.Consumer;
import akka.kafka.javadsl.Producer;
import akka.kafka.javadsl.Transactional;
import akka.stream.javadsl.Source;
import java.util.function.Function;
import org.apache.kafka.clients.producer.ProducerRecord;

/** The kinds of sinks, each in a stream that copies a topic. */
enum SinkPipeline {
  PLAIN_SINK,
  FLEXI_FLOW,
  COMMITTABLE_SINK,
  TRANSACTIONAL;

  Source<?, ?> of(
      ConsumerSettings<String, String> consuming,
      ProducerSettings<String, String> producing,
      CommitterSettings committing,
      String topic,
      Function<String, ProducerRecord<String, String>> copy) {
    AutoSubscription topics = Subscriptions.topics(topic);
    var envelopes =
        Consumer.committableSource(consuming, topics)
            .map(
                message ->
                    ProducerMessage.single(
                        copy.apply(message.record().value()),
                        (Committable) message.committableOffset()));
    return switch (this) {
      case PLAIN_SINK ->
          Consumer.plainSource(consuming, topics)
              .map(record -> copy.apply(record.value()))
              .alsoTo(Producer.plainSink(producing));
      case FLEXI_FLOW -> envelopes.via(Producer.flexiFlow(producing));
      case COMMITTABLE_SINK -> envelopes.alsoTo(Producer.committableSink(producing, committing));
      case TRANSACTIONAL ->
          Transactional.source(consuming, topics)
              .map(
                  message ->
                      ProducerMessage.single(
                          copy.apply(message.record().value()), message.partitionOffset()))
              .via(Transactional.flow(producing, consuming.getProperty("group.id")));
    };
  }
}
