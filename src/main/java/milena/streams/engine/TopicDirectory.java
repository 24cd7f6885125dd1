package milena.streams.engine;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import milena.client.BrokerClient;
import milena.client.PartitionLeader;
import milena.streams.link.BrokerLink;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.Uuid;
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
 * Caches topic metadata for one stream. It asks the brokers when a topic is missing or outdated. It
 * is thread-safe.
 */
public final class TopicDirectory {
  private static final short VERSION = 12;
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final BrokerLink link;
  private final boolean mayCreate;
  private final Map<String, Topic> known = new ConcurrentHashMap<>();
  private final MetadataBatches creating = new MetadataBatches(names -> update(names, true));
  private final MetadataBatches existing = new MetadataBatches(names -> update(names, false));

  private final MissingTopics missing = new MissingTopics(this::unknownOf);

  /** If one of these topics is missing, somebody has deleted it on purpose. */
  private final Set<String> seen = ConcurrentHashMap.newKeySet();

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

  /** The number of partitions of all cached topics. */
  int cachedPartitions() {
    return known.values().stream().mapToInt(Topic::partitions).sum();
  }

  void forget(String topic) {
    known.remove(topic);
    seen.remove(topic);
  }

  /** Requests new metadata; fails if the topic doesn't exist. It never recreates a topic. */
  public CompletionStage<Topic> renew(String topic) {
    return renew(topic, isCreatable(topic) ? creating : existing);
  }

  /** Like {@link #renew}, but also creates a topic that was deleted. */
  CompletionStage<Topic> renewOrCreate(String topic) {
    return renew(topic, mayCreate ? creating : existing);
  }

  private boolean isCreatable(String topic) {
    return mayCreate && !seen.contains(topic);
  }

  private CompletionStage<Topic> renew(String name, MetadataBatches batches) {
    return batches
        .request(List.of(name))
        .thenApply(
            response ->
                find(name, response)
                    .orElseThrow(
                        () -> new UnknownTopicOrPartitionException("There is no topic " + name)));
  }

  private CompletionStage<MetadataResponseData> update(Set<String> names, boolean creates) {
    return ask(requested(names), creates)
        .thenApply(
            response -> {
              names.forEach(name -> cache(name, response));
              return response;
            });
  }

  private void cache(String name, MetadataResponseData response) {
    Errors error = errorOf(name, response);
    if (error == Errors.UNKNOWN_TOPIC_OR_PARTITION) {
      missing.add(name);
    }
    if (error != Errors.NONE) {
      known.remove(name);
      return;
    }
    missing.remove(name);
    known.put(name, topicOf(response.topics().find(name), response));
    if (mayCreate) {
      seen.add(name);
    }
  }

  private CompletionStage<Set<String>> unknownOf(Set<String> names) {
    return ask(requested(names), false)
        .thenApply(
            response ->
                names.stream()
                    .filter(name -> errorOf(name, response) == Errors.UNKNOWN_TOPIC_OR_PARTITION)
                    .collect(Collectors.toSet()));
  }

  private static Errors errorOf(String name, MetadataResponseData response) {
    MetadataResponseTopic found = response.topics().find(name);
    return found == null ? Errors.UNKNOWN_TOPIC_OR_PARTITION : Errors.forCode(found.errorCode());
  }

  private Optional<Topic> find(String name, MetadataResponseData response) {
    Errors error = errorOf(name, response);
    return switch (error) {
      case NONE -> Optional.ofNullable(known.get(name));
      case UNKNOWN_TOPIC_OR_PARTITION -> Optional.empty();
      case TOPIC_AUTHORIZATION_FAILED -> throw new TopicAuthorizationException(Set.of(name));
      default -> throw error.exception();
    };
  }

  /** Looks up the unknown topics, and creates those that were never seen, if that is allowed. */
  CompletionStage<?> findMissing(Collection<String> names) {
    return partitions(names.stream().filter(name -> !known.containsKey(name)).toList());
  }

  /** Requests new metadata without creating a topic. Missing topics are left out. */
  CompletionStage<List<Topic>> describe(Collection<String> names) {
    return describe(names, existing);
  }

  private CompletionStage<List<Topic>> describe(Collection<String> names, MetadataBatches batches) {
    return batches
        .request(names)
        .thenApply(
            response -> names.stream().flatMap(name -> find(name, response).stream()).toList());
  }

