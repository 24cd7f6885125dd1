package milena.streams.link;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.BrokerNotAvailableException;
import org.apache.kafka.common.errors.DisconnectException;

/**
 * Delegates to the current link, which changes when the actor system is restarted. Between two
 * links, calls fail with an error that streams retry. After the last, they fail permanently.
 *
 * @param hasEnded whether there will never be a link again
 */
public record CurrentLink(Supplier<Optional<BrokerLink>> present, BooleanSupplier hasEnded)
    implements DelegatingLink {

  @Override
  public <T> CompletionStage<T> delegate(Function<BrokerLink, CompletionStage<T>> ask) {
    if (hasEnded.getAsBoolean()) {
      return CompletableFuture.failedFuture(
          new BrokerNotAvailableException("The node that this stream uses has ended"));
    }
    return present
        .get()
        .map(ask)
        .orElseGet(
            () ->
                CompletableFuture.failedFuture(
                    new DisconnectException("The link to the brokers is down at the moment")));
  }

  /** The present link is opened for each request, so it must hold nothing that needs closing. */
  @Override
  public BrokerLink open(Map<String, String> properties) {
    return new CurrentLink(() -> present.get().map(link -> link.open(properties)), hasEnded);
  }
}
