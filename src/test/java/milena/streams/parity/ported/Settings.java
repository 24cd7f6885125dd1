package milena.streams.parity.ported;

import milena.streams.ConsumerSettings;
import milena.streams.ProducerSettings;
import milena.streams.parity.Target;

/** Gives the ported scenarios the link under test. Public, since another class loader has them. */
public final class Settings {
  private Settings() {}

  public static <K, V> ConsumerSettings<K, V> connect(
      ConsumerSettings<K, V> settings, Target target) {
    return target
        .brokers()
        .map(settings::withBrokers)
        .orElseGet(() -> settings.withBootstrapServers(target.clients().bootstrapServers()));
  }

  public static <K, V> ProducerSettings<K, V> connect(
      ProducerSettings<K, V> settings, Target target) {
    return target
        .brokers()
        .map(settings::withBrokers)
        .orElseGet(() -> settings.withBootstrapServers(target.clients().bootstrapServers()));
  }
}
