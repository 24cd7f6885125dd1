package milena.streams.engine;

import akka.stream.FlowShape;
import akka.stream.Inlet;
import akka.stream.Outlet;
import akka.stream.stage.GraphStage;
import akka.stream.stage.InHandler;
import akka.stream.stage.OutHandler;
import java.util.concurrent.CompletionStage;
import milena.streams.ProducerMessage.Envelope;
import milena.streams.ProducerMessage.Results;
import milena.streams.ProducerSettings;
import milena.streams.core.ProducerPlugins;
import milena.streams.core.SinkConfig;
import milena.streams.link.BrokerLink;

/**
 * Provides the common parts of the flows that write envelopes and emit their results.
 *
 * @param <P> type of the passed value
 */
abstract class WritingStage<K, V, P>
    extends GraphStage<FlowShape<Envelope<K, V, P>, Results<K, V, P>>> {

  final ProducerSettings<K, V> settings;
  final Inlet<Envelope<K, V, P>> in = Inlet.create("envelopes");
  final Outlet<Results<K, V, P>> out = Outlet.create("results");
  private final FlowShape<Envelope<K, V, P>, Results<K, V, P>> shape = FlowShape.of(in, out);

  WritingStage(ProducerSettings<K, V> settings) {
    this.settings = settings;
  }

  @Override
  public FlowShape<Envelope<K, V, P>, Results<K, V, P>> shape() {
    return shape;
  }

  /** One run of the flow, which owns a {@link RecordWriter}. */
  abstract class WriterLogic extends TaskLogic
      implements InHandler, OutHandler, RecordWriter.Stage, PendingEnvelope.Listener<K, V, P> {
    final SinkConfig config = settings.parsed();
    final long bufferBytes = config.getLong("buffer.memory");
    final int parallelism = settings.parallelism();
    final BrokerLink link;
    final ProducerPlugins<K, V> plugins;
    final RecordWriter<K, V> writer;

    /**
     * @param transactionalId null without transactions
     */
    WriterLogic(String transactionalId) {
      super(shape);
      link = settings.brokers().link().open(config.originalsStrings());
      try {
        plugins =
            new ProducerPlugins<>(config, settings.keySerializer(), settings.valueSerializer());
      } catch (RuntimeException e) {
        link.close();
        throw e;
      }
      writer = new RecordWriter<>(link, config, plugins, transactionalId, this);
      setHandlers(in, out, this);
    }

    /**
     * Releases everything when the stage has ended.
     *
     * @param lastRequest completes when the link is no longer needed
     */
    final void release(CompletionStage<?> lastRequest) {
      writer.abandon();
      lastRequest.whenComplete((answer, failure) -> link.close());
      if (settings.closeProducerOnStop()) {
        plugins.close();
      }
    }

    /** Requests the next element, if there is room for it. */
    final void takeMore() {
      if (mayTakeMore() && !hasBeenPulled(in)) {
        pull(in);
      }
    }
  }
}
