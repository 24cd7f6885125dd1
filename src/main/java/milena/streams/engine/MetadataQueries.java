package milena.streams.engine;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import milena.client.BrokerClient;
import milena.client.Calls;
import milena.client.CoordinatorLink;
import milena.client.RetryPolicy;
import milena.common.Backoff;
import milena.streams.ConsumerSettings;
import milena.streams.KafkaConnectionFailed;
import milena.streams.core.AuthorizationErrors;
import milena.streams.link.BrokerLink;
import milena.streams.source.ConnectionCheck;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.OffsetAndTimestamp;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InvalidGroupIdException;
import org.apache.kafka.common.errors.LeaderNotAvailableException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/**
 * Looks up topics and offsets, over a link of its own. Each lookup is retried until its timeout,
 * and then fails with Kafka's {@link TimeoutException}. It is thread-safe; stages complete on any
 * thread.
 */
public final class MetadataQueries implements AutoCloseable {
  private static final short FETCH_VERSION = 8;
  private static final Duration FETCH_TIMEOUT = Duration.ofSeconds(10);

  private final ConsumerSettings<?, ?> settings;
  private final BrokerLink link;
  private final TopicDirectory topics;
  private final CoordinatorLink coordinator;

  private volatile boolean isClosed;

  public MetadataQueries(ConsumerSettings<?, ?> settings) {
    this.settings = settings;
    this.link = settings.brokers().link().open(settings.properties());
    this.topics = new TopicDirectory(link, settings.isEnabled("allow.auto.create.topics"));
    this.coordinator =
        settings
            .groupId()
            .map(id -> new CoordinatorLink(link, CoordinatorType.GROUP, id))
            .orElse(null);
  }

  public BrokerLink link() {
    return link;
  }

  TopicDirectory topics() {
    return topics;
  }

  /** Null without a group. */
  CoordinatorLink coordinator() {
    return coordinator;
  }

  static InvalidGroupIdException withoutGroup() {
    return new InvalidGroupIdException(
        "Committed offsets and topic subscriptions need a consumer group: set"
            + " ConsumerSettings.withGroupId");
  }

  public CompletableFuture<Map<String, List<PartitionInfo>>> listTopics(Duration limit) {
    return retried("Listing the topics", topics::all, limit);
  }

  CompletableFuture<Set<String>> matching(Pattern pattern, Duration limit) {
    return retried(
        "Listing the topics that match " + pattern,
        () -> topics.matching(pattern, !settings.isEnabled("exclude.internal.topics")),
        limit);
  }

  /** Fails the owner when no broker responds, if the settings enable the connection checker. */
  public void watchConnection(SerialExecutor owner) {
    if (settings.connectionCheckerSettings().enable()) {
      onChecked(new ConnectionCheck(settings.connectionCheckerSettings()), null, owner);
    }
  }

  private void onChecked(ConnectionCheck check, Throwable failure, SerialExecutor owner) {
    Optional<Duration> wait = check.after(failure == null);
    if (wait.isPresent()) {
      owner.later(
          wait.get(),
          () ->
              retried(
                      "The connection check (metadata-request-timeout)",
                      topics::ping,
                      settings.getMetadataRequestTimeout())
                  .whenComplete(
                      (done, thrown) -> owner.then(() -> onChecked(check, thrown, owner))));
    } else {
      RuntimeException cause = Calls.cause(failure);
      owner.failed(
          new KafkaConnectionFailed(
              cause instanceof TimeoutException timeout ? timeout : new TimeoutException(cause),
              settings.connectionCheckerSettings().maxRetries()));
    }
  }

  /**
   * The ids of those topics that exist. Any broker may still describe a deleted topic, but the
   * coordinator's metadata never goes back, and matches the committed offsets.
   *
   * @param leader the broker to ask without a group
   */
  CompletableFuture<Map<String, Uuid>> topicIds(Set<String> names, int leader, Duration limit) {
    BrokerClient authority =
        coordinator == null
            ? link
            : (broker, request, version, timeout) ->
                coordinator
                    .ask(request, version, timeout)
                    .whenComplete(this::forgetCoordinatorIfFailed);
    return retried(
        "Looking up the ids of " + names,
        () -> TopicDirectory.idsAt(authority, leader, names),
        limit);
  }

  private void forgetCoordinatorIfFailed(Object response, Throwable failure) {
    if (failure != null) {
      coordinator.forget();
    }
  }

  /** The partitions of those topics that exist. */
  public CompletableFuture<List<PartitionInfo>> partitionsFor(Set<String> names, Duration limit) {
    return retried("Looking up the partitions of " + names, () -> topics.partitions(names), limit);
  }

  public CompletableFuture<Map<TopicPartition, Long>> beginningOffsets(
      Collection<TopicPartition> partitions, Duration limit) {
    return offsetsAt(partitions, ListOffsetsRequest.EARLIEST_TIMESTAMP, limit);
  }

  /** The high watermarks; with {@code read_committed}, the last stable offsets. */
  public CompletableFuture<Map<TopicPartition, Long>> endOffsets(
      Collection<TopicPartition> partitions, Duration limit) {
    return offsetsAt(partitions, ListOffsetsRequest.LATEST_TIMESTAMP, limit);
  }

  private CompletableFuture<Map<TopicPartition, Long>> offsetsAt(
      Collection<TopicPartition> partitions, long timestamp, Duration limit) {
    Map<TopicPartition, Long> timestamps = new HashMap<>();
    partitions.forEach(each -> timestamps.put(each, timestamp));
    return lookUp(timestamps, limit)
        .thenApply(
            found -> {
              Map<TopicPartition, Long> offsets = new HashMap<>();
              found.forEach((partition, each) -> offsets.put(partition, each.offset()));
              return offsets;
            });
  }

