package milena.streams.engine;

import akka.stream.Attributes;
import akka.stream.stage.GraphStageLogic;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import milena.client.Calls;
import milena.common.ProducerIdAndEpoch;
import milena.streams.ConsumerMessage;
import milena.streams.ConsumerMessage.Committable;
import milena.streams.ConsumerMessage.CommittableOffset;
import milena.streams.ConsumerMessage.CommittableOffsetBatch;
import milena.streams.ProducerMessage.Envelope;
import milena.streams.ProducerMessage.Results;
import milena.streams.ProducerSettings;
import milena.streams.link.BrokerLink;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes records and emits the results in the order of the input.
 *
 * <p>The stage stops pulling while {@code buffer.memory} bytes or {@code parallelism} elements are
 * unacknowledged. The supervision strategy decides whether a record that can't be written fails the
 * stage, or only loses its envelope's result; a plugin's exception always fails it. A failure is
 * passed on after the results before it, so that a committer can still commit their offsets.
 */
public final class ProducerStage<K, V, P> extends WritingStage<K, V, P> {
  private static final Logger LOG = LoggerFactory.getLogger(ProducerStage.class);
  private static final short IDENTIFY_VERSION = 4;
  private static final Duration IDENTIFY_TIMEOUT = Duration.ofSeconds(10);
  private static final int ANY_TRANSACTION_TIMEOUT_MS = 60_000;

  /** How long a failure waits for demand for the results before it. */
  private static final Duration DEMAND_TIMEOUT = Duration.ofSeconds(1);

  /** The passed value of a {@link #tracked} envelope. */
  private record Receipt<K, V, Q>(
      Envelope<K, V, Q> envelope, CompletableFuture<Results<K, V, Q>> result) {
    @SuppressWarnings("unchecked")
    void complete(PendingEnvelope<?, ?, ?> pending) {
      if (pending.failure() == null) {
        result.complete(((PendingEnvelope<K, V, ?>) pending).resultFor(envelope));
      } else {
        result.completeExceptionally(pending.failure());
      }
    }
  }

  public ProducerStage(ProducerSettings<K, V> settings) {
    super(settings);
  }

  /**
   * Returns an envelope with the same records, whose outcome completes this future instead of being
   * emitted. So it waits for no earlier envelope. The caller limits the number of such envelopes.
   */
  public static <K, V, Q> Envelope<K, V, Object> tracked(
      Envelope<K, V, Q> envelope, CompletableFuture<Results<K, V, Q>> result) {
    return envelope.withPassThrough(new Receipt<>(envelope, result));
  }

  @Override
  public GraphStageLogic createLogic(Attributes inherited) {
    return new Logic(inherited);
  }

  private final class Logic extends WriterLogic {

    private final ArrayDeque<PendingEnvelope<K, V, P>> pendings = new ArrayDeque<>();
    private final Attributes attributes;
    private final CompletableFuture<Void> stopped = new CompletableFuture<>();
    private boolean isIdentified;

    /** The exception with which the stage will fail, or null. */
    private Throwable failure;

    private final Runnable fail = () -> failStage(failure);

    /** The envelopes whose failure supervision doesn't resume after. */
    private final Set<PendingEnvelope<K, V, P>> fatal = new HashSet<>();

    Logic(Attributes attributes) {
      super(null);
      this.attributes = attributes;
    }

    @Override
    public void preStart() {
      setKeepGoing(true);
      writer.renewTopics();
      if (config.isIdempotent()) {
        identify(System.nanoTime());
      } else {
        begin(ProducerIdAndEpoch.NONE);
      }
    }

    @Override
    public void postStop() {
      stopped.complete(null);
      release(stopped);
    }

    /** Requests a producer id, with which leaders detect duplicates. */
    private void identify(long sinceNanos) {
      InitProducerIdRequestData request =
          new InitProducerIdRequestData()
              .setTransactionalId(null)
              .setTransactionTimeoutMs(ANY_TRANSACTION_TIMEOUT_MS);
      onComplete(
          link.call(BrokerLink.ANY, request, IDENTIFY_VERSION, IDENTIFY_TIMEOUT)
              .thenApply(Logic::identity),
          (producer, cause) -> onIdentified(producer, cause, sinceNanos));
    }

