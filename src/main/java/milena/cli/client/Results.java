package milena.cli.client;

import java.util.Map;
import java.util.concurrent.CompletionException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.errors.AuthorizationException;

/** Waits for the results of Kafka's admin client. */
public final class Results {

  private Results() {}

  /**
   * Waits no longer than the client's timeout.
   *
   * @throws KafkaException the cluster's error or the client's, so that callers can catch its type
   * @throws CompletionException around any other failure
   */
  public static <T> T await(KafkaFuture<T> result) {
    try {
      return result.toCompletionStage().toCompletableFuture().join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof KafkaException known ? known : e;
    }
  }

  /** Returns an empty map if the user may not ask. */
  public static <K, V> Map<K, V> ifAllowed(KafkaFuture<Map<K, V>> response) {
    try {
      return await(response);
    } catch (AuthorizationException e) {
      return Map.of();
    }
  }
}
