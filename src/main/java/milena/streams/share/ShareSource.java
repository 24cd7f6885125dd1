package milena.streams.share;

import akka.Done;
import akka.japi.Pair;
import akka.stream.Attributes;
import akka.stream.Outlet;
import akka.stream.SourceShape;
import akka.stream.SubscriptionWithCancelException;
import akka.stream.stage.AbstractGraphStageWithMaterializedValue;
import akka.stream.stage.GraphStageLogic;
import akka.stream.stage.OutHandler;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import milena.client.Calls;
import milena.streams.ConsumerSettings;
import milena.streams.ShareMessage;
import milena.streams.engine.CommitterStage;
import milena.streams.engine.SessionControl;
import milena.streams.engine.TaskLogic;
import milena.streams.processing.RecordDeserializer;
import milena.streams.source.SourceEnd;
import milena.streams.source.SourceEnd.Downstream;
import milena.streams.source.SourcePlugins;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.errors.RecordDeserializationException;

/**
 * Emits the records that a share group locks for it, and fetches only on demand. The stage outlives
 * its outlet, so that the stream can still acknowledge the last records.
 */
public final class ShareSource<K, V>
    extends AbstractGraphStageWithMaterializedValue<
        SourceShape<ShareMessage<K, V>>, SessionControl> {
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
      ConsumerRecord<K, V> record, RecordLock lock, Consumer<AcknowledgeType> acknowledge)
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
      acknowledge.accept(type);
      return lock.result.copy();
    }
  }

  private final class Logic extends TaskLogic implements OutHandler {
    private final SessionControl control = new SessionControl(how -> then(() -> end(how)));
    private final Attributes attributes;
    private final Runnable step = this::step;
    private final Runnable close = this::close;
    private SourcePlugins<K, V> plugins;
    private RecordDeserializer<K, V> deserializer;
    private ShareReader reader;
    private SourceEnd end;
    private boolean isStepQueued;
    private boolean isClosing;
    private boolean isLeaving;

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
      plugins = new SourcePlugins<>(settings);
      deserializer = new RecordDeserializer<>(plugins.keys(), plugins.values());
      reader = new ShareReader(settings, topics, plugins.metrics(), this, step);
      control.began(how -> {}, plugins.metrics());
      setKeepGoing(true);
    }

    @Override
    public void onPull() {
      if (reader != null && !emit()) {
        stepSoon();
      }
    }

    private boolean emit() {
      for (AcquiredRecord next; isAvailable(out) && (next = reader.poll()) != null; ) {
        AcquiredRecord acquired = next;
        try {
          ConsumerRecord<K, V> record = deserializer.deserialize(acquired.bytes());
          plugins.metrics().recordConsumed();
          push(
              out,
              new Message<>(
                  record, acquired.lock(), type -> then(() -> acknowledge(acquired, type))));
          return true;
        } catch (RecordDeserializationException e) {
          if (CommitterStage.resumes(attributes, e)) {
            acknowledge(acquired, AcknowledgeType.REJECT);
          } else {
            acknowledge(acquired, AcknowledgeType.RELEASE);
            failed(e);
          }
        }
      }
      return false;
    }

    private void acknowledge(AcquiredRecord acquired, AcknowledgeType type) {
      acquired.acknowledge(type);
      stepSoon();
    }

    /** Acknowledgements that are already queued then share one request. */
    private void stepSoon() {
      if (!isStepQueued) {
        isStepQueued = true;
        then(step);
      }
    }

    private void step() {
      isStepQueued = false;
      if (end == null) {
        emit();
      }
      if (end != null) {
        reader.releaseBuffered();
        if (reader.isDrained() && !isClosing) {
          startClosing();
        }
      }
      if (!isClosing) {
        reader.send(isAvailable(out));
      } else if (reader.closeSessions() && !isLeaving) {
        isLeaving = true;
        reader.leave().whenComplete((left, failure) -> then(this::completeStage));
      }
    }

    @Override
    public void onDownstreamFinish(Throwable cause) {
      boolean isPlain = cause instanceof SubscriptionWithCancelException.NonFailureCancellation;
      end(isPlain ? SourceEnd.CANCELLED : SourceEnd.FAILED);
    }

    @Override
    public void failed(Throwable cause) {
      fail(out, cause);
      end(SourceEnd.FAILED);
    }

    /** Ends the output. The member leaves when all is acknowledged, or the time for it is over. */
    private void end(SourceEnd how) {
      if (reader == null) {
        completeStage();
      } else if (end == null || how.compareTo(end) > 0) {
        end = how;
        complete(out);
        control.stageEnded(how);
        cancelTimer(close);
        how.commitTime(given.stopTimeout(), Downstream.UNKNOWN)
            .ifPresent(time -> later(time, close));
        stepSoon();
      }
    }

    private void close() {
      startClosing();
      step();
    }

    private void startClosing() {
      if (!isClosing) {
        isClosing = true;
        later(given.getCloseTimeout(), this::completeStage); // a broker may be gone
      }
    }

    @Override
    public void postStop() {
      if (reader != null) {
        reader.close();
      }
      if (plugins != null) {
        plugins.close();
      }
      control.stageEnded(SourceEnd.DRAINED);
      control.closed().complete(Done.getInstance());
    }
  }
}