    private static ProducerIdAndEpoch identity(ApiMessage answer) {
      InitProducerIdResponseData got = (InitProducerIdResponseData) answer;
      Errors.forCode(got.errorCode()).maybeThrow();
      return new ProducerIdAndEpoch(got.producerId(), got.producerEpoch());
    }

    private void onIdentified(ProducerIdAndEpoch producer, Throwable cause, long sinceNanos) {
      if (cause == null) {
        begin(producer);
      } else if (writer.mayRetry(cause, sinceNanos)) {
        later(Duration.ofMillis(config.getLong("retry.backoff.ms")), () -> identify(sinceNanos));
      } else {
        failStage(Calls.cause(cause));
      }
    }

    private void begin(ProducerIdAndEpoch producer) {
      writer.begin(producer);
      isIdentified = true;
      takeMore();
    }

    @Override
    public boolean mayTakeMore() {
      return !isClosed(in)
          && !isClosed(out)
          && failure == null
          && isIdentified
          && !writer.isBlocked()
          && writer.unacknowledgedBytes() < bufferBytes
          && pendings.size() < parallelism;
    }

    @Override
    public void onPush() {
      if (failure != null) {
        return; // The element was requested before the failure.
      }
      PendingEnvelope<K, V, P> pending = new PendingEnvelope<>(grab(in), plugins, this);
      if (!(pending.passThrough() instanceof Receipt)) {
        pendings.add(pending);
      }
      if (pending.hasNext()) {
        writer.write(pending);
      } else {
        done(pending);
      }
      progressed();
    }

    @Override
    public void recordFailed(PendingEnvelope<K, V, P> pending, RuntimeException cause) {
      if (pending.passThrough() instanceof Receipt) {
        return;
      }
      // Kafka's producer throws other exceptions from send, so Alpakka Kafka can't resume either.
      if (cause instanceof ApiException && CommitterStage.resumes(attributes, cause)) {
        LOG.warn("Resuming after a record that can't be written: {}", cause.toString());
      } else {
        fatal.add(pending);
        failAfterResults(cause);
      }
    }

    @Override
    public void done(PendingEnvelope<K, V, P> pending) {
      if (pending.passThrough() instanceof Receipt<?, ?, ?> receipt) {
        receipt.complete(pending);
      }
    }

    private void failAfterResults(Throwable cause) {
      if (failure == null) {
        failure = cause;
        then(writer::flush);
      }
    }

    @Override
    public void progressed() {
      emit();
      takeMore();
    }

    private void emit() {
      for (var first = pendings.peek(); first != null && first.isDone(); first = pendings.peek()) {
        if (first.failure() == null && !isClosed(out)) {
          if (!isAvailable(out)) {
            break;
          }
          push(out, first.result());
        } else if (fatal.contains(first)) {
          fail.run();
          return;
        }
        pendings.remove();
      }
      if (failure == null) {
        if (isClosed(in) && pendings.isEmpty() && writer.isIdle()) {
          completeStage();
        }
      } else if (pendings.isEmpty()) {
        fail.run();
      } else if (writer.isIdle() && !isTimerActive(fail)) {
        later(DEMAND_TIMEOUT, fail);
      }
    }

    @Override
    public void onPull() {
      progressed();
    }

    @Override
    public void onUpstreamFinish() {
      keepSourcesOpen();
      writer.flush();
      emit();
    }

    @Override
    public void onUpstreamFailure(Throwable cause) {
      keepSourcesOpen();
      failAfterResults(cause);
      emit();
    }

    /** An ended source closes soon, and may not know yet that a committer follows this stage. */
    private void keepSourcesOpen() {
      pendings.stream()
          .<Object>map(PendingEnvelope::passThrough)
          .filter(
              each -> each instanceof CommittableOffset || each instanceof CommittableOffsetBatch)
          .flatMap(each -> ConsumerMessage.positions((Committable) each).keySet().stream())
          .distinct()
          .forEach(
              keeper -> {
                if (keeper instanceof SessionOffsets source) {
                  source.awaitProducer(stopped);
                }
              });
    }

    /** Still writes the records that it has taken, as a producer does when it is closed. */
    @Override
    public void onDownstreamFinish(Throwable cause) {
      cancel(in, cause);
      later(settings.closeTimeout(), this::completeStage);
      writer.flush();
      emit();
    }
  }
}
