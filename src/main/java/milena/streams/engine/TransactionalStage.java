package milena.streams.engine;

import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.stream.Attributes;
import akka.stream.stage.GraphStageLogic;
import java.time.Duration;
import milena.streams.ConsumerMessage.Committable;
import milena.streams.ProducerSettings;
import milena.streams.engine.ProducerSession.Abort;
import milena.streams.engine.ProducerSession.Command;
import milena.streams.engine.ProducerSession.Parts;
import org.apache.kafka.common.config.ConfigException;

/**
 * Writes records and commits the offsets that they pass through, in transactions. It emits the
 * results of a transaction when it is committed.
 *
 * <p>A transaction is committed when its interval has elapsed, when it has {@code parallelism}
 * elements or {@code buffer.memory} bytes, when a source's group rebalances, and at the stream's
 * end. During a commit, the stage collects the next transaction's elements. A failure aborts the
 * transaction before the stage fails.
 */
public final class TransactionalStage<K, V, C extends Committable> extends WritingStage<K, V, C> {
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

  private final class Logic extends WriterLogic {
    private final Duration commitInterval = settings.eosCommitInterval();

    Logic() {
      super(2L * settings.parallelism(), transactionalId);
    }

    @Override
    Behavior<Command> createSession(
        ActorContext<Command> context, TimerScheduler<Command> timers, Parts<K, V, C> parts) {
      return new TransactionalSession<>(
          context,
          timers,
          parts,
          transactionalId,
          commitInterval,
          settings.parallelism(),
          materializer()::isShutdown);
    }

    @Override
    public void onUpstreamFailure(Throwable cause) {
      failAfter(new Abort(cause), cause);
    }

    /** Aborts the open transaction, since its results can't be delivered. */
    @Override
    public void onDownstreamFinish(Throwable cause) {
      failAfter(new Abort(cause), cause);
    }
  }
}
