package milena.streams.javadsl;

import akka.stream.javadsl.Source;
import java.util.Set;
import milena.streams.ConsumerSettings;
import milena.streams.ShareMessage;
import milena.streams.share.ShareSource;

/**
 * Reads topics as a queue, in a share group: members share partitions and acknowledge each record.
 */
public final class ShareConsumer {
  private ShareConsumer() {}

  /**
   * Emits records in no particular order, at least once. The source renews a record's lock until it
   * is acknowledged, for at most {@code max.poll.interval.ms} after it was emitted.
   *
   * <p>A record that can't be deserialized is released and fails the stream. With {@code
   * Supervision.resume}, it is rejected instead.
   */
  public static <K, V> Source<ShareMessage<K, V>, Consumer.Control> source(
      ConsumerSettings<K, V> settings, Set<String> topics) {
    return Source.fromGraph(new ShareSource<>(settings, Set.copyOf(topics)))
        .mapMaterializedValue(SourceControl::new);
  }

  /** Like {@link #source(ConsumerSettings, Set)}. */
  public static <K, V> Source<ShareMessage<K, V>, Consumer.Control> source(
      ConsumerSettings<K, V> settings, String... topics) {
    return source(settings, Set.of(topics));
  }
}
