package milena.mirror.runtime;

import static milena.mirror.runtime.source.MirrorResponses.TIMEOUT_MS;
import static milena.mirror.runtime.source.MirrorResponses.await;

import akka.actor.typed.ActorRef;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import milena.broker.controller.Controller;
import milena.broker.controller.MirrorCommands.MirrorsChanged;
import milena.broker.partition.PartitionHandle;
import milena.broker.partition.PartitionRegistry;
import milena.client.BrokerClient;
import milena.common.Problems;
import milena.common.TopicIdPartition;
import milena.kafka.api.ControllerClient;
import milena.kafka.api.ImageWaits;
import milena.kafka.api.TaggedJson;
import milena.metadata.ClusterImage;
import milena.metadata.ImageSource;
import milena.metadata.PartitionImage;
import milena.metadata.TopicImage;
import milena.mirror.api.MirrorMessages;
import milena.mirror.api.MirrorQuery;

/**
 * Holds the broker's components that mirroring uses.
 *
 * @param brokers reaches all brokers, without authorization
 * @param blocking reads local logs
 * @param hasAuthorizer whether this broker enforces ACLs
 */
public record MirrorContext(
    int nodeId,
    ImageSource images,
    ImageWaits waits,
    PartitionRegistry replicas,
    ControllerClient controller,
    BrokerClient brokers,
    Problems problems,
    Executor blocking,
    boolean hasAuthorizer) {
  /** A committed change succeeds even if this broker does not see its effects within this time. */
  static final int VISIBLE_MS = 5_000;

  ClusterImage image() {
    return images.current();
  }

  /** Blocks until the controller has committed a command, and throws if it was rejected. */
  void commit(Function<ActorRef<MirrorsChanged>, Controller.Command> command) {
    await(controller.ask(TIMEOUT_MS, command)).outcome().requireOk();
  }

  /** Blocks until this broker's image meets a condition, for at most {@link #VISIBLE_MS}. */
  boolean awaitImage(Predicate<ClusterImage> condition) {
    return await(waits.until(condition, VISIBLE_MS)) != null;
  }

  /** Sends a query to the leaders of these topics. Omits the brokers that fail. */
  <T> List<T> askLeaders(Stream<TopicImage> topics, MirrorQuery query, Class<T> type) {
    List<CompletionStage<T>> results =
        topics
            .flatMap(topic -> topic.partitions().stream())
            .filter(PartitionImage::hasLeader)
            .map(PartitionImage::leader)
            .distinct()
            .map(
                id ->
                    brokers
                        .call(id, MirrorMessages.request(query), TaggedJson.QUERY_VERSION)
                        .thenApplyAsync(
                            response -> MirrorMessages.FIELDS.resultIn(response, type), blocking)
                        .exceptionally(failure -> null))
            .toList();
    return results.stream()
        .map(result -> await(result, 2 * TIMEOUT_MS))
        .filter(Objects::nonNull)
        .toList();
  }

  /** The partitions of a topic that this broker leads. */
  Stream<PartitionHandle> led(TopicImage topic) {
    return IntStream.range(0, topic.partitions().size())
        .mapToObj(index -> replicas.find(new TopicIdPartition(topic.id(), index)))
        .filter(replica -> replica != null && replica.view().leading());
  }
}
