package milena.streams.engine;

import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.TimerScheduler;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Predicate;
import milena.client.Calls;
import milena.common.ProducerIdAndEpoch;
import milena.streams.engine.PendingEnvelope.Outcome;
import milena.streams.engine.ProducerStage.Receipt;
import milena.streams.link.BrokerLink;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes a sink's records without transactions. An envelope is released when it is acknowledged.
 */
final class PlainSession<K, V, P> extends ProducerSession<K, V, P> {
  private static final Logger LOG = LoggerFactory.getLogger(ProducerStage.class);
  private static final short IDENTIFY_VERSION = 4;
  private static final Duration IDENTIFY_TIMEOUT = Duration.ofSeconds(10);
  private static final int ANY_TRANSACTION_TIMEOUT_MS = 60_000;

  private final Predicate<Throwable> resumes;

  /** The envelopes whose failure supervision doesn't resume after. */
  private final Set<PendingEnvelope<K, V, P>> fatal = new HashSet<>();

  private boolean isIdentified;

  /**
   * @param resumes whether the stream's supervision strategy continues after a failure
   */
  PlainSession(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      Parts<K, V, P> parts,
      Predicate<Throwable> resumes) {
    super(context, timers, parts, null);
    this.resumes = resumes;
  }

  @Override
  void start() {
    if (parts.config().isIdempotent()) {
      identify(System.nanoTime());
    } else {
      begin(ProducerIdAndEpoch.NONE);
    }
  }

  /** Requests a producer id, with which leaders detect duplicates. */
  private void identify(long sinceNanos) {
    InitProducerIdRequestData request =
        new InitProducerIdRequestData()
            .setTransactionalId(null)
            .setTransactionTimeoutMs(ANY_TRANSACTION_TIMEOUT_MS);
    onComplete(
        parts
            .link()
            .call(BrokerLink.ANY, request, IDENTIFY_VERSION, IDENTIFY_TIMEOUT)
            .thenApply(PlainSession::identity),
        (producer, cause) -> onIdentified(producer, cause, sinceNanos));
  }

  private static ProducerIdAndEpoch identity(ApiMessage response) {
    InitProducerIdResponseData got = (InitProducerIdResponseData) response;
    Errors.forCode(got.errorCode()).maybeThrow();
    return new ProducerIdAndEpoch(got.producerId(), got.producerEpoch());
  }

  private void onIdentified(ProducerIdAndEpoch producer, Throwable cause, long sinceNanos) {
    if (cause == null) {
      begin(producer);
    } else if (parts.config().mayRetry(Calls.cause(cause), System.nanoTime() - sinceNanos)) {
      later(parts.config().retryBackoff(), () -> identify(sinceNanos));
    } else if (Calls.cause(cause) instanceof RetriableException last) {
      failed(
          new TimeoutException("No broker gave the sink a producer id within max.block.ms", last));
    } else {
      failed(Calls.cause(cause));
    }
  }

  private void begin(ProducerIdAndEpoch producer) {
    writer.begin(producer);
    isIdentified = true;
  }

  @Override
  boolean takesRecords() {
    return isIdentified && fatal.isEmpty();
  }

  @Override
  boolean take(PendingEnvelope<K, V, P> pending) {
    // If the waiting record fails its stream, each restart would write the later ones again.
    if (!takesRecords() || writer.awaitsMetadata() && !(pending.passThrough() instanceof Receipt)) {
      return false;
    }
    write(pending);
    return true;
  }

  @Override
  void onRecordFailed(PendingEnvelope<K, V, P> pending, RuntimeException cause) {
    if (pending.passThrough() instanceof Receipt) {
      return;
    }
    // Kafka's producer throws other exceptions from send, so Alpakka Kafka can't resume either.
    if (cause instanceof ApiException && resumes.test(cause)) {
      LOG.warn("Resuming after a record that can't be written: {}", cause.toString());
    } else {
      fatal.add(pending);
      parts.channel().fail(cause);
    }
  }

  @Override
  public void done(PendingEnvelope<K, V, P> pending) {
    super.done(pending);
    if (pending.passThrough() instanceof Receipt<?, ?, ?> receipt) {
      receipt.complete(pending);
    } else if (pending.failure() == null) {
      release(pending, Outcome.EMIT);
    } else {
      release(pending, fatal.contains(pending) ? Outcome.FAIL : Outcome.SKIP);
    }
  }

  @Override
  void advance() {
    if (isFlushed() && (hasTakenAll() || !fatal.isEmpty())) {
      end();
    }
  }

  @Override
  public void failed(Throwable cause) {
    end(cause);
  }
}
