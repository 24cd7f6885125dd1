package milena.mirror.runtime.source;

import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import milena.common.Amounts;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.protocol.Errors;

/** Waits for responses on the mirror's blocking threads. */
public final class MirrorResponses {
  /** The longest wait for the source, the controller or another broker. */
  public static final int TIMEOUT_MS = 20_000;

  private MirrorResponses() {}

  public static <T> T await(CompletionStage<T> result) {
    return await(result, TIMEOUT_MS);
  }

  /** Blocks for a result, and throws each failure as one of Kafka's exceptions. */
  public static <T> T await(CompletionStage<T> result, long timeoutMs) {
    try {
      return result.toCompletableFuture().get(timeoutMs, TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof KafkaException known
          ? known
          : new KafkaException(SourceClient.reason(e));
    } catch (TimeoutException e) {
      throw Errors.REQUEST_TIMED_OUT.exception("no response within " + Amounts.time(timeoutMs));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw Errors.BROKER_NOT_AVAILABLE.exception("The broker is shutting down.");
    }
  }
}
