package milena.streams.engine;

import akka.stream.Attributes;
import akka.stream.stage.GraphStageLogic;
import java.time.Duration;
import java.util.ArrayDeque;
import milena.common.ProducerIdAndEpoch;
import milena.streams.ProducerSettings;
import milena.streams.link.BrokerLink;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/**
 * Writes records and emits the results in the order of the input.
 *
 * <p>The stage stops pulling while {@code buffer.memory} bytes or {@code parallelism} elements are
 * unacknowledged. It fails if a batch can't be written within {@code delivery.timeout.ms}.
 */
public final class ProducerStage<K, V, P> extends WritingStage<K, V, P> {
  private static final short IDENTIFY_VERSION = 4;
  private static final Duration IDENTIFY_TIMEOUT = Duration.ofSeconds(10);
  private static final int ANY_TRANSACTION_TIMEOUT_MS = 60_000;

  public ProducerStage(ProducerSettings<K, V> settings) {
    super(settings);
  }

  @Override
  public GraphStageLogic createLogic(Attributes inherited) {
    return new Logic();
  }

  private final class Logic extends WriterLogic {

    private final ArrayDeque<PendingEnvelope<K, V, P>> pendings = new ArrayDeque<>();
    private boolean isIdentified;

    Logic() {
      super(null);
    }

    @Override
    public void preStart() {
      writer.renewTopics();
      if (settings.isIdempotent()) {
        identify(System.nanoTime());
      } else {
        begin(ProducerIdAndEpoch.NONE);
      }
    }

    @Override
    public void postStop() {
      writer.abandon();
    }

    /** Requests a producer id, with which leaders detect duplicates. */
    private void identify(long sinceNanos) {
      InitProducerIdRequestData request =
          new InitProducerIdRequestData()
              .setTransactionalId(null)
              .setTransactionTimeoutMs(ANY_TRANSACTION_TIMEOUT_MS);
      Calls.call(
              settings.brokers().link(),
              BrokerLink.ANY,
              request,
              IDENTIFY_VERSION,
              IDENTIFY_TIMEOUT)
          .thenApply(Logic::identity)
          .whenComplete(
              (producer, failure) -> then(() -> onIdentified(producer, failure, sinceNanos)));
    }

    private static ProducerIdAndEpoch identity(ApiMessage answer) {
      InitProducerIdResponseData got = (InitProducerIdResponseData) answer;
      Errors.forCode(got.errorCode()).maybeThrow();
      return new ProducerIdAndEpoch(got.producerId(), got.producerEpoch());
    }

    private void onIdentified(ProducerIdAndEpoch producer, Throwable failure, long sinceNanos) {
      if (failure == null) {
        begin(producer);
      } else if (writer.mayRetry(failure, sinceNanos)) {
        later(Duration.ofMillis(settings.number("retry.backoff.ms")), () -> identify(sinceNanos));
      } else {
        failStage(Calls.cause(failure));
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
          && isIdentified
          && !writer.isBlocked()
          && writer.unacknowledgedBytes() < bufferBytes
          && pendings.size() < settings.parallelism();
    }

    @Override
    public void onPush() {
      PendingEnvelope<K, V, P> pending = new PendingEnvelope<>(grab(in));
      pendings.add(pending);
      writer.write(pending);
      progressed();
    }

    @Override
    public void progressed() {
      emit();
      takeMore();
    }

    @Override
    public void failed(Throwable cause) {
      failStage(cause);
    }

    private void emit() {
      PendingEnvelope<K, V, P> first = pendings.peek();
      if (first != null && first.isDone() && isAvailable(out)) {
        pendings.poll();
        push(out, first.result());
      }
      endWhenDone();
    }

    private void endWhenDone() {
      if (isClosed(in) && pendings.isEmpty()) {
        completeStage();
      }
    }

    @Override
    public void onPull() {
      progressed();
    }

    @Override
    public void onUpstreamFinish() {
      writer.flush();
      endWhenDone();
    }
  }
}
