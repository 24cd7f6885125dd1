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
import milena.common.config.MirrorConfig;
import milena.metadata.mirror.SourceTopic;
import milena.mirror.runtime.source.SourceClient;
import milena.mirror.runtime.source.SourceLeader;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeAclsRequest;
import org.apache.kafka.common.requests.DescribeAclsResponse;
import org.apache.kafka.common.requests.DescribeConfigsRequest;
import org.apache.kafka.common.requests.DescribeConfigsResponse;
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

  /** Adds the settings that the source reveals. Omits the topics that have a transient error. */
  List<SourceTopic> withSettings(List<SourceTopic> topics) {
    if (topics.isEmpty()) {
      return topics;
    }
    List<String> copied = List.copyOf(MirrorConfig.COPIED_SETTINGS);
    DescribeConfigsRequestData request = new DescribeConfigsRequestData();
    for (SourceTopic topic : topics) {
      request
          .resources()
          .add(
              new DescribeConfigsResource()
                  .setResourceType(ConfigResource.Type.TOPIC.id())
                  .setResourceName(topic.name())
                  .setConfigurationKeys(copied));
    }
    DescribeConfigsResponse response;
    try {
      response = await(client.sendToAny(new DescribeConfigsRequest.Builder(request)));
    } catch (UnsupportedVersionException e) {
      return topics;
    }
    Map<String, Map<String, String>> settings = new HashMap<>();
    for (var result : response.data().results()) {
      if (!(Errors.forCode(result.errorCode()).exception() instanceof RetriableException)) {
        Map<String, String> values = new HashMap<>();
        result.configs().stream()
            .filter(each -> copied.contains(each.name()) && each.value() != null)
            .forEach(each -> values.put(each.name(), each.value()));
        settings.put(result.resourceName(), values);
      }
    }
    return topics.stream()
        .filter(topic -> settings.containsKey(topic.name()))
        .map(topic -> topic.withSettings(settings.get(topic.name())))
        .toList();
  }

  List<AclBinding> acls() {
    DescribeAclsResponse response =
        await(client.sendToAny(new DescribeAclsRequest.Builder(AclBindingFilter.ANY)));
    response.error().error().maybeThrow();
    return DescribeAclsResponse.aclBindings(response.acls());
  }

  /** Returns the end offsets of these topics, without those that do not arrive in time. */
  CompletableFuture<Map<TopicPartition, Long>> ends(
      Set<String> topics, IsolationLevel isolation, long timeoutMs) {
    Map<TopicPartition, Long> ends = new ConcurrentHashMap<>();
    List<CompletableFuture<?>> responses = new ArrayList<>();
    byLeader(topics)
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

  private Map<Node, Map<TopicPartition, ListOffsetsPartition>> byLeader(Set<String> topics) {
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
                            .setTimestamp(ListOffsetsRequest.LATEST_TIMESTAMP));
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
