package milena.kafka.mirror.offsets;

import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import milena.kafka.mirror.SourceClient;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.protocol.Errors;

/** Awaits responses and keeps the first failure, so that one broker or group stops no other. */
final class CopyFailures {
  private static final int TIMEOUT_SECONDS = 30;

  private String first;

  /** Waits for a response without which the work cannot continue. */
  static <R> R require(CompletionStage<R> response) {
    try {
      return response.toCompletableFuture().get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      throw new InterruptException(e);
    } catch (TimeoutException e) {
      throw new KafkaException("a broker did not respond within " + TIMEOUT_SECONDS + " s", e);
    } catch (ExecutionException e) {
      throw new KafkaException(SourceClient.reason(e), e);
    }
  }

  <R> Optional<R> await(CompletionStage<R> response) {
    try {
      return Optional.of(require(response));
    } catch (InterruptException e) {
      throw e;
    } catch (KafkaException e) {
      add(e.getMessage());
      return Optional.empty();
    }
  }

  /** Returns whether the code means success, and records the failure otherwise. */
  boolean check(short errorCode, String action) {
    if (errorCode != Errors.NONE.code()) {
      add(action + " failed with " + Errors.forCode(errorCode));
    }
    return errorCode == Errors.NONE.code();
  }

  void add(String reason) {
    if (first == null) {
      first = reason;
    }
  }

  void throwFirst() {
    if (first != null) {
      throw new KafkaException(first);
    }
  }
}
