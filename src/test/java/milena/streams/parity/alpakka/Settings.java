package milena.streams.parity.alpakka;

import akka.NotUsed;
import akka.kafka.ConsumerMessage.CommittableMessage;
import akka.kafka.ConsumerMessage.CommittableOffset;
import akka.kafka.ConsumerSettings;
import akka.kafka.ProducerSettings;
import akka.stream.javadsl.Flow;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import milena.streams.parity.Target;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/** Tells Alpakka Kafka where the brokers are. The only class that is not ported by its imports. */
final class Settings {
  private Settings() {}

  static <K, V> ConsumerSettings<K, V> connect(ConsumerSettings<K, V> settings, Target target) {
    return settings.withBootstrapServers(target.clients().bootstrapServers());
  }

  static <K, V> ProducerSettings<K, V> connect(ProducerSettings<K, V> settings, Target target) {
    return settings.withBootstrapServers(target.clients().bootstrapServers());
  }

  static <K, V> ConsumerSettings<K, V> completeAtEndOffsets(ConsumerSettings<K, V> settings) {
    throw new UnsupportedOperationException("Alpakka Kafka has no counterpart");
  }

  static Flow<CommittableMessage<String, String>, CommittableOffset, NotUsed> parallelByKey(
      Function<ConsumerRecord<String, String>, CompletionStage<?>> step) {
    throw new UnsupportedOperationException("Alpakka Kafka has no counterpart");
  }
}