  /** The value is null for a partition without a record that new. */
  CompletableFuture<Map<TopicPartition, OffsetAndTimestamp>> offsetsForTimes(
      Map<TopicPartition, Long> timestampsMs, Duration limit) {
    return lookUp(timestampsMs, limit)
        .thenApply(
            found -> {
              Map<TopicPartition, OffsetAndTimestamp> offsets = new HashMap<>();
              found.forEach(
                  (partition, each) ->
                      offsets.put(
                          partition,
                          each.offset() < 0
                              ? null
                              : new OffsetAndTimestamp(
                                  each.offset(), each.timestamp(), epoch(each.leaderEpoch()))));
              return offsets;
            });
  }

  private CompletableFuture<Map<TopicPartition, ListOffsetsPartitionResponse>> lookUp(
      Map<TopicPartition, Long> timestamps, Duration limit) {
    List<String> names =
        timestamps.keySet().stream().map(TopicPartition::topic).distinct().toList();
    return retried(
        "Looking up offsets in " + names,
        () -> topics.partitions(names).thenCompose(known -> askLeaders(timestamps)),
        limit);
  }

  private CompletionStage<Map<TopicPartition, ListOffsetsPartitionResponse>> askLeaders(
      Map<TopicPartition, Long> timestamps) {
    Map<Integer, Map<TopicPartition, Long>> byLeader = new HashMap<>();
    timestamps.forEach(
        (partition, timestamp) -> {
          Topic topic = topics.cached(partition.topic());
          int leader = topic == null ? -1 : topic.leader(partition.partition());
          if (leader < 0) {
            throw new LeaderNotAvailableException(partition + " doesn't exist or has no leader");
          }
          byLeader.computeIfAbsent(leader, id -> new HashMap<>()).put(partition, timestamp);
        });
    CompletableFuture<Map<TopicPartition, ListOffsetsPartitionResponse>> all =
        CompletableFuture.completedFuture(new HashMap<>());
    for (var each : byLeader.entrySet()) {
      all =
          all.thenCombine(
              TimestampLookup.ask(link, each.getKey(), each.getValue(), settings.isReadCommitted()),
              (found, more) -> {
                more.forEach((partition, one) -> check(one.errorCode(), Set.of(partition)));
                found.putAll(more);
                return found;
              });
    }
    return all;
  }

  /** The group's committed offsets, for the partitions that have one. */
  public CompletableFuture<Map<TopicPartition, OffsetAndMetadata>> committed(
      Set<TopicPartition> partitions, Duration limit) {
    return coordinator == null
        ? CompletableFuture.failedFuture(withoutGroup())
        : retried(
            "Fetching the committed offsets of the group " + settings.groupId().orElseThrow(),
            () -> fetchCommitted(partitions),
            limit);
  }

  private CompletionStage<Map<TopicPartition, OffsetAndMetadata>> fetchCommitted(
      Set<TopicPartition> partitions) {
    Map<String, OffsetFetchRequestTopics> wanted = new HashMap<>();
    for (TopicPartition each : partitions) {
      wanted
          .computeIfAbsent(
              each.topic(),
              name ->
                  new OffsetFetchRequestTopics()
                      .setName(name)
                      .setPartitionIndexes(new ArrayList<>()))
          .partitionIndexes()
          .add(each.partition());
    }
    OffsetFetchRequestData request =
        new OffsetFetchRequestData()
            .setRequireStable(settings.isReadCommitted())
            .setGroups(
                List.of(
                    new OffsetFetchRequestGroup()
                        .setGroupId(settings.groupId().orElseThrow())
                        .setTopics(new ArrayList<>(wanted.values()))));
    return coordinator
        .ask(request, FETCH_VERSION, FETCH_TIMEOUT)
        .thenApply(response -> committed(((OffsetFetchResponseData) response).groups().get(0)))
        .whenComplete(this::forgetCoordinatorIfFailed);
  }

  private Map<TopicPartition, OffsetAndMetadata> committed(OffsetFetchResponseGroup group) {
    check(group.errorCode(), Set.of());
    Map<TopicPartition, OffsetAndMetadata> committed = new HashMap<>();
    for (var topic : group.topics()) {
      for (var each : topic.partitions()) {
        TopicPartition partition = new TopicPartition(topic.name(), each.partitionIndex());
        check(each.errorCode(), Set.of(partition));
        if (each.committedOffset() >= 0) {
          committed.put(
              partition,
              new OffsetAndMetadata(
                  each.committedOffset(), epoch(each.committedLeaderEpoch()), each.metadata()));
        }
      }
    }
    return committed;
  }

  static Optional<Integer> epoch(int leaderEpoch) {
    return leaderEpoch < 0 ? Optional.empty() : Optional.of(leaderEpoch);
  }

  private void check(short errorCode, Set<TopicPartition> partitions) {
    if (errorCode != Errors.NONE.code()) {
      throw AuthorizationErrors.exception(
          Errors.forCode(errorCode), settings.groupId().orElse(""), partitions);
    }
  }

  private <T> CompletableFuture<T> retried(
      String operation, Supplier<CompletionStage<T>> lookup, Duration limit) {
    long backoffMs = settings.number("retry.backoff.ms");
    return new RetryPolicy(new Backoff(backoffMs, backoffMs), limit.toMillis())
        .retryFailures(
            operation,
            () -> {
              if (isClosed) {
                throw new IllegalStateException("The consumer is closed");
              }
              return lookup.get();
            });
  }

  @Override
  public void close() {
    isClosed = true;
    link.close();
  }
}
