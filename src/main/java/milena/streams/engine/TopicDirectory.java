package milena.streams.engine;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import milena.client.Calls;
import milena.client.PartitionLeader;
import milena.streams.link.BrokerLink;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.Errors;

/**
 * Caches topic metadata for one stream. It asks the brokers when a topic is missing or outdated,
 * with one request at a time for each topic. It is thread-safe.
 */
public final class TopicDirectory {
  private static final short VERSION = 12;
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final BrokerLink link;
  private final boolean mayCreate;
  private final Map<String, Topic> known = new ConcurrentHashMap<>();
  private final Map<String, CompletableFuture<Topic>> asked = new ConcurrentHashMap<>();

  /**
   * @param mayCreate whether lookups may create a missing topic, if the brokers allow it
   */
  public TopicDirectory(BrokerLink link, boolean mayCreate) {
    this.link = link;
    this.mayCreate = mayCreate;
  }

  Topic cached(String topic) {
    return known.get(topic);
  }

  /** Requests new metadata; fails if the topic doesn't exist. */
  public CompletionStage<Topic> renew(String topic) {
    CompletableFuture<Topic> fresh = new CompletableFuture<>();
    CompletableFuture<Topic> underWay = asked.putIfAbsent(topic, fresh);
    if (underWay != null) {
      return underWay;
    }
    fresh.whenComplete((found, failure) -> asked.remove(topic, fresh));
    ask(List.of(new MetadataRequestTopic().setName(topic)))
        .thenApply(response -> update(topic, response))
        .whenComplete(
            (found, failure) -> {
              if (failure == null) {
                fresh.complete(found);
              } else {
                fresh.completeExceptionally(Calls.unwrapped(failure));
              }
            });
    return fresh;
  }

  private Topic update(String name, MetadataResponseData response) {
    MetadataResponseTopic found =
        response.topics().isEmpty() ? null : response.topics().iterator().next();
    Errors error =
        found == null ? Errors.UNKNOWN_TOPIC_OR_PARTITION : Errors.forCode(found.errorCode());
    if (error != Errors.NONE) {
      known.remove(name);
      throw switch (error) {
        case UNKNOWN_TOPIC_OR_PARTITION ->
            new UnknownTopicOrPartitionException("There is no topic " + name);
        case TOPIC_AUTHORIZATION_FAILED -> new TopicAuthorizationException(Set.of(name));
        default -> error.exception();
      };
    }
    Topic topic = topicOf(found, response);
    known.put(name, topic);
    return topic;
  }

  /** Requests the partitions of these topics. Missing topics are left out. */
  CompletionStage<List<PartitionInfo>> partitions(Collection<String> names) {
    List<CompletableFuture<List<PartitionInfo>>> lookups =
        names.stream()
            .map(name -> renew(name).handle(TopicDirectory::partitionsOf).toCompletableFuture())
            .toList();
    return CompletableFuture.allOf(lookups.toArray(CompletableFuture[]::new))
        .thenApply(
            done ->
                lookups.stream()
                    .flatMap(each -> each.join().stream())
                    .collect(Collectors.toList()));
  }

  private static List<PartitionInfo> partitionsOf(Topic topic, Throwable failure) {
    if (failure == null) {
      return topic.cluster().partitionsForTopic(topic.name());
    } else if (Calls.cause(failure) instanceof UnknownTopicOrPartitionException) {
      return List.of();
    }
    throw Calls.cause(failure);
  }

  /** The names of all matching topics. */
  CompletionStage<Set<String>> matching(Pattern pattern, boolean includesInternal) {
    return ask(null)
        .thenApply(
            answer ->
                answer.topics().stream()
                    .filter(topic -> includesInternal || !topic.isInternal())
                    .map(MetadataResponseTopic::name)
                    .filter(pattern.asMatchPredicate())
                    .collect(Collectors.toSet()));
  }

  /** The partitions of all topics. */
  CompletionStage<Map<String, List<PartitionInfo>>> all() {
    return ask(null)
        .thenApply(
            answer ->
                answer.topics().stream()
                    .collect(
                        Collectors.toMap(
                            MetadataResponseTopic::name,
                            topic -> clusterOf(topic, answer).partitionsForTopic(topic.name()))));
  }

  /** Succeeds if any broker responds. */
  CompletionStage<MetadataResponseData> ping() {
    return ask(List.of());
  }

  private CompletionStage<MetadataResponseData> ask(List<MetadataRequestTopic> topics) {
    MetadataRequestData request =
        new MetadataRequestData()
            .setTopics(topics)
            .setAllowAutoTopicCreation(mayCreate && topics != null);
    return link.call(BrokerLink.ANY, request, VERSION, TIMEOUT)
        .thenApply(answer -> (MetadataResponseData) answer);
  }

  private static Topic topicOf(MetadataResponseTopic found, MetadataResponseData answer) {
    List<Integer> leaders =
        PartitionLeader.allOf(found).values().stream().map(PartitionLeader::broker).toList();
    return new Topic(found.name(), found.topicId(), leaders, clusterOf(found, answer));
  }

  private static Cluster clusterOf(MetadataResponseTopic found, MetadataResponseData answer) {
    Map<Integer, Node> nodes = new HashMap<>();
    for (MetadataResponseBroker each : answer.brokers()) {
      nodes.put(each.nodeId(), new Node(each.nodeId(), each.host(), each.port(), each.rack()));
    }
    List<PartitionInfo> partitions = new ArrayList<>();
    for (MetadataResponsePartition each : found.partitions()) {
      partitions.add(
          new PartitionInfo(
              found.name(),
              each.partitionIndex(),
              nodes.get(each.leaderId()),
              nodesOf(each.replicaNodes(), nodes),
              nodesOf(each.isrNodes(), nodes),
              nodesOf(each.offlineReplicas(), nodes)));
    }
    partitions.sort(Comparator.comparingInt(PartitionInfo::partition));
    return new Cluster(
        answer.clusterId(),
        nodes.values(),
        partitions,
        Set.of(),
        Set.of(),
        found.isInternal() ? Set.of(found.name()) : Set.of(),
        nodes.get(answer.controllerId()),
        Map.of(found.name(), found.topicId()));
  }

  /** A broker that is offline has no address. */
  private static Node[] nodesOf(List<Integer> ids, Map<Integer, Node> online) {
    return ids.stream()
        .map(id -> online.getOrDefault(id, new Node(id, "", -1)))
        .toArray(Node[]::new);
  }
}
