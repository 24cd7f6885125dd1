package milena.broker.transaction;

import milena.broker.logging.DecisionLog;
import milena.common.Amounts;
import milena.common.ProducerIdAndEpoch;
import milena.transaction.message.TransactionMetadata;
import milena.transaction.message.TransactionRequest;
import milena.transaction.message.TransactionRequest.AbortTimedOut;
import milena.transaction.message.TransactionRequest.AfterMarkers;
import milena.transaction.message.TransactionRequest.Expire;
import milena.transaction.message.TransactionRequest.Init;
import milena.transaction.message.TransactionRequest.WithProducerId;
import milena.transaction.message.TransactionResponse;
import milena.transaction.message.TransactionResponse.Rejected;
import milena.transaction.message.TransactionState;
import org.apache.kafka.common.protocol.Errors;

/** Logs the transactions, producers and transactional ids that a coordinator ends on its own. */
final class TransactionLines {
  private TransactionLines() {}

  /**
   * Logs a committed change.
   *
   * @param before null if the id was unknown
   */
  static void logStored(String id, TransactionRequest request, TransactionMetadata before) {
    if (request instanceof WithProducerId with) {
      logStored(id, with.request(), before);
    } else if (request instanceof AfterMarkers after) {
      logStored(id, after.request(), before);
    } else if (request instanceof AbortTimedOut) {
      logAborted(id, before, "it was open for transaction.timeout.ms=" + before.timeoutMs());
    } else if (request instanceof Expire expire) {
      DecisionLog.EXPIRED_TRANSACTIONAL_IDS.log(
          "Expired the transactional id {} with producer id {}: it was unused for transactional.id.expiration.ms={}.",
          id,
          before.producer().producerId(),
          expire.expirationMs());
    } else if (request instanceof Init init && before != null) {
      boolean takesOver = init.producer().equals(ProducerIdAndEpoch.NONE);
      if (before.state() == TransactionState.ONGOING) {
        logAborted(
            id,
            before,
            takesOver
                ? "a new producer with this transactional.id has fenced it"
                : "its producer has requested a new epoch");
      } else if (takesOver) {
        DecisionLog.FENCED_PRODUCERS.log(
            "Fenced producer id {}, epoch {} of {}: a new producer uses this transactional.id.",
            before.producer().producerId(),
            before.producer().producerEpoch(),
            id);
      }
    }
  }

  private static void logAborted(String id, TransactionMetadata open, String why) {
    DecisionLog.ABORTED_TRANSACTIONS.log(
        "Aborting the transaction of {} (producer id {}, epoch {}) in {}: {}.",
        id,
        open.producer().producerId(),
        open.producer().producerEpoch(),
        Amounts.firstOf(open.partitions()),
        why);
  }

  static void logIfFenced(String id, TransactionMetadata state, TransactionResponse response) {
    if (response instanceof Rejected rejected && rejected.error() == Errors.PRODUCER_FENCED) {
      DecisionLog.FENCED_PRODUCERS.log(
          "Rejected a producer of {} with PRODUCER_FENCED: the current one has producer id {}, epoch {}.",
          id,
          state.producer().producerId(),
          state.producer().producerEpoch());
    }
  }
}
