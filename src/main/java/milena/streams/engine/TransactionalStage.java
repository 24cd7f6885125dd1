package milena.streams.engine;

import akka.stream.Attributes;
import akka.stream.stage.GraphStageLogic;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import milena.client.Calls;
import milena.client.CoordinatorLink;
import milena.streams.ConsumerMessage.Committable;
import milena.streams.ProducerMessage.Envelope;
import milena.streams.ProducerSettings;
import milena.streams.core.TransactionalProducer;
import milena.streams.core.TransactionalProducer.AddOffsets;
import milena.streams.core.TransactionalProducer.Ask;
import milena.streams.core.TransactionalProducer.Failed;
import milena.streams.core.TransactionalProducer.Flush;
import milena.streams.core.TransactionalProducer.ForgetCoordinator;
import milena.streams.core.TransactionalProducer.Ready;
import milena.streams.core.TransactionalProducer.Step;
import milena.streams.core.TransactionalProducer.Wait;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;

/**
 * Writes records and commits the offsets that they pass through, in transactions. It emits the
 * results of a transaction when it is committed.
 *
 * <p>A transaction is committed when its interval has elapsed, when it has {@code parallelism}
 * elements or {@code buffer.memory} bytes, when a source's group rebalances, and at the stream's
 * end. During a commit, the stage backpressures. A failure aborts the transaction before the stage
 * fails.
 */
