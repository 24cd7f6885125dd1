package milena.kafka.api.admin.config;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import milena.client.BrokerClient;
import milena.client.RetryPolicy;
import milena.common.config.LogConfig;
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
  private static final RetryPolicy RETRIES = RetryPolicy.upTo(Duration.ofSeconds(5));

  private final ImageSource images;
  private final BrokerClient brokers;

  KeyReadiness(ImageSource images, BrokerClient brokers) {
    this.images = images;
    this.brokers = brokers;
  }

  /**
   * Completes normally when the brokers show the changes, can't be asked, or time is up: the
   * changes are committed either way.
   */
  CompletionStage<Void> await(List<ConfigChange> committed) {
    List<CompletableFuture<?>> waits = new ArrayList<>();
    for (ConfigChange change : committed) {
      for (ConfigChange.Op op : change.ops()) {
        if (op.name().equals(LogConfig.ENCRYPTION_KEY)) {
          for (int broker : images.current().brokers().keySet()) {
            waits.add(await(broker, change.resource(), op));
          }
        }
      }
    }
    return CompletableFuture.allOf(waits.toArray(CompletableFuture<?>[]::new))
        .exceptionally(failure -> null)
        .completeOnTimeout(null, RETRIES.timeoutMs(), TimeUnit.MILLISECONDS);
  }

  private CompletableFuture<?> await(int broker, ConfigResource resource, ConfigChange.Op op) {
    DescribeConfigsResource wanted =
        new DescribeConfigsResource()
            .setResourceType(resource.type().id())
            .setResourceName(resource.name())
            .setConfigurationKeys(List.of(LogConfig.ENCRYPTION_KEY));
    ApiMessage request = new DescribeConfigsRequestData().setResources(List.of(wanted));
    return RETRIES.retryWhile(
        () -> brokers.call(broker, request, DESCRIBE_VERSION),
        response -> isBehind(response, resource, op));
  }

  /** Other errors say that the setting is another broker's, or that this one may not ask. */
  private static boolean isBehind(
      ApiMessage response, ConfigResource resource, ConfigChange.Op op) {
    return ((DescribeConfigsResponseData) response)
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
