package milena.simulation;

import java.util.function.Consumer;
import java.util.function.LongConsumer;
import milena.log.producer.AppendOutcome;
import milena.log.producer.AppendOutcome.Appended;
import milena.log.producer.AppendOutcome.Duplicate;
import milena.log.producer.AppendOutcome.Refused;
import milena.replication.DeferredUntil;
import org.apache.kafka.common.protocol.Errors;

/** A leader's appends that are not answered yet. */
final class SimulatedAppends {
  private record Append(long firstOffset, long lastOffset, Consumer<Errors> reply) {}

  private final LongConsumer acknowledged;
  private final DeferredUntil<Append> waiting = new DeferredUntil<>();

  /**
   * @param acknowledged told of each record that is acknowledged with acks=all
   */
  SimulatedAppends(LongConsumer acknowledged) {
    this.acknowledged = acknowledged;
  }

  /** Answers now, or when the records are committed if {@code all} replicas are asked for. */
  void add(AppendOutcome outcome, boolean all, Consumer<Errors> reply) {
    if (outcome instanceof Refused refused) {
      reply.accept(refused.error());
    } else if (!all) {
      reply.accept(Errors.NONE);
    } else if (outcome instanceof Duplicate before) {
      add(new Append(before.baseOffset(), before.lastOffset(), reply));
    } else if (outcome instanceof Appended appended) {
      add(new Append(appended.baseOffset(), appended.lastOffset(), reply));
    }
  }

  private void add(Append append) {
    waiting.add(append.lastOffset() + 1, Long.MAX_VALUE, append);
  }

  void committedTo(long highWatermark) {
    waiting.reached(highWatermark, this::acknowledge);
  }

  void acknowledgeEarly() {
    waiting.abandon(this::acknowledge);
  }

  private void acknowledge(Append append) {
    for (long offset = append.firstOffset(); offset <= append.lastOffset(); offset++) {
      acknowledged.accept(offset);
    }
    append.reply().accept(Errors.NONE);
  }

  /** The leadership is over. */
  void resign() {
    waiting.abandon(append -> append.reply().accept(Errors.NOT_LEADER_OR_FOLLOWER));
  }

  /** The process is dead, and nobody is answered. */
  void crash() {
    waiting.abandon(append -> {});
  }
}
