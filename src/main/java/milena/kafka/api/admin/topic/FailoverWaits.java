package milena.kafka.api.admin.topic;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import milena.kafka.api.ImageWaits;
import milena.metadata.BrokerImage;
import milena.metadata.ClusterImage;
import org.apache.kafka.common.message.MetadataResponseData;

/**
 * Delays a Metadata response that names a crashed leader until the controller has replaced that
 * leader. A client doubles its backoff after each unchanged response, so it would otherwise learn
 * of the new leader long after the election. Thread-safe.
 */
final class FailoverWaits {
  /** All requests share one wait per crash, so a cluster without a controller stays responsive. */
  private static final long WAIT_MAX_MS = 1_000;

  private final ImageWaits images;
  private final IntPredicate refusesConnections;
  private final Executor responding;
  private final Map<Integer, Failover> byBroker = new ConcurrentHashMap<>();

  private record Failover(long brokerEpoch, CompletableFuture<?> done) {}

  /**
   * @param responding builds the delayed responses, which must not hold up the next image
   */
  FailoverWaits(ImageWaits images, IntPredicate refusesConnections, Executor responding) {
    this.images = images;
    this.refusesConnections = refusesConnections;
    this.responding = responding;
  }

  /** Builds the response, and builds it again after the failover if it names a crashed leader. */
  CompletionStage<MetadataResponseData> respond(Supplier<MetadataResponseData> build) {
    MetadataResponseData response = build.get();
    for (BrokerImage broker : images.current().brokers().values()) {
      if (refusesConnections.test(broker.id()) && namesLeader(response, broker.id())) {
        CompletableFuture<?> done = failoverOf(broker).done();
        if (!done.isDone()) {
          return done.thenApplyAsync(image -> build.get(), responding);
        }
      }
    }
    return CompletableFuture.completedFuture(response);
  }

  private static boolean namesLeader(MetadataResponseData response, int brokerId) {
    return response.topics().stream()
        .flatMap(topic -> topic.partitions().stream())
        .anyMatch(partition -> partition.leaderId() == brokerId);
  }

  private Failover failoverOf(BrokerImage crashed) {
    return byBroker.compute(
        crashed.id(),
        (id, known) ->
            known != null && known.brokerEpoch() == crashed.epoch()
                ? known
                : new Failover(
                    crashed.epoch(), images.until(image -> isFenced(image, crashed), WAIT_MAX_MS)));
  }

  private static boolean isFenced(ClusterImage image, BrokerImage crashed) {
    return !image.hasBroker(crashed.id(), crashed.epoch())
        || image.brokers().get(crashed.id()).fenced();
  }
}
