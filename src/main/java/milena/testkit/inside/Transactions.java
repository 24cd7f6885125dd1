package milena.testkit.inside;

import static milena.transaction.message.TransactionState.ONGOING;
import static org.apache.kafka.common.internals.Topic.TRANSACTION_STATE_TOPIC_NAME;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import milena.broker.coordinator.Coordinators;
import milena.metadata.TopicImage;
import milena.node.actors.BrokerParts;
import milena.node.actors.CoordinatorActors;
import milena.testkit.Contents.Outcome;
import milena.testkit.inside.Wait.NotYet;
import milena.transaction.message.TransactionMetadata;
import milena.transaction.message.TransactionRequest;
import milena.transaction.message.TransactionResponse;
import milena.transaction.message.TransactionView;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.protocol.Errors;

/**
 * Watches and aborts the transactions of a test's brokers. A coordinator forgets an outcome when
 * the producer starts its next transaction, so the latest outcomes are kept here. It is
 * thread-safe.
 */
final class Transactions {
  /** Outcomes kept for each id; a wait looks far more often than a producer ends so many. */
  private static final int OUTCOMES_MAX = 100;

  /** From this version on an abort raises the producer's epoch, as that of a timeout does. */
  private static final int END_VERSION = 5;

  private final LiveBrokers brokers;

  /** By id, and by {@link TransactionMetadata#updatedMs}, which grows with each state of an id. */
  private final Map<String, TreeMap<Long, Outcome>> outcomes = new HashMap<>();

  /** The time of each id's state at the last reset. */
  private final Map<String, Long> resetMs = new HashMap<>();

  Transactions(LiveBrokers brokers) {
    this.brokers = brokers;
  }

  void follow(BrokerParts broker) {
    broker.coordinators().transactions().follow(view -> note(view.id(), view.metadata()));
  }

  private synchronized void note(String id, TransactionMetadata metadata) {
    Outcome outcome =
        switch (metadata.state()) {
          case PREPARE_COMMIT, COMPLETE_COMMIT -> Outcome.COMMITTED;
          case PREPARE_ABORT, COMPLETE_ABORT -> Outcome.ABORTED;
          default -> null;
        };
    if (outcome != null && metadata.updatedMs() > resetMs.getOrDefault(id, -1L)) {
      TreeMap<Long, Outcome> latest = outcomes.computeIfAbsent(id, any -> new TreeMap<>());
      latest.put(metadata.updatedMs(), outcome);
      if (latest.size() > OUTCOMES_MAX) {
        latest.pollFirstEntry();
      }
    }
  }

  /** Waits for the end of the open transaction; without one, for that of the last or the first. */
  Outcome awaitOutcome(String id, Wait wait) {
    TransactionMetadata first = wait.get(() -> stateOf(id));
    Map.Entry<Long, Outcome> ended = wait.get(() -> outcome(id, first, stateOf(id)));
    awaitMarkers(id, ended.getKey(), wait);
    return ended.getValue();
  }

  private synchronized Map.Entry<Long, Outcome> outcome(
      String id, TransactionMetadata first, TransactionMetadata now) {
    TreeMap<Long, Outcome> latest = outcomes.getOrDefault(id, new TreeMap<>());
    Map.Entry<Long, Outcome> ended =
        first.state() == ONGOING ? null : latest.floorEntry(first.updatedMs());
    ended = ended == null ? latest.higherEntry(first.updatedMs()) : ended;
    if (ended == null) {
      throw new NotYet(
          now.state() == ONGOING
              ? "it is still open, in " + now.partitions()
              : "the producer has begun none");
    }
    return ended;
  }

  /** Waits until all partitions know the outcomes that are decided by now. */
  void awaitMarkers(Wait wait) {
    for (TransactionView each : wait.get(this::all)) {
      if (each.metadata().state().isPrepared()) {
        awaitMarkers(each.id(), each.metadata().updatedMs(), wait);
      }
    }
  }

  private void awaitMarkers(String id, long decidedMs, Wait wait) {
    wait.until(
        () -> {
          TransactionMetadata now = stateOf(id);
          if (now.state().isPrepared() && now.updatedMs() <= decidedMs) {
            throw new NotYet(now.partitions() + " have no marker of " + id + " yet");
          }
        });
  }

  /** Aborts an open transaction as its timeout does. */
  void expire(String id, Wait wait) {
    List<String> ids = wait.get(this::ids);
    if (!ids.contains(id)) {
      throw new IllegalArgumentException("There is no transactional id " + id + ", only " + ids);
    }
    if (!abort(id, wait)) {
      throw new IllegalStateException("The producer " + id + " has no open transaction");
    }
  }

  /** Aborts all open transactions, and forgets all outcomes. */
  void reset(Wait wait) {
    for (TransactionView each : wait.get(this::all)) {
      abort(each.id(), wait);
      long lastMs = wait.get(() -> stateOf(each.id())).updatedMs();
      synchronized (this) {
        resetMs.put(each.id(), lastMs);
        outcomes.remove(each.id());
      }
    }
  }

  /** Returns when the last transaction has its markers; false if it wasn't open. */
  private boolean abort(String id, Wait wait) {
    TransactionMetadata open = wait.get(() -> stateOf(id));
    boolean isAborted = open.state() == ONGOING && wait.get(() -> end(id, open));
    awaitMarkers(id, wait.get(() -> stateOf(id)).updatedMs(), wait);
    return isAborted;
  }

  /** False if the producer was quicker. */
  private boolean end(String id, TransactionMetadata open) {
    EndTxnRequestData request =
        new EndTxnRequestData()
            .setTransactionalId(id)
            .setProducerId(open.producer().producerId())
            .setProducerEpoch(open.producer().producerEpoch())
            .setCommitted(false);
    int coordinator = brokers.coordinator(TRANSACTION_STATE_TOPIC_NAME, id);
    Errors error =
        Errors.forCode(
            brokers.call(coordinator, request, END_VERSION, EndTxnResponseData.class).errorCode());
    if (error.exception() instanceof RetriableException) {
      throw new NotYet("its coordinator returns " + error);
    }
    return error == Errors.NONE;
  }

  private TransactionMetadata stateOf(String id) {
    TopicImage topic = brokers.image().topic(TRANSACTION_STATE_TOPIC_NAME);
    if (topic != null) {
      BrokerParts coordinator =
          brokers.leader(topic, Coordinators.partitionFor(id, topic.partitions().size()));
      TransactionResponse response =
          LiveBrokers.join(
              coordinator.coordinators().transactions().ask(id, new TransactionRequest.Describe()));
      if (response instanceof TransactionResponse.Described described) {
        note(id, described.metadata());
        return described.metadata();
      } else if (response.error() != Errors.TRANSACTIONAL_ID_NOT_FOUND) {
        throw new NotYet("the coordinator of " + id + " returns " + response.error());
      }
    }
    throw new NotYet("there is no transactional id " + id + ", only " + ids());
  }

  private List<TransactionView> all() {
    return brokers.coordinated(TRANSACTION_STATE_TOPIC_NAME, CoordinatorActors::transactions);
  }

  private List<String> ids() {
    return all().stream().map(TransactionView::id).sorted().toList();
  }
}
