package milena.kafka.api.admin.config;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import milena.common.config.LogConfig;
import milena.kafka.api.RequestSender;
import milena.metadata.ConfigChange;
import milena.metadata.ImageSource;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;

/**
 * Delays the response to a change of the encryption key until all brokers have applied the change.
 * Records that a client produces after the response are therefore neither stored in plaintext by
 * mistake, nor encrypted with a former key, which the operator may erase next.
 */
final class KeyReadiness {
  private static final short DESCRIBE_VERSION = 4;
  private static final long TIMEOUT_MS = 5_000;
  private static final Executor AFTER_PAUSE =
      CompletableFuture.delayedExecutor(10, TimeUnit.MILLISECONDS, Runnable::run);

  private final ImageSource images;
  private final RequestSender brokers;

  /** The end of the last wait. Waits take turns, since a broker gets one request at a time. */
  private CompletableFuture<Void> last = completedFuture(null);

  KeyReadiness(ImageSource images, RequestSender brokers) {
    this.images = images;
    this.brokers = brokers;
  }

  /**
   * Completes normally when the brokers show the changes, can't be asked, or time is up: the
   * changes are committed either way.
   */
  synchronized CompletionStage<Void> await(List<ConfigChange> committed) {
    CompletableFuture<Void> over = new CompletableFuture<>();
    CompletableFuture<Void> before = last;
    for (ConfigChange change : committed) {
      for (ConfigChange.Op op : change.ops()) {
        if (op.name().equals(LogConfig.ENCRYPTION_KEY)) {
          last = last.thenCompose(turn -> askAll(change.resource(), op, over));
        }
      }
    }
    if (last == before) {
      return completedFuture(null);
    }
    last.thenAccept(over::complete);
    return over.completeOnTimeout(null, TIMEOUT_MS, TimeUnit.MILLISECONDS);
  }

  private CompletionStage<Void> askAll(
      ConfigResource resource, ConfigChange.Op op, CompletableFuture<Void> over) {
    return CompletableFuture.allOf(
        images.current().brokers().keySet().stream()
            .map(broker -> ask(broker, resource, op, over))
            .toArray(CompletableFuture<?>[]::new));
  }

  private CompletableFuture<Void> ask(
      int broker, ConfigResource resource, ConfigChange.Op op, CompletableFuture<Void> over) {
    if (over.isDone()) {
      return completedFuture(null);
    }
    DescribeConfigsResource wanted =
        new DescribeConfigsResource()
            .setResourceType(resource.type().id())
            .setResourceName(resource.name())
            .setConfigurationKeys(List.of(LogConfig.ENCRYPTION_KEY));
    return brokers
        .send(
            broker,
            new DescribeConfigsRequestData().setResources(List.of(wanted)),
            DESCRIBE_VERSION)
        .toCompletableFuture()
        .handle((answer, failure) -> failure == null && isBehind(answer, resource, op))
        .thenCompose(
            isBehind ->
                isBehind
                    ? CompletableFuture.runAsync(() -> {}, AFTER_PAUSE)
                        .thenCompose(paused -> ask(broker, resource, op, over))
                    : completedFuture(null));
  }

  /** Other errors say that the setting is another broker's, or that this one may not ask. */
  private static boolean isBehind(ApiMessage answer, ConfigResource resource, ConfigChange.Op op) {
    return ((DescribeConfigsResponseData) answer)
        .results().stream()
            .anyMatch(
                result ->
                    result.errorCode() == Errors.UNKNOWN_TOPIC_OR_PARTITION.code()
                        || result.errorCode() == Errors.NONE.code()
                            && result.configs().stream()
                                .findFirst()
                                .map(shown -> !reflects(shown, resource, op))
                                .orElse(op.kind() == ConfigChange.Kind.SET));
  }

  private static boolean reflects(
      DescribeConfigsResourceResult shown, ConfigResource resource, ConfigChange.Op op) {
    return op.kind() == ConfigChange.Kind.SET
        ? op.value().trim().equals(shown.value())
        : shown.configSource() != source(resource).id();
  }

  private static ConfigSource source(ConfigResource resource) {
    if (resource.type() == ConfigResource.Type.TOPIC) {
      return ConfigSource.TOPIC_CONFIG;
    }
    return resource.isDefault()
        ? ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG
        : ConfigSource.DYNAMIC_BROKER_CONFIG;
  }
}
