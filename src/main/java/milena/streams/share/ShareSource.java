package milena.streams.share;

import akka.japi.Pair;
import akka.stream.Attributes;
import akka.stream.Outlet;
import akka.stream.SourceShape;
import akka.stream.SubscriptionWithCancelException;
import akka.stream.stage.AbstractGraphStageWithMaterializedValue;
import akka.stream.stage.GraphStageLogic;
import akka.stream.stage.OutHandler;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import milena.client.Calls;
import milena.streams.ConsumerSettings;
import milena.streams.ShareMessage;
import milena.streams.core.TransientFailures;
import milena.streams.engine.CommitterStage;
import milena.streams.engine.SessionControl;
import milena.streams.engine.SessionInbox;
import milena.streams.engine.TaskLogic;
import milena.streams.processing.RecordDeserializer;
import milena.streams.share.ShareSourceSession.Acknowledge;
import milena.streams.share.ShareSourceSession.Demand;
import milena.streams.share.ShareSourceSession.End;
import milena.streams.share.ShareSourceSession.Parts;
import milena.streams.source.SourceEnd;
import milena.streams.source.SourcePlugins;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.errors.RecordDeserializationException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Emits the records that a share group locks for it, and fetches only on demand. A {@link
 * ShareSourceSession} does the client work.
 */
public final class ShareSource<K, V>
    extends AbstractGraphStageWithMaterializedValue<
        SourceShape<ShareMessage<K, V>>, SessionControl> {
  private static final Logger LOG = LoggerFactory.getLogger(ShareSource.class);
  private static final Duration RETRY_INTERVAL = Duration.ofMillis(500);

  private final Outlet<ShareMessage<K, V>> out = Outlet.create("shared records");
  private final SourceShape<ShareMessage<K, V>> shape = SourceShape.of(out);
  private final ConsumerSettings<K, V> given;
  private final Set<String> topics;

  public ShareSource(ConsumerSettings<K, V> settings, Set<String> topics) {
    this.given = settings;
    this.topics = topics;
  }

  @Override
  public SourceShape<ShareMessage<K, V>> shape() {
    return shape;
  }

  @Override
  public Pair<GraphStageLogic, SessionControl> createLogicAndMaterializedValuePair(
      Attributes inherited) {
    Logic logic = new Logic(inherited);
    return Pair.create(logic, logic.control);
  }

  private record Message<K, V>(
      ConsumerRecord<K, V> record,
      AcquiredRecord acquired,
      SessionInbox session,
      Executor callbacks)
      implements ShareMessage<K, V> {
    @Override
    public CompletionStage<Boolean> accept() {
      return as(AcknowledgeType.ACCEPT);
    }

    @Override
    public CompletionStage<Boolean> release() {
      return as(AcknowledgeType.RELEASE);
    }

    @Override
    public CompletionStage<Boolean> reject() {
      return as(AcknowledgeType.REJECT);
    }

    private CompletionStage<Boolean> as(AcknowledgeType type) {
      session.tell(new Acknowledge(acquired, type));
      // The application's continuations may block, so they must not run on the actor.
      return acquired.lock().result.thenApplyAsync(isStored -> isStored, callbacks);
    }
  }

  private final class Logic extends TaskLogic implements OutHandler {
    private final SessionControl control = new SessionControl(this::stop);
    private final Attributes attributes;
    private SourcePlugins<K, V> plugins;
    private RecordDeserializer<K, V> deserializer;
    private ShareBuffer buffer;
    private SessionInbox session;

    /** Checked for each record, since a busy stream delivers callbacks late. */
    private volatile SourceEnd requestedEnd;

    private SourceEnd end = SourceEnd.FAILED;

    /** The record whose deserializer has failed transiently; null if there is none. */
    private AcquiredRecord retried;

    private AcquiredRecord warnedOf;

    Logic(Attributes attributes) {
      super(shape);
      this.attributes = attributes;
      setHandler(out, this);
    }

    @Override
    public void preStart() {
      onComplete(
          given.enriched(),
          (settings, failure) -> {
            if (failure == null) {
              begin(settings);
            } else {
              failed(Calls.unwrapped(failure));
            }
          });
    }

    private void begin(ConsumerSettings<K, V> settings) {
      buffer = new ShareBuffer(ShareOptions.of(settings).maxPollIntervalMs());
      plugins = new SourcePlugins<>(settings);
      deserializer = new RecordDeserializer<>(plugins.keys(), plugins.values());
      Parts parts =
          new Parts(
              settings,
              topics,
              plugins,
              buffer,
              () -> then(this::onPull),
              cause -> then(() -> failStage(cause)),
              control.closed());
      session = ShareSourceSession.spawn(materializer().system(), parts);
      control.began(how -> session.tell(new End(how)), plugins.metrics());
      onPull();
    }

    private void stop(SourceEnd how) {
      requestedEnd = how;
      then(this::onPull);
    }

    @Override
    public void onPull() {
      if (requestedEnd != null) {
        end = requestedEnd;
        completeStage();
        return;
      }
      while (session != null && retried == null && isAvailable(out)) {
        AcquiredRecord next = buffer.poll();
        if (next == null) {
          session.tell(new Demand());
          return;
        }
        emit(next);
      }
    }

    private void emit(AcquiredRecord acquired) {
      try {
        ConsumerRecord<K, V> record = deserializer.deserialize(acquired.bytes());
        plugins.metrics().recordConsumed();
        push(out, new Message<>(record, acquired, session, materializer().executionContext()));
      } catch (RecordDeserializationException e) {
        boolean isTransient = TransientFailures.isTransient(e.getCause());
        if (!isTransient && CommitterStage.resumes(attributes, e)) {
          session.tell(new Acknowledge(acquired, AcknowledgeType.REJECT));
        } else if (isTransient && ShareReader.nowMs() < acquired.lock().renewUntilMs) {
          // Each release would use up a delivery, and a few restarts would lose the record.
          if (acquired != warnedOf) {
            LOG.warn("Retrying a record whose deserializer has failed transiently", e);
          }
          warnedOf = acquired;
          retried = acquired;
          later(RETRY_INTERVAL, this::retry);
        } else {
          session.tell(new Acknowledge(acquired, AcknowledgeType.RELEASE));
          failStage(e);
        }
      }
    }

    private void retry() {
      AcquiredRecord next = retried;
      retried = null;
      if (!next.lock().result.isDone()) {
        emit(next);
      }
      onPull();
    }

    @Override
    public void onDownstreamFinish(Throwable cause) {
      if (cause instanceof SubscriptionWithCancelException.NonFailureCancellation) {
        end = SourceEnd.CANCELLED;
      }
      cancelStage(cause);
    }

    @Override
    public void postStop() {
      if (retried != null) {
        session.tell(new Acknowledge(retried, AcknowledgeType.RELEASE));
      }
      control.stageEnded(materializer().isShutdown() ? SourceEnd.DRAINED : end);
    }
  }
}
