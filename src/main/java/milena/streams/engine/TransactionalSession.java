package milena.streams.engine;

import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.TimerScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import milena.client.Calls;
import milena.client.CoordinatorLink;
import milena.streams.ConsumerMessage.Committable;
import milena.streams.core.SinkConfig;
import milena.streams.core.TransactionalProducer;
import milena.streams.core.TransactionalProducer.AddOffsets;
import milena.streams.core.TransactionalProducer.Ask;
import milena.streams.core.TransactionalProducer.Failed;
import milena.streams.core.TransactionalProducer.Flush;
import milena.streams.core.TransactionalProducer.ForgetCoordinator;
import milena.streams.core.TransactionalProducer.Ready;
import milena.streams.core.TransactionalProducer.Step;
import milena.streams.core.TransactionalProducer.Wait;
import milena.streams.engine.PendingEnvelope.Outcome;
import milena.streams.engine.ProducerSession.Parts;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import picocli.CommandLine.Command;

/**
 * Writes a sink's records and commits their offsets in transactions. An envelope is released when
 * its transaction is committed. During a commit, further envelopes wait in the channel.
 */
final class TransactionalSession<K, V, C extends Committable> extends ProducerSession<K, V, C>
    implements TransactionSources.Owner {
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);

  private final String transactionalId;
  private final Duration commitInterval;
  private final int envelopesMax;
  private final long bytesMax;
  private final BooleanSupplier isShutDown;
  private final TransactionalProducer producer;
  private final CoordinatorLink coordinator;
  private final TransactionSources sources = new TransactionSources(this);
  private final Runnable commit = this::commit;
  private final List<PendingEnvelope<K, V, C>> open = new ArrayList<>();
  private long openBytes;

  /** The latest request to the coordinator. */
  private CompletionStage<ApiMessage> sent = CompletableFuture.completedFuture(null);

  /**
   * @param isShutDown whether the materializer is shut down, which a blocked stage reports late
   */
  TransactionalSession(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      Parts<K, V, C> parts,
      String transactionalId,
      Duration commitInterval,
      int envelopesMax,
      BooleanSupplier isShutDown) {
    super(context, timers, parts, transactionalId);
    SinkConfig config = parts.config();
    this.transactionalId = transactionalId;
    this.commitInterval = commitInterval;
    this.envelopesMax = envelopesMax;
    this.isShutDown = isShutDown;
    this.bytesMax = config.getLong("buffer.memory");
    this.producer =
        new TransactionalProducer(
            new TransactionalProducer.Identity(
                transactionalId,
                config.getInt("transaction.timeout.ms"),
                config.getLong("retry.backoff.ms"),
                Math.min(config.getLong("max.block.ms"), Integer.MAX_VALUE)));
    this.coordinator =
        new CoordinatorLink(parts.link(), CoordinatorType.TRANSACTION, transactionalId);
  }

  private static long nowMs() {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
  }

  @Override
  void start() {
    carryOut(producer.start(nowMs()));
  }

  private void carryOut(List<Step> steps) {
    for (Step step : steps) {
      if (step instanceof Ask ask) {
        sent = coordinator.ask(ask.request(), ask.version(), REQUEST_TIMEOUT);
        onComplete(
            sent,
            (response, failure) ->
                carryOut(
                    failure == null
                        ? producer.responded(response, nowMs())
                        : producer.pending(Calls.cause(failure), nowMs())));
      } else if (step instanceof Wait wait) {
        later(Duration.ofMillis(wait.millis()), () -> carryOut(producer.waited()));
      } else if (step instanceof ForgetCoordinator) {
        coordinator.forget();
      } else if (step instanceof Flush) {
        flushedIfIdle();
      } else if (step instanceof AddOffsets) {
        addOffsets();
      } else if (step instanceof Ready) {
        onReady();
      } else if (step instanceof Failed failed) {
        end(failed.cause());
      }
    }
  }

  private void addOffsets() {
    onComplete(
        sources.addOffsets(
            new OpenTransaction(transactionalId, producer.producer()),
            parts.config().getLong("max.block.ms")),
        (added, failure) -> {
          if (failure != null) {
            failed(Calls.cause(failure));
          } else if (isShutDown.getAsBoolean()) {
            // A successor without a group membership may have fetched the old offsets already.
            failed(new IllegalStateException("The stream's materializer is shut down"));
          } else {
            carryOut(producer.offsetsAdded(nowMs()));
          }
        });
  }

  private void onReady() {
    open.forEach(pending -> release(pending, Outcome.EMIT));
    open.clear();
    openBytes = 0;
    sources.ended();
    writer.begin(producer.producer());
  }

  @Override
  boolean takesRecords() {
    return producer.takesRecords();
  }

  @Override
  boolean take(PendingEnvelope<K, V, C> pending) {
    try {
      if (!takesRecords()) {
        sources.requestLeases(pending.passThrough());
        return false;
      }
      switch (sources.admit(pending.passThrough())) {
        case TAKE -> add(pending);
        case SKIP -> skip(pending);
        case WAIT -> {
          return false;
        }
      }
      return true;
    } catch (RuntimeException e) {
      failed(e);
      return false;
    }
  }

  private void add(PendingEnvelope<K, V, C> pending) {
    if (!producer.isOpen()) {
      if (pending.recordCount() == 0 && !sources.haveOffsets()) {
        release(pending, Outcome.EMIT);
        return;
      }
      producer.begin();
      later(commitInterval, commit);
    }
    open.add(pending);
    openBytes += pending.sizeBytes();
    write(pending);
    if (open.size() >= envelopesMax || openBytes >= bytesMax) {
      commit();
    }
  }

  @Override
  public void commit() {
    carryOut(producer.commit());
  }

  private void flushedIfIdle() {
    if (isFlushed()) {
      carryOut(producer.flushed());
    }
  }

  @Override
  void advance() {
    flushedIfIdle();
    if (hasTakenAll()) {
      if (open.isEmpty()) {
        end();
      } else {
        commit();
      }
    }
  }

  @Override
  public void failed(Throwable cause) {
    carryOut(producer.fail(cause, nowMs()));
  }

  /** Supervision can't skip a record: its offset would be committed without its result. */
  @Override
  void onRecordFailed(PendingEnvelope<K, V, C> pending, RuntimeException cause) {
    failed(cause);
  }

  /** Aborts the transaction that an abrupt end leaves open. */
  @Override
  CompletionStage<?> lastRequest() {
    sources.close();
    for (Step step : producer.fail(new IllegalStateException("The stream has ended"), nowMs())) {
      if (step instanceof Ask ask) {
        return coordinator.ask(ask.request(), ask.version(), REQUEST_TIMEOUT);
      }
    }
    return sent;
  }
}