  /** Requests the partitions of these topics. Missing topics are created or left out. */
  CompletionStage<List<PartitionInfo>> partitions(Collection<String> names) {
    return partitions(names, Set.copyOf(names));
  }

  /** The same, but only some of the topics may be created. */
  CompletionStage<List<PartitionInfo>> partitions(Collection<String> names, Set<String> own) {
    Map<Boolean, List<String>> byCreatable =
        names.stream()
            .collect(Collectors.partitioningBy(name -> own.contains(name) && isCreatable(name)));
    return describe(byCreatable.get(true), creating)
        .thenCombine(
            describe(byCreatable.get(false)),
            (created, others) ->
                partitionsOf(Stream.concat(created.stream(), others.stream()).toList()));
  }

  private static List<PartitionInfo> partitionsOf(List<Topic> topics) {
    return topics.stream()
        .flatMap(topic -> topic.cluster().partitionsForTopic(topic.name()).stream())
        .collect(Collectors.toList());
  }

  /** The names of all matching topics. */
  CompletionStage<Set<String>> matching(Pattern pattern, boolean includesInternal) {
    return ask(null, false)
        .thenApply(
            response ->
                response.topics().stream()
                    .filter(topic -> includesInternal || !topic.isInternal())
                    .map(MetadataResponseTopic::name)
                    .filter(pattern.asMatchPredicate())
                    .collect(Collectors.toSet()));
  }

  /** The partitions of all topics. */
  CompletionStage<Map<String, List<PartitionInfo>>> all() {
    return ask(null, false)
        .thenApply(
            response ->
                response.topics().stream()
                    .collect(
                        Collectors.toMap(
                            MetadataResponseTopic::name,
                            topic -> clusterOf(topic, response).partitionsForTopic(topic.name()))));
  }

  /** Requests the ids of those topics that one broker knows, without caching them. */
  static CompletionStage<Map<String, Uuid>> idsAt(
      BrokerClient client, int broker, Set<String> names) {
    MetadataRequestData request =
        new MetadataRequestData().setTopics(requested(names)).setAllowAutoTopicCreation(false);
    return client
        .call(broker, request, VERSION, TIMEOUT)
        .thenApply(
            response ->
                ((MetadataResponseData) response)
                    .topics().stream()
                        .filter(topic -> topic.errorCode() == Errors.NONE.code())
                        .collect(
                            Collectors.toMap(
                                MetadataResponseTopic::name, MetadataResponseTopic::topicId)));
  }

  private static List<MetadataRequestTopic> requested(Set<String> names) {
    return names.stream().map(name -> new MetadataRequestTopic().setName(name)).toList();
  }

  /** Succeeds if any broker responds. */
  CompletionStage<MetadataResponseData> ping() {
    return ask(List.of(), false);
  }

  private CompletionStage<MetadataResponseData> ask(
      List<MetadataRequestTopic> topics, boolean creates) {
    MetadataRequestData request =
        new MetadataRequestData().setTopics(topics).setAllowAutoTopicCreation(creates);
    return link.call(BrokerLink.ANY, request, VERSION, TIMEOUT)
        .thenApply(response -> (MetadataResponseData) response);
  }

  private static Topic topicOf(MetadataResponseTopic found, MetadataResponseData response) {
    List<PartitionLeader> leaders = List.copyOf(PartitionLeader.allOf(found).values());
    return new Topic(found.name(), found.topicId(), leaders, clusterOf(found, response));
  }

  private static Cluster clusterOf(MetadataResponseTopic found, MetadataResponseData response) {
    Map<Integer, Node> nodes = new HashMap<>();
    for (MetadataResponseBroker each : response.brokers()) {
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
        response.clusterId(),
        nodes.values(),
        partitions,
        Set.of(),
        Set.of(),
        found.isInternal() ? Set.of(found.name()) : Set.of(),
        nodes.get(response.controllerId()),
        Map.of(found.name(), found.topicId()));
  }

  /** A broker that is offline has no address. */
  private static Node[] nodesOf(List<Integer> ids, Map<Integer, Node> online) {
    return ids.stream()
        .map(id -> online.getOrDefault(id, new Node(id, "", -1)))
        .toArray(Node[]::new);
  }
}
