package milena.streams.engine;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import milena.client.Calls;
import milena.common.OffsetAndEpoch;
import milena.streams.AutoSubscription;
import milena.streams.ConsumerSettings;
import milena.streams.ManualSubscription;
import milena.streams.Subscription;
import milena.streams.Subscription.Assignment;
import milena.streams.Subscription.AssignmentOffsetsForTimes;
import milena.streams.Subscription.AssignmentWithOffset;
import milena.streams.Subscription.Observed;
import milena.streams.Subscription.Topics;
import milena.streams.core.CommittingMember;
import milena.streams.core.ConsumerGroupMember;
import milena.streams.core.FeedState;
import milena.streams.core.JobTopics;
import milena.streams.core.OffsetReset;
import milena.streams.core.Position;
import milena.streams.core.ReadPosition;
import milena.streams.core.SourceBudget;
import milena.streams.link.BrokerLink;
import milena.streams.source.ExternalOffsets;
import milena.streams.source.SourceMetrics;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.RetriableException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens and closes the {@link PartitionFeed}s of a source's current assignment, and finds their
 * start offsets. Only the session's actor may call it.
 */
final class PartitionFeeds {
  private static final Logger LOG = LoggerFactory.getLogger(PartitionFeeds.class);
  private static final Duration WARN_AFTER = Duration.ofSeconds(30);
  private static final Duration MISSING_TOPIC_INTERVAL = Duration.ofMillis(500);
  private static final Duration EVICTION_INTERVAL = Duration.ofMillis(500);

  /** The feeds of the present assignment, also after they are closed. Thread-safe. */
  static final class Assigned {
    private final Map<TopicPartition, PartitionFeed> feeds = new ConcurrentHashMap<>();

    /** Null if the partition is not assigned. */
    PartitionFeed get(TopicPartition partition) {
      return feeds.get(partition);
    }

    Set<TopicPartition> partitions() {
      return Set.copyOf(feeds.keySet());
    }

    Collection<PartitionFeed> all() {
      return feeds.values();
    }

    /** Whether the position belongs to the present assignment. */
    boolean isCurrent(Position position) {
      PartitionFeed feed = feeds.get(position.partition());
      return feed != null && feed.reading() == position.reading();
    }
  }

  private final ConsumerSettings<?, ?> settings;
  private final PartitionFeed.ReadSettings readSettings;
  private final OffsetReset reset;
  private final Assigned assigned;
  private final MetadataQueries queries;
  private final SourceMetrics metrics;
  private final ConsumerSession.Listener listener;
  private final SerialExecutor owner;
  private Function<TopicPartition, Long> endOffsets = partition -> FeedState.NO_END;
  private final CommittingMember member;
  private final ExternalOffsets external;

  private final JobTopics job = new JobTopics();
  private long readings;
  private boolean isPaused;
  private boolean isOver;

  /**
   * @param onEnd called on any thread when a feed has reached its end offset
   */
  PartitionFeeds(ConsumerSession.Parts parts, SerialExecutor owner, Runnable onEnd) {
    this.settings = parts.settings();
    this.queries = parts.queries();
    this.metrics = parts.plugins().metrics();
    this.assigned = parts.assigned();
    this.listener = parts.listener();
    this.owner = owner;
    this.member = parts.member();
    this.external = parts.external();
    this.reset = settings.offsetReset();
    this.readSettings =
        new PartitionFeed.ReadSettings(
            new FeedRequests(
                queries.link(),
                settings.number("fetch.max.wait.ms"),
                settings.isReadCommitted(),
                listener.isPartitioned(),
                metrics),
            new SourceBudget(
                settings.number("fetch.max.bytes"),
                settings.number("max.partition.fetch.bytes"),
                owner::then),
            queries,
            settings.number("retry.backoff.ms"),
            // Such a group assigns the new topic's partitions separately, perhaps to other members.
            !(parts.member() instanceof ConsumerGroupMember),
            failure -> owner.then(() -> owner.failed(failure)),
            onEnd);
    if (listener.isPartitioned()) {
      owner.then(this::evictStalled);
    }
  }

  /** A single stream takes all partitions in turn, so only partitioned sources need this. */
  private void evictStalled() {
    readSettings.budget().evictStalled();
    owner.later(EVICTION_INTERVAL, this::evictStalled);
  }

  /**
   * Limits all feeds to the present end offsets. Partitions that are created later count as empty.
   */
  void findEndOffsets(Subscription subscription, Runnable next) {
    lookUp(
        limit ->
            partitionsOf(subscription, limit).thenCompose(all -> queries.endOffsets(all, limit)),
        ends -> {
          endOffsets = partition -> ends.getOrDefault(partition, 0L);
          ends.forEach(
              (partition, end) -> {
                Topic topic = queries.topics().cached(partition.topic());
                if (end > 0 && topic != null) {
                  job.add(partition, topic.id());
                }
              });
          next.run();
        });
  }

