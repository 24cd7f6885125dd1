package milena.simulation.transaction;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import milena.common.ProducerIdAndEpoch;
import milena.record.ControlRecord;
import milena.simulation.Violation;
import milena.transaction.TransactionDecision;
import milena.transaction.TransactionDecisions;
import milena.transaction.TransactionRecords;
import milena.transaction.message.TransactionMetadata;
import milena.transaction.message.TransactionRequest;
import milena.transaction.message.TransactionRequest.AbortTimedOut;
import milena.transaction.message.TransactionRequest.MarkersWritten;
import milena.transaction.message.TransactionRequest.WithProducerId;
import milena.transaction.message.TransactionResponse;
import milena.transaction.message.TransactionResponse.NeedsProducerId;
import milena.transaction.message.TransactionResponse.Rejected;
import milena.transaction.message.TransactionState;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;

/** The transaction coordinator: the real decisions, in a shell that stores and sends markers. */
final class SimulatedCoordinator {
  private static final int RETRY_MS = 5;

  private record Requested(TransactionRequest request, Consumer<TransactionResponse> reply) {}

  private final TransactionWorld world;

  /** The partition of {@code __transaction_state}: it outlives each coordinator. */
  private final Map<String, ByteBuffer> stored = new TreeMap<>();

  private int epoch;
  private Map<String, TransactionMetadata> states = new TreeMap<>();

  /** States that are being stored. */
  private final Map<String, TransactionMetadata> next = new TreeMap<>();

  /** Requests to their ids. */
  private final Map<String, Queue<Requested>> busy = new HashMap<>();

  private long producerIds;

  SimulatedCoordinator(TransactionWorld world) {
    this.world = world;
    world.happenings.every(
        50,
        () -> Set.copyOf(states.keySet()).forEach(id -> ask(id, new AbortTimedOut(), done -> {})));
  }

  /** Has the id begin with one of the last epochs. */
  void useUpEpochs(String id) {
    TransactionMetadata state =
        new TransactionMetadata(
            new ProducerIdAndEpoch(++producerIds, (short) (32_766 - world.random().nextInt(9))),
            ProducerIdAndEpoch.NONE,
            -1,
            SimulatedProgram.TIMEOUT_MS,
            TransactionState.EMPTY,
            Set.of(),
            -1,
            0,
            (short) 0);
    stored.put(id, TransactionRecords.value(state));
    states.put(id, state);
  }

  void ask(String id, TransactionRequest request, Consumer<TransactionResponse> reply) {
    Queue<Requested> waiting = busy.get(id);
    if (waiting != null) {
      waiting.add(new Requested(request, reply));
      return;
    }
    TransactionDecision decision =
        TransactionDecisions.decide(states.get(id), request, world.happenings.nowMs());
    world.trace("%s: %s -> %s", id, request, decision);
    if (decision.response() instanceof NeedsProducerId) {
      ask(id, new WithProducerId(request, ++producerIds), reply);
    } else if (decision.store()) {
      store(id, decision, reply);
    } else {
      states.put(id, decision.state());
      reply.accept(decision.response());
    }
  }

  private void store(String id, TransactionDecision decision, Consumer<TransactionResponse> reply) {
    next.put(id, decision.state());
    busy.put(id, new ArrayDeque<>());
    if (world.bug == Bug.ANSWER_BEFORE_STORING) {
      reply.accept(decision.response());
    }
    int of = epoch;
    boolean fails = world.isFaulty() && world.random().nextInt(30) == 0;
    world.happenings.in(
        1 + world.random().nextInt(5),
        () -> {
          if (of != epoch) {
            return;
          }
          if (fails) {
            reply.accept(new Rejected(Errors.COORDINATOR_NOT_AVAILABLE));
          } else {
            stored.put(id, TransactionRecords.value(decision.state()));
            states.put(id, decision.state());
            reply.accept(decision.response());
            sendMarkers(id);
          }
          next.remove(id);
          busy.remove(id).forEach(requested -> ask(id, requested.request(), requested.reply()));
        });
  }

  /** The coordinator dies. The next one has what was stored, and perhaps what was about to be. */
  void fail() {
    epoch++;
    world.trace("the coordinator dies");
    next.values().removeIf(state -> world.random().nextBoolean());
    next.forEach((id, state) -> stored.put(id, TransactionRecords.value(state)));
    next.clear();
    busy.clear();
    states = new TreeMap<>();
    stored.forEach(
        (id, value) ->
            states.put(
                id,
                TransactionRecords.read(TransactionRecords.key(id), value)
                    .orElseThrow()
                    .metadata()));
    stored.keySet().forEach(this::sendMarkers);
  }

  private void sendMarkers(String id) {
    TransactionMetadata prepared = states.get(id);
    if (prepared.state().isPrepared()) {
      prepared.partitions().forEach(partition -> sendMarker(id, prepared, partition, epoch));
    }
  }

  private void sendMarker(
      String id, TransactionMetadata prepared, TopicPartition partition, int of) {
    if (of != epoch) {
      return;
    }
    if (world.bug == Bug.LOSE_A_MARKER && world.random().nextInt(20) == 0) {
      tellWritten(id, prepared, partition, of);
      return;
    }
    ControlRecord marker =
        new ControlRecord(
            prepared.state() == TransactionState.PREPARE_COMMIT,
            world.bug == Bug.NO_COORDINATOR_EPOCH ? 0 : of);
    ByteBuffer batch =
        marker.toBatch(prepared.producer().producerId(), prepared.producer().producerEpoch(), 0);
    boolean[] repeated = new boolean[1];
    world.<Errors>call(
        true,
        response -> {
          // Old clients keep their epoch: a late marker would end their next transaction.
          if (prepared.transactionVersion() >= 2 || !repeated[0]) {
            world
                .partition(partition.topic())
                .appendMarker(batch, prepared.transactionVersion(), response);
          }
        },
        error -> {
          if (error == Errors.NONE) {
            tellWritten(id, prepared, partition, of);
          } else if (error != Errors.INVALID_PRODUCER_EPOCH
              && error != Errors.TRANSACTION_COORDINATOR_FENCED
              && of == epoch) {
            repeated[0] = true;
            world.happenings.in(RETRY_MS, () -> sendMarker(id, prepared, partition, of));
          }
        });
  }

  private void tellWritten(
      String id, TransactionMetadata prepared, TopicPartition partition, int of) {
    if (of == epoch) {
      ask(
          id,
          new MarkersWritten(prepared.updatedMs(), Set.of(partition)),
          response -> {
            if (response instanceof Rejected) {
              world.happenings.in(RETRY_MS, () -> tellWritten(id, prepared, partition, of));
            }
          });
    }
  }

  void checkSettled() {
    states.forEach(
        (id, state) -> {
          if (state.state().isPrepared() || state.state() == TransactionState.ONGOING) {
            throw new Violation("TransactionsEnd", id + " has " + state);
          }
        });
  }
}
