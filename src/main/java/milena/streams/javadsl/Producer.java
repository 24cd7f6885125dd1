package milena.streams.javadsl;

import akka.Done;
import akka.NotUsed;
import akka.japi.Pair;
import akka.stream.FlowShape;
import akka.stream.Graph;
import akka.stream.javadsl.Flow;
import akka.stream.javadsl.FlowWithContext;
import akka.stream.javadsl.Keep;
import akka.stream.javadsl.Sink;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import milena.streams.CommitterSettings;
import milena.streams.ConsumerMessage.Committable;
import milena.streams.ProducerMessage;
import milena.streams.ProducerMessage.Envelope;
import milena.streams.ProducerMessage.Message;
import milena.streams.ProducerMessage.Result;
import milena.streams.ProducerMessage.Results;
import milena.streams.ProducerSettings;
import milena.streams.engine.ProducerStage;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * Creates sinks and flows that write records. By default, an acknowledged record is on all in-sync
 * replicas, without duplicates and in order. A record that can't be written fails the stream. If
 * the supervision strategy resumes, only that record and its envelope's result are dropped. An
 * exception of a serializer or partitioner always fails the stream.
 */
public final class Producer {
  private Producer() {}

  /** Writes records; the result completes when the last one is acknowledged. */
  public static <K, V> Sink<ProducerRecord<K, V>, CompletionStage<Done>> plainSink(
      ProducerSettings<K, V> settings) {
    return Flow.<ProducerRecord<K, V>>create()
        .map(ProducerMessage::single)
        .via(Producer.<K, V, NotUsed>flexiFlow(settings))
        .toMat(Sink.ignore(), Keep.right());
  }

  /**
   * Writes the envelopes' records and emits a result when all of an envelope's records are
   * acknowledged.
   */
  public static <K, V, P> Flow<Envelope<K, V, P>, Results<K, V, P>, NotUsed> flexiFlow(
      ProducerSettings<K, V> settings) {
    return writing(settings, ProducerStage<K, V, P>::new);
  }

  /** A writing stage with enriched settings, on the dispatcher that they name. */
  static <K, V, I, O> Flow<I, O, NotUsed> writing(
      ProducerSettings<K, V> settings,
      Function<ProducerSettings<K, V>, Graph<FlowShape<I, O>, NotUsed>> stage) {
    if (settings.enrichAsync().isPresent()) {
      ProducerSettings<K, V> plain = settings.withEnrichCompletionStage(null);
      return Flow.<I, O, NotUsed>lazyCompletionStageFlow(
              () -> settings.enrichAsync().get().apply(plain).thenApply(all -> writing(all, stage)))
          .mapMaterializedValue(started -> NotUsed.getInstance());
    }
    Flow<I, O, NotUsed> flow = Flow.fromGraph(stage.apply(settings));
    return settings.dispatcher().isEmpty() ? flow : flow.async(settings.dispatcher());
  }

  /** Like {@link #flexiFlow}, with the stream's context. */
  public static <K, V, C>
      FlowWithContext<Envelope<K, V, NotUsed>, C, Results<K, V, C>, C, NotUsed> flowWithContext(
          ProducerSettings<K, V> settings) {
    Flow<Pair<Envelope<K, V, NotUsed>, C>, Pair<Results<K, V, C>, C>, NotUsed> flow =
        Flow.<Pair<Envelope<K, V, NotUsed>, C>>create()
            .map(pair -> pair.first().withPassThrough(pair.second()))
            .via(Producer.<K, V, C>flexiFlow(settings))
            .map(result -> Pair.create(result, result.passThrough()));
    return FlowWithContext.fromPairs(flow);
  }

  /** Writes one record for each element. */
  public static <K, V, P> Flow<Message<K, V, P>, Result<K, V, P>, NotUsed> flow(
      ProducerSettings<K, V> settings) {
    return Flow.<Message<K, V, P>>create()
        .map(message -> (Envelope<K, V, P>) message)
        .via(Producer.<K, V, P>flexiFlow(settings))
        .map(result -> (Result<K, V, P>) result);
  }

  /** Like {@link #committableSink(ProducerSettings, CommitterSettings)}, without batches; slow. */
  public static <K, V, I extends Envelope<K, V, Committable>>
      Sink<I, CompletionStage<Done>> committableSink(ProducerSettings<K, V> settings) {
    return committableSink(settings, CommitterSettings.create().withMaxBatch(1));
  }

  /** Writes the envelopes' records, then commits the offsets that they pass through. */
  public static <K, V, I extends Envelope<K, V, Committable>>
      Sink<I, CompletionStage<Done>> committableSink(
          ProducerSettings<K, V> settings, CommitterSettings committing) {
    return Flow.<I>create()
        .map(envelope -> (Envelope<K, V, Committable>) envelope)
        .via(Producer.<K, V, Committable>flexiFlow(settings))
        .map(Results::passThrough)
        .toMat(Committer.sink(committing), Keep.right());
  }

  /** Writes the envelopes' records, then commits the offsets in the stream's context. */
  public static <K, V, I extends Envelope<K, V, ?>, C extends Committable>
      Sink<Pair<I, C>, CompletionStage<Done>> committableSinkWithOffsetContext(
          ProducerSettings<K, V> settings, CommitterSettings committing) {
    return Flow.<Pair<I, C>>create()
        .map(pair -> pair.first().<Committable>withPassThrough(pair.second()))
        .via(Producer.<K, V, Committable>flexiFlow(settings))
        .map(Results::passThrough)
        .toMat(Committer.sink(committing), Keep.right());
  }
}
