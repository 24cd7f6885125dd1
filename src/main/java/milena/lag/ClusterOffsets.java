package milena.lag;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import milena.client.BrokerClient;
import milena.common.Keyed;
import milena.common.TaggedField;
import milena.kafka.api.Responses;
import milena.kafka.api.data.ConsumerStats;
import milena.kafka.api.data.ConsumerStatsRequest;
import milena.kafka.api.data.WaitingRecords;
import milena.metadata.ClusterImage;
import milena.metadata.PartitionImage;
import milena.metadata.TopicImage;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData.DescribableLogDirTopic;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches the offsets of groups and partitions, with one request per broker. The result omits the
 * offsets of brokers that don't respond.
 */
public final class ClusterOffsets {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterOffsets.class);
  private static final short OFFSET_FETCH_VERSION = 9;
  private static final short LIST_OFFSETS_VERSION = 8;

  /** The first version that returns the last offset in remote storage. */
  private static final short TIERED_OFFSETS_VERSION = 9;

  private static final short SHARE_OFFSETS_VERSION = 1;
  private static final short LOG_DIRS_VERSION = 4;

  private final BrokerClient brokers;
  private final Supplier<ToIntFunction<TopicPartition>> leaders;

  /** Creates an instance for a node, which finds the leaders in its image. */
  public ClusterOffsets(BrokerClient brokers, Supplier<ClusterImage> images) {
    this.brokers = brokers;
    this.leaders = () -> leadersIn(images.get());
  }

  /** Creates an instance for a client, which has looked up the leaders. */
  public ClusterOffsets(BrokerClient brokers, Map<TopicPartition, Node> known) {
    this.brokers = brokers;
    this.leaders = () -> partition -> known.getOrDefault(partition, Node.noNode()).id();
  }

  /** The committed offsets of each of these groups, which the broker coordinates. */
  public CompletionStage<Map<String, Map<TopicPartition, Long>>> committed(
      int broker, Collection<String> groups) {
    OffsetFetchRequestData request = new OffsetFetchRequestData();
    groups.forEach(
        name ->
            request.groups().add(new OffsetFetchRequestGroup().setGroupId(name).setTopics(null)));
    return brokers
        .call(broker, request, OFFSET_FETCH_VERSION)
        .thenApply(response -> committed((OffsetFetchResponseData) response))
        .exceptionally(failure -> missing(broker, failure));
  }

  private static Map<String, Map<TopicPartition, Long>> committed(
      OffsetFetchResponseData response) {
    Map<String, Map<TopicPartition, Long>> groups = new HashMap<>();
    for (OffsetFetchResponseGroup group : response.groups()) {
      if (group.errorCode() != Errors.NONE.code()) {
        continue;
      }
      Map<TopicPartition, Long> offsets = new HashMap<>();
      for (var topic : group.topics()) {
        for (var partition : topic.partitions()) {
          if (partition.committedOffset() >= 0) {
            offsets.put(
                new TopicPartition(topic.name(), partition.partitionIndex()),
                partition.committedOffset());
          }
        }
      }
      groups.put(group.groupId(), offsets);
    }
    return groups;
  }

  /** Share groups commit no offsets: theirs are those before which they have done everything. */
  CompletionStage<Map<String, Map<TopicPartition, Long>>> shared(
      int broker, Collection<String> groups) {
    DescribeShareGroupOffsetsRequestData request = new DescribeShareGroupOffsetsRequestData();
    groups.forEach(
        name ->
            request
                .groups()
                .add(new DescribeShareGroupOffsetsRequestGroup().setGroupId(name).setTopics(null)));
    return brokers
        .call(broker, request, SHARE_OFFSETS_VERSION)
        .thenApply(response -> shared((DescribeShareGroupOffsetsResponseData) response))
        .exceptionally(failure -> missing(broker, failure));
  }

  private static Map<String, Map<TopicPartition, Long>> shared(
      DescribeShareGroupOffsetsResponseData response) {
    Map<String, Map<TopicPartition, Long>> groups = new HashMap<>();
    for (DescribeShareGroupOffsetsResponseGroup group : response.groups()) {
      if (group.errorCode() != Errors.NONE.code()) {
        continue;
      }
      Map<TopicPartition, Long> offsets = new HashMap<>();
      for (var topic : group.topics()) {
        for (var partition : topic.partitions()) {
          if (partition.errorCode() == Errors.NONE.code() && partition.startOffset() >= 0) {
            offsets.put(
                new TopicPartition(topic.topicName(), partition.partitionIndex()),
                partition.startOffset());
          }
        }
      }
      groups.put(group.groupId(), offsets);
    }
    return groups;
  }

  /** The first offsets. */
  public CompletionStage<Map<TopicPartition, Long>> starts(Collection<TopicPartition> partitions) {
    return at(ListOffsetsRequest.EARLIEST_TIMESTAMP, partitions);
  }

  /** The end offsets as consumers see them. */
  public CompletionStage<Map<TopicPartition, Long>> ends(Collection<TopicPartition> partitions) {
    return ask(
        partitions,
        partition -> new ListOffsetsPartition().setTimestamp(ListOffsetsRequest.LATEST_TIMESTAMP),
        response -> Optional.of(response.offset()));
  }

  /** The ends of the committed records, including those that wait for a delay. */
  public CompletionStage<Map<TopicPartition, Long>> highWatermarks(
      Collection<TopicPartition> partitions) {
    return at(ListOffsetsRequest.LATEST_TIMESTAMP, partitions);
  }

  /** The waiting records of those partitions whose topics have a delay. */
  public CompletionStage<Map<TopicPartition, WaitingRecords>> waiting(
      Collection<TopicPartition> partitions) {
    return ask(
        partitions,
        partition -> withWaiting(ListOffsetsRequest.LATEST_TIMESTAMP),
        WaitingRecords::in);
  }

  private static ListOffsetsPartition withWaiting(long timestampMs) {
    return TaggedField.WAITING_RECORDS.put(new ListOffsetsPartition().setTimestamp(timestampMs));
  }

  /** Where the records of tiered partitions lie, given their starts and ends. */
  public CompletionStage<Map<TopicPartition, TieredOffsets>> tiered(
      Map<TopicPartition, Long> starts, Map<TopicPartition, Long> ends) {
    List<TopicPartition> known = starts.keySet().stream().filter(ends::containsKey).toList();
    return at(ListOffsetsRequest.EARLIEST_LOCAL_TIMESTAMP, known)
        .thenCombine(
            at(ListOffsetsRequest.LATEST_TIERED_TIMESTAMP, known),
            (local, stored) ->
                local.keySet().stream()
                    .filter(stored::containsKey)
                    .collect(
                        Collectors.toMap(
                            each -> each,
                            each ->
                                new TieredOffsets(
                                    starts.get(each),
                                    local.get(each),
                                    stored.get(each),
                                    ends.get(each)))));
  }

  /**
   * The first offsets whose records are at least as new; the end where there is none.
   *
   * @param ends the end offsets of the partitions to search
   */
  public CompletionStage<Map<TopicPartition, Long>> since(
      long timestampMs, Map<TopicPartition, Long> ends) {
    return at(timestampMs, ends.keySet())
        .thenApply(
            found -> {
              Map<TopicPartition, Long> offsets = new HashMap<>(ends);
              found.forEach(
                  (partition, offset) -> offsets.merge(partition, offset, ClusterOffsets::known));
              return offsets;
            });
  }

  /** An end, or an offset before it; that is negative if there is none. */
  private static Long known(Long end, Long offset) {
    return offset < 0 ? end : Math.min(end, offset);
  }

  /** The first offsets whose records are at least as new; negative where there is none. */
  public CompletionStage<Map<TopicPartition, Long>> at(
      long timestampMs, Collection<TopicPartition> partitions) {
    return ask(
        partitions,
        partition -> withWaiting(timestampMs),
        response -> Optional.of(response.offset()));
  }

  /** The bytes on the leaders' disks. A user needs DESCRIBE on the cluster to see them. */
  public CompletionStage<Map<TopicPartition, Long>> sizes(Collection<TopicPartition> partitions) {
    ToIntFunction<TopicPartition> leaderOf = leaders.get();
    Map<Integer, List<TopicPartition>> byLeader =
        partitions.stream().collect(Collectors.groupingBy(leaderOf::applyAsInt));
    byLeader.remove(PartitionImage.NO_LEADER);
    return askEach(byLeader, this::sizes);
  }

  private CompletionStage<Map<TopicPartition, Long>> sizes(int leader, List<TopicPartition> led) {
    DescribeLogDirsRequestData request = new DescribeLogDirsRequestData();
    led.stream()
        .collect(Collectors.groupingBy(TopicPartition::topic))
        .forEach(
            (topic, its) ->
                Keyed.add(
                    request.topics(),
                    new DescribableLogDirTopic()
                        .setTopic(topic)
                        .setPartitions(its.stream().map(TopicPartition::partition).toList())));
    return brokers
        .call(leader, request, LOG_DIRS_VERSION)
        .thenApply(response -> sizesIn((DescribeLogDirsResponseData) response))
        .exceptionally(failure -> missing(leader, failure));
  }

  /** The bytes of a broker's replicas, without those that are moving between its directories. */
  public static Map<TopicPartition, Long> sizesIn(DescribeLogDirsResponseData response) {
    Map<TopicPartition, Long> sizes = new HashMap<>();
    for (var directory : response.results()) {
      for (var topic : directory.topics()) {
        for (var replica : topic.partitions()) {
          if (!replica.isFutureKey()) {
            sizes.put(
                new TopicPartition(topic.name(), replica.partitionIndex()),
                replica.partitionSize());
          }
        }
      }
    }
    return sizes;
  }

  /** Fetches the leaders' measurements of consumers. Apache Kafka returns none. */
  public CompletionStage<Map<TopicPartition, ConsumerStats>> paces(
      Map<TopicPartition, ConsumerStatsRequest> readers) {
    return ask(
        readers.keySet(),
        partition ->
            readers
                .get(partition)
                .addTo(
                    new ListOffsetsPartition().setTimestamp(ListOffsetsRequest.LATEST_TIMESTAMP)),
        ConsumerStats::in);
  }

  private <T> CompletionStage<Map<TopicPartition, T>> ask(
      Collection<TopicPartition> partitions,
      Function<TopicPartition, ListOffsetsPartition> request,
      Function<ListOffsetsPartitionResponse, Optional<T>> read) {
    Map<Integer, Map<String, ListOffsetsTopic>> byLeader = new HashMap<>();
    ToIntFunction<TopicPartition> leaderOf = leaders.get();
    for (TopicPartition partition : partitions) {
      int leader = leaderOf.applyAsInt(partition);
      if (leader != PartitionImage.NO_LEADER) {
        byLeader
            .computeIfAbsent(leader, any -> new HashMap<>())
            .computeIfAbsent(partition.topic(), name -> new ListOffsetsTopic().setName(name))
            .partitions()
            .add(request.apply(partition).setPartitionIndex(partition.partition()));
      }
    }
    return askEach(byLeader, (leader, topics) -> ask(leader, topics.values(), read));
  }

  private static ToIntFunction<TopicPartition> leadersIn(ClusterImage image) {
    return partition -> {
      TopicImage topic = image.topic(partition.topic());
      PartitionImage known = topic == null ? null : topic.partition(partition.partition());
      return known == null ? PartitionImage.NO_LEADER : known.leader();
    };
  }

  private <T> CompletionStage<Map<TopicPartition, T>> ask(
      int leader,
      Collection<ListOffsetsTopic> topics,
      Function<ListOffsetsPartitionResponse, Optional<T>> read) {
    ListOffsetsRequestData request =
        new ListOffsetsRequestData()
            .setReplicaId(ListOffsetsRequest.CONSUMER_REPLICA_ID)
            .setTopics(List.copyOf(topics));
    boolean asksStore =
        topics.iterator().next().partitions().get(0).timestamp()
            == ListOffsetsRequest.LATEST_TIERED_TIMESTAMP;
    return brokers
        .call(leader, request, asksStore ? TIERED_OFFSETS_VERSION : LIST_OFFSETS_VERSION)
        .thenApply(response -> found((ListOffsetsResponseData) response, read))
        .exceptionally(failure -> missing(leader, failure));
  }

  private static <T> Map<TopicPartition, T> found(
      ListOffsetsResponseData response, Function<ListOffsetsPartitionResponse, Optional<T>> read) {
    Map<TopicPartition, T> found = new HashMap<>();
    for (var topic : response.topics()) {
      for (ListOffsetsPartitionResponse partition : topic.partitions()) {
        if (partition.errorCode() == Errors.NONE.code()) {
          TopicPartition name = new TopicPartition(topic.name(), partition.partitionIndex());
          read.apply(partition).ifPresent(value -> found.put(name, value));
        }
      }
    }
    return found;
  }

  /** Sends all requests at once, each to its broker, and merges the responses. */
  static <A, Q, K, V> CompletionStage<Map<K, V>> askEach(
      Map<A, Q> requests, BiFunction<A, Q, CompletionStage<Map<K, V>>> ask) {
    List<CompletionStage<Map<K, V>>> responses = new ArrayList<>();
    requests.forEach((addressee, request) -> responses.add(ask.apply(addressee, request)));
    return Responses.all(responses)
        .thenApply(
            all -> {
              Map<K, V> merged = new HashMap<>();
              all.forEach(merged::putAll);
              return merged;
            });
  }

  private static <K, V> Map<K, V> missing(int broker, Throwable failure) {
    LOG.debug("Broker {} returned no offsets, so some are missing", broker, failure);
    return Map.of();
  }
}
