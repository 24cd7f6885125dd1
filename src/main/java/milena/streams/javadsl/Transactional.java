package milena.streams.javadsl;

import akka.Done;
import akka.NotUsed;
import akka.japi.Pair;
import akka.stream.javadsl.Flow;
import akka.stream.javadsl.FlowWithContext;
import akka.stream.javadsl.Keep;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import akka.stream.javadsl.SourceWithContext;
import java.util.concurrent.CompletionStage;
import milena.streams.ConsumerMessage.Committable;
import milena.streams.ConsumerMessage.CommittableOffset;
import milena.streams.ConsumerMessage.TransactionalMessage;
import milena.streams.ConsumerSettings;
import milena.streams.ProducerMessage.Envelope;
import milena.streams.ProducerMessage.Results;
import milena.streams.ProducerSettings;
import milena.streams.Subscription;
import milena.streams.engine.TransactionalStage;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/**
 * Reads, transforms and writes records exactly once: the results and the offsets of what they were
 * made from are committed in one transaction, or neither is.
 *
 * <p>When the stream fails, its open transaction is aborted. Start the stream again, for example
 * with {@code RestartSource}: it goes on from the last committed offsets. When the group gives a
 * partition to another member, the transaction with its records is committed first, and records
 * still on their way to the sink are skipped, since the other member reads them again.
 */
public final class Transactional {
  private Transactional() {}

  /** Emits committed records, with offsets to be passed through to {@link #sink}. */
  public static <K, V> Source<TransactionalMessage<K, V>, Consumer.Control> source(
      ConsumerSettings<K, V> settings, Subscription subscription) {
    return Consumer.committableSource(committedOnly(settings), subscription)
        .map(message -> new TransactionalMessage<>(message.record(), message.committableOffset()));
  }

  /** Emits committed records with their offsets as the stream's context. */
  public static <K, V>
      SourceWithContext<ConsumerRecord<K, V>, CommittableOffset, Consumer.Control>
          sourceWithOffsetContext(ConsumerSettings<K, V> settings, Subscription subscription) {
    return Consumer.sourceWithOffsetContext(committedOnly(settings), subscription);
  }

  private static <K, V> ConsumerSettings<K, V> committedOnly(ConsumerSettings<K, V> settings) {
    return settings.withProperty("isolation.level", "read_committed");
  }

  /**
   * Writes the envelopes' records and commits the offsets that they pass through. The result
   * completes after the last transaction.
   *
   * @param transactionalId names this sink among all running ones: a sink with the same id fences
   *     the earlier one, which fails
   */
  public static <K, V, C extends Committable, I extends Envelope<K, V, C>>
      Sink<I, CompletionStage<Done>> sink(ProducerSettings<K, V> settings, String transactionalId) {
    return Flow.<I>create()
        .map(envelope -> (Envelope<K, V, C>) envelope)
        .via(Transactional.<K, V, C>flow(settings, transactionalId))
        .toMat(Sink.ignore(), Keep.right());
  }

  /** Writes the envelopes' records and commits the offsets in the stream's context. */
  public static <K, V, C extends Committable, I extends Envelope<K, V, ?>>
      Sink<Pair<I, C>, CompletionStage<Done>> sinkWithOffsetContext(
          ProducerSettings<K, V> settings, String transactionalId) {
    return Flow.<Pair<I, C>>create()
        .map(pair -> pair.first().<C>withPassThrough(pair.second()))
        .via(Transactional.<K, V, C>flow(settings, transactionalId))
        .toMat(Sink.ignore(), Keep.right());
  }

  /** Like {@link #sink}, and emits the results of each transaction when it is committed. */
  public static <K, V, C extends Committable>
      Flow<Envelope<K, V, C>, Results<K, V, C>, NotUsed> flow(
          ProducerSettings<K, V> settings, String transactionalId) {
    return Producer.writing(settings, all -> new TransactionalStage<K, V, C>(all, transactionalId));
  }

  /** Like {@link #flow}, with the offsets in the stream's context. */
  public static <K, V, C extends Committable>
      FlowWithContext<Envelope<K, V, NotUsed>, C, Results<K, V, C>, C, NotUsed>
          flowWithOffsetContext(ProducerSettings<K, V> settings, String transactionalId) {
    Flow<Pair<Envelope<K, V, NotUsed>, C>, Pair<Results<K, V, C>, C>, NotUsed> flow =
        Flow.<Pair<Envelope<K, V, NotUsed>, C>>create()
            .map(pair -> pair.first().withPassThrough(pair.second()))
            .via(Transactional.<K, V, C>flow(settings, transactionalId))
            .map(result -> Pair.create(result, result.passThrough()));
    return FlowWithContext.fromPairs(flow);
  }
}
