package milena.streams.parity.alpakka;

import akka.kafka.ConsumerSettings;
import akka.kafka.ProducerSettings;
import milena.streams.parity.Target;

/** Tells Alpakka Kafka where the brokers are. The only class that is not ported by its imports. */
final class Settings {
  private Settings() {}

  static <K, V> ConsumerSettings<K, V> connect(ConsumerSettings<K, V> settings, Target target) {
    return settings.withBootstrapServers(target.clients().bootstrapServers());
  }

  static <K, V> ProducerSettings<K, V> connect(ProducerSettings<K, V> settings, Target target) {
    return settings.withBootstrapServers(target.clients().bootstrapServers());
  }
}