  private CompletionStage<? extends Collection<TopicPartition>> partitionsOf(
      Subscription subscription, Duration limit) {
    if (subscription instanceof ManualSubscription manual) {
      return CompletableFuture.completedFuture(partitionsOf(manual));
    }
    CompletionStage<Set<String>> names =
        Observed.of((AutoSubscription) subscription).topics() instanceof Topics named
            ? CompletableFuture.completedFuture(named.names())
            : queries.matching(subscription.matching().orElseThrow(), limit);
    return names
        .thenCompose(all -> queries.partitionsFor(all, limit))
        .thenApply(
            all ->
                all.stream()
                    .map(each -> new TopicPartition(each.topic(), each.partition()))
                    .toList());
  }

  private static Set<TopicPartition> partitionsOf(ManualSubscription subscription) {
    if (subscription instanceof AssignmentWithOffset with) {
      return with.offsets().keySet();
    }
    return subscription instanceof AssignmentOffsetsForTimes at
        ? at.timestampsMs().keySet()
        : ((Assignment) subscription).partitions();
  }

  /** Starts to read the subscription's partitions. */
  void begin(ManualSubscription subscription) {
    List<PartitionFeed> opened = open(partitionsOf(subscription));
    if (subscription instanceof AssignmentOffsetsForTimes at) {
      at.timestampsMs()
          .forEach((each, time) -> assigned.get(each).seek(ReadPosition.atTime(each, reset, time)));
    }
    if (external != null) {
      lookUp(
          limit -> external.load(partitionsOf(subscription)),
          stored -> start(opened, stored, OptionalLong.empty()));
      return;
    }
    Map<TopicPartition, Long> given =
        subscription instanceof AssignmentWithOffset with ? with.offsets() : Map.of();
    start(opened, ExternalOffsets.typed(given), OptionalLong.empty());
  }

  /** Creates feeds, which the stream gets with {@link #start}. */
  List<PartitionFeed> open(Set<TopicPartition> partitions) {
    List<PartitionFeed> opened =
        partitions.stream()
            .map(each -> open(each, member == null ? job.idOf(each.topic()) : Uuid.ZERO_UUID))
            .toList();
    if (member instanceof ConsumerGroupMember byId) {
      Map<String, Uuid> ids = byId.topicIds();
      opened.forEach(feed -> identify(feed, ids));
    }
    return opened;
  }

  private PartitionFeed open(TopicPartition partition, Uuid topicId) {
    PartitionFeed feed =
        new PartitionFeed(
            partition,
            settings.groupId().orElse(""),
            ++readings,
            endOffsets.apply(partition),
            readSettings);
    feed.update(state -> state.identify(topicId));
    feed.pause(isPaused);
    if (isOver) {
      feed.close();
    }
    assigned.feeds.put(partition, feed);
    metrics.assigned(partition, feed::lag);
    return feed;
  }

  /**
   * Hands feeds to the stream. Each starts at the first that exists of: the given offset, an
   * earlier seek, the group's committed offset, and the offset of the reset policy.
   *
   * @param lowest replaces a committed offset that is missing or lower
   */
  void start(
      List<PartitionFeed> opened, Map<TopicPartition, OffsetAndEpoch> given, OptionalLong lowest) {
    Set<TopicPartition> unknown = new HashSet<>();
    for (PartitionFeed feed : opened) {
      OffsetAndEpoch next = given.get(feed.partition());
      if (next != null) {
        feed.seek(ReadPosition.at(feed.partition(), reset, next));
      } else if (!feed.hasStart() && !feed.isClosed()) {
        unknown.add(feed.partition());
      }
    }
    if (unknown.isEmpty() && member == null || settings.groupId().isEmpty()) {
      startAt(opened, Map.of(), lowest);
      return;
    }
    // The topic ids come first, or an offset of a deleted topic could be used in its successor.
    Set<String> names = topicsOf(opened.stream().map(PartitionFeed::partition).toList());
    lookUp(
        limit ->
            queries
                .partitionsFor(names, limit)
                .thenCompose(leaders -> queries.topicIds(names, BrokerLink.ANY, limit)),
        ids -> {
          opened.forEach(feed -> identify(feed, ids));
          List<PartitionFeed> found = new ArrayList<>(opened);
          List<PartitionFeed> missing =
              opened.stream().filter(feed -> awaitsTopic(feed, ids)).toList();
          if (!missing.isEmpty()) {
            found.removeAll(missing);
            owner.later(MISSING_TOPIC_INTERVAL, () -> start(missing, Map.of(), lowest));
          }
          lookUp(
              limit -> queries.committed(unknown, limit),
              committed -> startAt(found, committed, lowest));
        });
  }

