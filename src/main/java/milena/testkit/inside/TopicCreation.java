package milena.testkit.inside;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import milena.client.RetryPolicy;
import milena.common.Backoff;
import milena.common.Keyed;
import milena.node.MilenaNode;
import milena.streams.link.BrokerLink;
import milena.testkit.Nodes.Topic;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.protocol.Errors;

/** Creates a test's topics through an in-process link, which needs no authentication or ACL. */
final class TopicCreation {
  private static final short CREATE_VERSION = 7;
  private static final Duration CREATE_TIMEOUT = Duration.ofSeconds(60);

  private TopicCreation() {}

  /**
   * @throws IllegalArgumentException when the node rejects one
   */
  static void create(MilenaNode node, List<Topic> topics, int replicas) {
    CreateTopicsRequestData request =
        new CreateTopicsRequestData().setTimeoutMs((int) CREATE_TIMEOUT.toMillis());
    topics.forEach(topic -> Keyed.add(request.topics(), creatable(topic, replicas)));
    for (CreatableTopicResult made : create(node, request).topics()) {
      Errors error = Errors.forCode(made.errorCode());
      if (error != Errors.NONE) {
        ApiException why = error.exception(made.errorMessage());
        throw new IllegalArgumentException(
            "Can't create the topic " + made.name() + ": " + why.getMessage(), why);
      }
    }
  }

  private static CreatableTopic creatable(Topic requested, int replicas) {
    CreatableTopic topic =
        new CreatableTopic()
            .setName(requested.name())
            .setNumPartitions(requested.partitions())
            .setReplicationFactor((short) replicas);
    requested
        .configs()
        .forEach(
            (name, value) ->
                Keyed.add(
                    topic.configs(), new CreatableTopicConfig().setName(name).setValue(value)));
    return topic;
  }

  /** Retries, because a node's in-process link opens shortly after its port. */
  private static CreateTopicsResponseData create(MilenaNode node, CreateTopicsRequestData request) {
    BrokerLink link = node.brokers().link();
    try {
      return (CreateTopicsResponseData)
          new RetryPolicy(new Backoff(1, 10), CREATE_TIMEOUT.toMillis())
              .retryFailures(
                  () -> link.call(BrokerLink.ANY, request, CREATE_VERSION, CREATE_TIMEOUT))
              .join();
    } catch (CompletionException e) {
      throw new IllegalStateException("Can't create the topics", e.getCause());
    }
  }
}
