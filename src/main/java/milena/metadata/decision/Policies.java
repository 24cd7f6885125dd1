package milena.metadata.decision;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import milena.common.Outcome;
import milena.metadata.NewTopic;
import milena.metadata.PartitionImage;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.server.policy.AlterConfigPolicy;
import org.apache.kafka.server.policy.CreateTopicPolicy;

/**
 * Applies the operator's policies for creating topics and changing settings.
 *
 * @param creation {@code create.topic.policy.class.name}
 * @param alteration {@code alter.config.policy.class.name}
 */
public record Policies(
    Optional<CreateTopicPolicy> creation, Optional<AlterConfigPolicy> alteration) {
  public static final Policies NONE = new Policies(Optional.empty(), Optional.empty());

  /** Checks a new topic. */
  Outcome onCreation(NewTopic topic, List<PartitionImage> partitions) {
    return creation
        .map(policy -> ask(policy, () -> policy.validate(described(topic, partitions))))
        .orElse(Outcome.SUCCESS);
  }

  /** Kafka's policies get either the counts or the assignments, whichever the client sent. */
  private static CreateTopicPolicy.RequestMetadata described(
      NewTopic topic, List<PartitionImage> partitions) {
    if (topic.assignments().isEmpty()) {
      return new CreateTopicPolicy.RequestMetadata(
          topic.name(),
          partitions.size(),
          (short) partitions.get(0).replicas().size(),
          null,
          topic.configs());
    }
    Map<Integer, List<Integer>> places = new TreeMap<>();
    topic.assignments().forEach(each -> places.put(each.partition(), each.brokers()));
    return new CreateTopicPolicy.RequestMetadata(topic.name(), null, null, places, topic.configs());
  }

  /**
   * Checks changed settings.
   *
   * @param altered the new values; null for a removed setting
   */
  Outcome onAlteration(ConfigResource resource, Map<String, String> altered) {
    return alteration
        .map(
            policy ->
                ask(
                    policy,
                    () ->
                        policy.validate(new AlterConfigPolicy.RequestMetadata(resource, altered))))
        .orElse(Outcome.SUCCESS);
  }

  private static Outcome ask(Object policy, Runnable request) {
    try {
      request.run();
      return Outcome.SUCCESS;
    } catch (RuntimeException | LinkageError | StackOverflowError | AssertionError rejection) {
      Errors error = Errors.forException(rejection);
      return Outcome.of(
          error,
          error == Errors.UNKNOWN_SERVER_ERROR
              ? "The policy " + policy.getClass().getName() + " has failed: " + rejection
              : rejection.getMessage());
    }
  }
}
