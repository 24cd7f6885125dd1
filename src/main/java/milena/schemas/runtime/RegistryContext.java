package milena.schemas.runtime;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.AskPattern;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import milena.broker.controller.Controller;
import milena.broker.membership.ActorAddresses;
import milena.broker.partition.PartitionRegistry;
import milena.common.Outcome;
import milena.common.Problems;
import milena.common.config.QuorumConfig.Address;
import milena.metadata.ClusterImage;
import milena.metadata.EffectiveSettings;
import milena.metadata.ImageSource;
import milena.metadata.NewPartitions;
import milena.metadata.NewTopic;
import milena.metadata.PartitionImage;
import milena.schemas.core.SchemaImage;
import org.apache.kafka.common.protocol.Errors;

/**
 * The broker's components that the registry uses.
 *
 * @param newTopic how the first write creates {@code _schemas}
 * @param maxBytes the value of {@code milena.schema.max-bytes}
 */
public record RegistryContext(
    ActorSystem<?> system,
    ImageSource images,
    EffectiveSettings settings,
    PartitionRegistry replicas,
    ActorRef<Controller.Command> controller,
    Problems problems,
    NewTopic newTopic,
    long maxBytes) {

  /** How long a change may wait for the writer's or the controller's response. */
  static final Duration TIMEOUT = Duration.ofSeconds(10);

  /** The delay before a step is retried, for example during a leader election. */
  static final Duration RETRY_DELAY = Duration.ofMillis(50);

  boolean hasTopic() {
    return partition().isPresent();
  }

  Optional<ActorRef<SchemaWriter.Command>> leadingWriter() {
    return partition().flatMap(partition -> writerOn(partition.leader()));
  }

  /**
   * Returns the writers on the other in-sync replicas if this broker is the leader, or else none.
   */
  List<ActorRef<SchemaWriter.Command>> possibleSuccessors() {
    int self = problems.nodeId();
    return partition().filter(partition -> partition.leader() == self).stream()
        .flatMap(partition -> partition.isr().stream())
        .filter(broker -> broker != self)
        .flatMap(broker -> writerOn(broker).stream())
        .toList();
  }

  private Optional<PartitionImage> partition() {
    return Optional.ofNullable(images.current().topic(SchemaImage.TOPIC))
        .map(topic -> topic.partition(0));
  }

  private Optional<ActorRef<SchemaWriter.Command>> writerOn(int broker) {
    ClusterImage image = images.current();
    return Optional.ofNullable(image.membership().nodes().get(broker))
        .map(node -> ActorAddresses.of(new Address(node.host(), node.port())))
        .map(
            address ->
                ActorRefResolver.get(system)
                    .resolveActorRef(address + "/system/" + SchemaWriterActor.NAME));
  }

  /**
   * Returns the log of {@code _schemas} if both the metadata and the replica make this broker its
   * leader.
   */
  Optional<SchemaLog> ledLog() {
    ClusterImage image = images.current();
    return Optional.ofNullable(image.partitionId(SchemaImage.TOPIC, 0))
        .map(replicas::find)
        .map(replica -> new SchemaLog(replica, replica.view()))
        .filter(
            log ->
                log.view().leading()
                    && log.view().leaderEpoch() == image.partition(log.view().id()).leaderEpoch());
  }

  /** Asks the controller with a dry run, because this broker's metadata may lag. */
  CompletionStage<Boolean> isTopicAbsent() {
    List<NewPartitions> probe = List.of(new NewPartitions(SchemaImage.TOPIC, 1, Optional.empty()));
    return this.<Controller.PartitionsCreated>askController(
            replyTo -> new Controller.CreatePartitions(probe, true, replyTo))
        .thenApply(reply -> reply.outcomes().get(0).toError() == Errors.UNKNOWN_TOPIC_OR_PARTITION);
  }

  CompletionStage<Outcome> createTopic() {
    return this.<Controller.TopicsCreated>askController(
            replyTo -> new Controller.CreateTopics(List.of(newTopic), false, replyTo))
        .thenApply(reply -> reply.topics().get(0).outcome());
  }

  private <R> CompletionStage<R> askController(Function<ActorRef<R>, Controller.Command> command) {
    return AskPattern.ask(controller, command::apply, TIMEOUT, system.scheduler());
  }
}