public final class TransactionalStage<K, V, C extends Committable> extends WritingStage<K, V, C> {
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);
  private final String transactionalId;

  /**
   * @throws ConfigException when the settings don't allow transactions
   */
  public TransactionalStage(ProducerSettings<K, V> settings, String transactionalId) {
    super(settings);
    if (!settings.isIdempotent()) {
      throw new ConfigException(
          "Transactions need acks=all, retries > 0 and enable.idempotence=true");
    }
    if (transactionalId.isEmpty()) {
      throw new ConfigException("A transactional id must not be empty");
    }

    this.transactionalId = transactionalId;
  }

  @Override
  public GraphStageLogic createLogic(Attributes inherited) {
    return new Logic();
  }

  private final class Logic extends WriterLogic implements TransactionSources.Stage {
    private final TransactionalProducer producer =
        new TransactionalProducer(
            new TransactionalProducer.Identity(
                transactionalId,
                config.getInt("transaction.timeout.ms"),
                config.getLong("retry.backoff.ms"),
                Math.min(config.getLong("max.block.ms"), Integer.MAX_VALUE)));
    private final CoordinatorLink coordinator =
        new CoordinatorLink(link, CoordinatorType.TRANSACTION, transactionalId);
    private final TransactionSources sources = new TransactionSources(this);
    private final Runnable commit = () -> carryOut(producer.commit());

    /** The next element, which has to wait for a lease or for the next transaction. */
    private Envelope<K, V, C> next;

    private final Queue<PendingEnvelope<K, V, C>> open = new ArrayDeque<>();
    private final Queue<PendingEnvelope<K, V, C>> committed = new ArrayDeque<>();
    private long bytesBefore;

    Logic() {
      super(transactionalId);
    }

    private static long nowMs() {
      return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    @Override
    public void preStart() {
      // An abort must be possible when both ports are closed.
      setKeepGoing(true);
      writer.renewTopics();
      carryOut(producer.start(nowMs()));
    }

    @Override
    public void postStop() {
      sources.close();
      CompletionStage<?> abort = CompletableFuture.completedFuture(null);
      // After an abrupt end nobody waits for the response.
      for (Step step : producer.fail(new IllegalStateException("The stream has ended"), nowMs())) {
        if (step instanceof Ask ask) {
          abort = coordinator.ask(ask.request(), ask.version(), REQUEST_TIMEOUT);
        }
      }
      release(abort);
    }

    private void carryOut(List<Step> steps) {
      for (Step step : steps) {
        if (step instanceof Ask ask) {
          onComplete(
              coordinator.ask(ask.request(), ask.version(), REQUEST_TIMEOUT),
              (answer, failure) ->
                  carryOut(
                      failure == null
                          ? producer.answered(answer, nowMs())
                          : producer.unanswered(Calls.cause(failure), nowMs())));
        } else if (step instanceof Wait wait) {
          later(Duration.ofMillis(wait.millis()), () -> carryOut(producer.waited()));
        } else if (step instanceof ForgetCoordinator) {
          coordinator.forget();
        } else if (step instanceof Flush) {
          writer.flush();
          progressed();
        } else if (step instanceof AddOffsets) {
          addOffsets();
        } else if (step instanceof Ready) {
          onReady();
        } else if (step instanceof Failed failed) {
          failStage(failed.cause());
        }
      }
    }

    private void addOffsets() {
      onComplete(
          sources.addOffsets(
              new OpenTransaction(transactionalId, producer.producer()),
              config.getLong("max.block.ms")),
          (added, failure) ->
              carryOut(
                  failure == null
                      ? producer.offsetsAdded(nowMs())
                      : producer.fail(Calls.cause(failure), nowMs())));
    }

    private void onReady() {
      committed.addAll(open);
      open.clear();
      sources.ended();
      writer.begin(producer.producer());
      bytesBefore = writer.writtenBytes();
      takeNext();
    }

    @Override
    public boolean mayTakeMore() {
      return !isClosed(in)
          && next == null
          && producer.takesRecords()
          && !writer.isBlocked()
          && !isFull()
          && committed.size() < parallelism;
    }

    private boolean isFull() {
      return open.size() >= parallelism || writer.writtenBytes() - bytesBefore >= bufferBytes;
    }

    @Override
    public void onPush() {
      next = grab(in);
      takeNext();
    }

    @Override
    public void granted() {
      takeNext();
    }

    @Override
    public void recalled() {
      commit.run();
    }

    /** Takes the next element into the transaction if possible, and requests another one. */
    private void takeNext() {
      if (next != null && producer.takesRecords()) {
        try {
          switch (sources.admit(next.passThrough())) {
            case TAKE -> take(new PendingEnvelope<>(next, plugins, this));
            case SKIP -> next = null;
            case WAIT -> {}
          }
        } catch (RuntimeException e) {
          failed(e);
          return;
        }
      }
      if (isFull() || isClosed(in) && next == null) {
        commit.run();
      }
      emit();
      takeMore();
    }

    private void take(PendingEnvelope<K, V, C> pending) {
      next = null;
      if (!producer.isOpen()) {
        if (!pending.hasNext() && !sources.haveOffsets()) {
          committed.add(pending);
          return;
        }
        producer.begin();
        later(settings.eosCommitInterval(), commit);
      }
      open.add(pending);
      writer.write(pending);
    }

    @Override
    public void progressed() {
      if (writer.isIdle()) {
        carryOut(producer.flushed());
      }
      takeNext();
    }

    @Override
    public void failed(Throwable cause) {
      carryOut(producer.fail(cause, nowMs()));
    }

    /** Supervision can't skip a record: its offset would be committed without its result. */
    @Override
    public void recordFailed(PendingEnvelope<K, V, C> pending, RuntimeException cause) {
      failed(cause);
    }

    private void emit() {
      if (isAvailable(out) && !committed.isEmpty()) {
        push(out, committed.poll().result());
      }
      if (isClosed(in) && next == null && open.isEmpty() && committed.isEmpty()) {
        completeStage();
      }
    }

    @Override
    public void onPull() {
      takeNext();
    }

    @Override
    public void onUpstreamFinish() {
      takeNext();
    }

    @Override
    public void onUpstreamFailure(Throwable cause) {
      failed(cause);
    }

    /** Aborts the open transaction, since its results can't be delivered. */
    @Override
    public void onDownstreamFinish(Throwable cause) {
      failed(cause);
    }
  }
}