  /** A deleted topic shows no committed offsets, but gets them back if it is undeleted. */
  private boolean awaitsTopic(PartitionFeed feed, Map<String, Uuid> ids) {
    return member == null
        && !settings.completesAtEndOffsets()
        && !feed.hasStart()
        && !feed.isClosed()
        && !ids.containsKey(feed.partition().topic());
  }

  private void identify(PartitionFeed feed, Map<String, Uuid> ids) {
    String name = feed.partition().topic();
    Uuid id = ids.get(name);
    if (id != null) {
      feed.update(state -> state.identify(id));
      if (!job.idOf(name).equals(Uuid.ZERO_UUID) && !job.idOf(name).equals(id)) {
        feed.update(FeedState::excludeFromJob);
      }
    }
  }

  private void noteIfFinished(PartitionFeed feed) {
    if (feed.isAtEnd() && !feed.query(FeedState::isExcludedFromJob)) {
      job.onFinished(feed.partition());
    }
  }

  /** Replaces a feed as if its partition was reassigned. Returns nothing if it is revoked. */
  List<PartitionFeed> reopen(PartitionFeed feed) {
    if (isOver || assigned.get(feed.partition()) != feed) {
      return List.of();
    }
    metrics.revoked(feed.partition());
    return List.of(open(feed.partition(), feed.query(FeedState::rule).topicId()));
  }

  private void startAt(
      List<PartitionFeed> opened,
      Map<TopicPartition, OffsetAndMetadata> committed,
      OptionalLong lowest) {
    for (PartitionFeed feed : opened) {
      OffsetAndMetadata offset = committed.get(feed.partition());
      if (lowest.isPresent() && (offset == null || offset.offset() < lowest.getAsLong())) {
        offset = new OffsetAndMetadata(lowest.getAsLong());
      }
      feed.startAt(
          offset == null
              ? ReadPosition.unknown(feed.partition(), reset)
              : ReadPosition.at(feed.partition(), reset, offset));
    }
    listener.added(opened.stream().filter(feed -> !feed.isClosed()).toList());
    readSettings.onEnd().run();
  }

  /** Repeats a lookup for as long as the source runs and the failure is retriable. */
  private <T> void lookUp(Function<Duration, CompletionStage<T>> lookup, Consumer<T> next) {
    lookup
        .apply(WARN_AFTER)
        .whenCompleteAsync(
            (found, failure) -> {
              if (isOver) {
                return;
              }
              if (failure == null) {
                owner.then(() -> next.accept(found));
              } else if (Calls.cause(failure) instanceof RetriableException cause) {
                LOG.warn("A source still waits for its offsets", cause);
                lookUp(lookup, next);
              } else {
                owner.failed(Calls.cause(failure));
              }
            },
            owner::then);
  }

  /** Refreshes the metadata of the assigned topics every {@code metadata.max.age.ms}. */
  void watchLeaders() {
    int intervalMs = Math.max(settings.number("metadata.max.age.ms"), readSettings.backoffMs());
    owner.later(
        Duration.ofMillis(intervalMs),
        () -> {
          queries.topics().describe(topicsOf(assigned.partitions()));
          watchLeaders();
        });
  }

  private static Set<String> topicsOf(Collection<TopicPartition> partitions) {
    return partitions.stream().map(TopicPartition::topic).collect(Collectors.toSet());
  }

  /** Stops or resumes the delivery of all feeds. */
  void pause(boolean paused) {
    isPaused = paused;
    assigned.all().forEach(feed -> feed.pause(isPaused));
  }

  /** Whether the stream has got all records below the end offsets. */
  boolean areAtEnd() {
    return assigned.all().stream().allMatch(PartitionFeed::isAtEnd);
  }

  /** Fails the source instead if a topic was deleted that it has not read to the end. */
  void unlessTopicsAreDeleted(Runnable next) {
    assigned.all().forEach(this::noteIfFinished);
    Set<String> names = job.unfinished();
    if (names.isEmpty()) {
      next.run();
      return;
    }
    lookUp(
        limit -> queries.topicIds(names, BrokerLink.ANY, limit),
        ids -> {
          job.require(names, ids);
          next.run();
        });
  }

  /** Whether all emitted records are committed. */
  boolean areCommitted() {
    return assigned.all().stream().allMatch(feed -> feed.query(FeedState::isAllCommitted));
  }

  /** Closes all feeds; read records can still be committed. */
  void close() {
    fail(null);
  }

  /** Closes all feeds and fails the partitions' sources. */
  void fail(Throwable cause) {
    isOver = true;
    assigned.all().forEach(feed -> feed.end(cause));
  }

  /** Closes the feeds of revoked partitions, whose records can't be committed any more. */
  void remove(Set<TopicPartition> partitions) {
    for (TopicPartition each : partitions) {
      PartitionFeed feed = assigned.feeds.remove(each);
      noteIfFinished(feed);
      feed.close();
      metrics.revoked(each);
    }
    listener.gone(partitions);
  }
}
