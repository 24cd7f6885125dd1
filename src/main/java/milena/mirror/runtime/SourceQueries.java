package milena.mirror.runtime;

import static milena.mirror.runtime.source.MirrorResponses.await;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import milena.common.TaggedField;
import milena.common.config.DeliveryDelay;
import milena.common.config.LogConfig;
import milena.common.config.MirrorConfig;
import milena.metadata.mirror.MirrorTopic;
import milena.metadata.mirror.SourceTopic;
import milena.mirror.runtime.source.MirrorResponses;
import milena.mirror.runtime.source.SourceClient;
import milena.mirror.runtime.source.SourceLeader;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeAclsRequest;
import org.apache.kafka.common.requests.DescribeAclsResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListOffsetsResponse;
import org.apache.kafka.common.requests.MetadataResponse;

/** Reads a source's topics, settings, ACLs and end offsets, based on one Metadata response. */
record SourceQueries(SourceClient client, MetadataResponse metadata) {
  static SourceQueries open(SourceClient client, long timeoutMs) {
    return new SourceQueries(client, await(client.metadata(null), timeoutMs));
  }

  /** The topics that the client may see, ordered by name and without their settings. */
  List<SourceTopic> topics() {
    return metadata.data().topics().stream()
        .filter(topic -> topic.errorCode() == Errors.NONE.code() && !topic.partitions().isEmpty())
        .map(
            topic ->
                new SourceTopic(
                    topic.name(),
                    topic.topicId(),
                    topic.partitions().size(),
                    topic.partitions().stream()
                        .mapToInt(each -> each.leaderEpoch())
                        .max()
                        .orElseThrow(),
                    Map.of()))
        .sorted(Comparator.comparing(SourceTopic::name))
        .toList();
  }

  /**
   * Adds the settings to copy, as far as the source reveals them. Omits the topics that have a
   * transient error, or a key that is needed but not revealed.
   *
   * @param takesKey whether a topic here needs the source's encryption key
   */
  List<SourceTopic> withSettings(List<SourceTopic> topics, Predicate<String> takesKey) {
    List<String> keys = new ArrayList<>(MirrorConfig.COPIED_SETTINGS);
    keys.add(LogConfig.ENCRYPTION_KEY);
    Map<String, Map<String, DescribedConfigs.Value>> described =
        DescribedConfigs.atSource(client)
            .of(ConfigResource.Type.TOPIC, topics.stream().map(SourceTopic::name).toList(), keys);
    List<SourceTopic> complete = new ArrayList<>();
    for (SourceTopic topic : topics) {
      boolean hidesKey =
          isEncrypted(topic.name())
              && takesKey.test(topic.name())
              && !described
                  .getOrDefault(topic.name(), Map.of())
                  .containsKey(LogConfig.ENCRYPTION_KEY);
      if (described.containsKey(topic.name()) && !hidesKey) {
        Map<String, String> settings = new HashMap<>();
        described.get(topic.name()).forEach((key, value) -> settings.put(key, value.text()));
        settings.keySet().retainAll(keys);
        if (settings.getOrDefault(LogConfig.ENCRYPTION_KEY, "").isBlank()
            || !takesKey.test(topic.name())) {
          settings.remove(LogConfig.ENCRYPTION_KEY);
        }
        complete.add(topic.withSettings(DeliveryDelay.inEffect(settings)));
      }
    }
    return complete;
  }

  boolean shows(String topic) {
    return metadata.data().topics().find(topic) != null;
  }

  /** Returns those of the names that the client may not describe, whether or not they exist. */
  List<String> denied(Stream<String> names) {
    List<String> unlisted = names.filter(name -> !shows(name)).distinct().toList();
    return await(client.metadata(unlisted))
        .topicsByError(Errors.TOPIC_AUTHORIZATION_FAILED)
        .stream()
        .sorted()
        .toList();
  }

  /** Whether the topic is known to be gone or recreated, and not just hidden. */
  boolean hasDeletedOriginalOf(MirrorTopic mirror) {
    return shows(mirror.name())
        ? topics().stream()
            .anyMatch(each -> each.name().equals(mirror.name()) && !mirror.isCopyOf(each))
        : denied(Stream.of(mirror.name())).isEmpty();
  }

  boolean isEncrypted(String topic) {
    return TaggedField.ENCRYPTED_TOPIC.isIn(metadata.data().topics().find(topic));
  }

  List<AclBinding> acls() {
    return acls(client, MirrorResponses.TIMEOUT_MS);
  }

  static List<AclBinding> acls(SourceClient client, long timeoutMs) {
    DescribeAclsResponse response =
        await(client.sendToAny(new DescribeAclsRequest.Builder(AclBindingFilter.ANY)), timeoutMs);
    response.error().error().maybeThrow();
    return DescribeAclsResponse.aclBindings(response.acls());
  }

  /** Returns the end offsets of these topics, without those that do not arrive in time. */
  CompletableFuture<Map<TopicPartition, Long>> ends(
      Set<String> topics, IsolationLevel isolation, long timeoutMs) {
    return offsets(topics, ListOffsetsRequest.LATEST_TIMESTAMP, isolation, timeoutMs);
  }

  CompletableFuture<Map<TopicPartition, Long>> offsets(
      Set<String> topics, long timestamp, IsolationLevel isolation, long timeoutMs) {
    Map<TopicPartition, Long> ends = new ConcurrentHashMap<>();
    List<CompletableFuture<?>> responses = new ArrayList<>();
    byLeader(topics, timestamp)
        .forEach(
            (leader, partitions) -> {
              var request =
                  ListOffsetsRequest.Builder.forConsumer(true, isolation)
                      .setTargetTimes(ListOffsetsRequest.toListOffsetsTopics(partitions));
              responses.add(
                  client
                      .<ListOffsetsResponse>send(leader, request)
                      .thenAccept(response -> addEnds(response, ends)));
            });
    return CompletableFuture.allOf(responses.toArray(CompletableFuture<?>[]::new))
        .orTimeout(timeoutMs, TimeUnit.MILLISECONDS)
        .handle((done, failure) -> new HashMap<>(ends));
  }

  private Map<Node, Map<TopicPartition, ListOffsetsPartition>> byLeader(
      Set<String> topics, long timestamp) {
    Map<Node, Map<TopicPartition, ListOffsetsPartition>> byLeader = new HashMap<>();
    SourceLeader.allIn(metadata)
        .forEach(
            (partition, leader) -> {
              if (topics.contains(partition.topic())) {
                byLeader
                    .computeIfAbsent(leader.broker(), any -> new HashMap<>())
                    .put(
                        partition,
                        new ListOffsetsPartition()
                            .setPartitionIndex(partition.partition())
                            .setCurrentLeaderEpoch(leader.epoch().orElse(-1))
                            .setTimestamp(timestamp));
              }
            });
    return byLeader;
  }

  private static void addEnds(ListOffsetsResponse response, Map<TopicPartition, Long> ends) {
    for (var topic : response.topics()) {
      for (var partition : topic.partitions()) {
        if (partition.errorCode() == Errors.NONE.code()) {
          ends.put(
              new TopicPartition(topic.name(), partition.partitionIndex()), partition.offset());
        }
      }
    }
  }
}
