package milena.streams.parity.ported;

import akka.NotUsed;
import akka.stream.javadsl.Flow;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import milena.streams.ConsumerMessage.CommittableMessage;
import milena.streams.ConsumerMessage.CommittableOffset;
import milena.streams.ConsumerSettings;
import milena.streams.ParallelSettings;
import milena.streams.ProducerSettings;
import milena.streams.javadsl.Processor;
import milena.streams.parity.Target;
import org.apache.kafka.clients.consumer.ConsumerRecord;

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

  public static <K, V> ConsumerSettings<K, V> completeAtEndOffsets(
      ConsumerSettings<K, V> settings) {
    return settings.withCompleteAtEndOffsets(true);
  }

  public static Flow<CommittableMessage<String, String>, CommittableOffset, NotUsed> parallelByKey(
      Function<ConsumerRecord<String, String>, CompletionStage<?>> step) {
    return Processor.parallelByKey(ParallelSettings.create(8), step::apply);
  }
}
