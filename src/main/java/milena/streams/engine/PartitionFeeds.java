package milena.streams.engine;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import milena.streams.ConsumerSettings;
import milena.streams.Subscription;
import milena.streams.Subscription.Assignment;
import milena.streams.Subscription.AssignmentOffsetsForTimes;
import milena.streams.Subscription.AssignmentWithOffset;
import milena.streams.core.FetchPosition;
import milena.streams.core.GroupMember;
import milena.streams.core.OffsetReset;
import milena.streams.core.Position;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;

/**
 * The {@link PartitionFeed}s of a source's present partitions. Opens them at the subscription's or
 * the group's offsets, and closes them. Owned by the session's actor.
 */
final class PartitionFeeds {
  private final ConsumerSettings<?, ?> settings;
  private final PartitionFeed.ReadSettings readSettings;
  private final OffsetReset reset;
  private final GroupOffsets offsets;
  private final ConsumerSession.Listener listener;
  private final Owner owner;
  private final Map<TopicPartition, PartitionFeed> feeds = new ConcurrentHashMap<>();
  private long readings;
  private long assignment;
  private boolean isOver;

  /**
   * @param offsets null without a group
   */
  PartitionFeeds(
      ConsumerSettings<?, ?> settings,
      TopicDirectory topics,
      GroupOffsets offsets,
      ConsumerSession.Listener listener,
      Owner owner) {
    this.settings = settings;
    this.readSettings =
        new PartitionFeed.ReadSettings(
            settings.brokers().link(),
            topics,
            settings.number("max.partition.fetch.bytes"),
            settings.number("fetch.max.wait.ms"),
            settings.number("retry.backoff.ms"),
            settings.isReadCommitted());
    this.reset = settings.offsetReset();
    this.offsets = offsets;
    this.listener = listener;
    this.owner = owner;
  }

  /** Opens the subscription's partitions; none if a group assigns them. */
  void begin(Subscription subscription) {
    Map<TopicPartition, FetchPosition> positions = new HashMap<>();
    if (subscription instanceof AssignmentWithOffset with) {
      with.offsets()
          .forEach((each, offset) -> positions.put(each, FetchPosition.at(each, reset, offset)));
      open(positions);
    } else if (subscription instanceof AssignmentOffsetsForTimes at) {
      at.timestampsMs()
          .forEach((each, time) -> positions.put(each, FetchPosition.atTime(each, reset, time)));
      open(positions);
    } else if (subscription instanceof Assignment just) {
      openAtCommitted(just.partitions());
    }
  }

  /** Opens and closes feeds for the group's new assignment. */
  void assigned(GroupMember.Assigned assigned) {
    assignment++;
    close(assigned.gone());
    // Includes kept partitions whose committed offset has not arrived yet.
    Set<TopicPartition> missing = new HashSet<>(assigned.added());
    for (TopicPartition each : assigned.kept()) {
      PartitionFeed feed = feeds.get(each);
      if (feed == null) {
        missing.add(each);
      } else {
        feed.pause(false);
      }
    }
    openAtCommitted(missing);
  }

  /** Whether the position belongs to the present assignment. Thread-safe. */
  boolean isCurrent(Position position) {
    PartitionFeed feed = feeds.get(position.partition());
    return feed != null && feed.reading() == position.reading();
  }

  /** Stops delivery until the next assignment. */
  void pause() {
    feeds.values().forEach(feed -> feed.pause(true));
  }

  /** Closes all feeds; read records can still be committed. */
  void close() {
    isOver = true;
    feeds.values().forEach(PartitionFeed::close);
  }

  /** Closes all feeds and fails the partitions' sources. */
  void fail(Throwable cause) {
    isOver = true;
    feeds.values().forEach(feed -> feed.end(cause));
  }

  private void open(Map<TopicPartition, FetchPosition> positions) {
    List<PartitionFeed> opened = new ArrayList<>();
    positions.forEach(
        (partition, position) -> {
          PartitionFeed feed =
              new PartitionFeed(
                  partition,
                  settings.groupId().orElse(""),
                  ++readings,
                  position,
                  readSettings,
                  failure -> owner.then(() -> owner.failed(failure)));
          feeds.put(partition, feed);
          opened.add(feed);
        });
    listener.added(opened);
  }

  /** Opens partitions at the group's committed offsets, or else where the reset policy says. */
  private void openAtCommitted(Set<TopicPartition> partitions) {
    if (partitions.isEmpty()) {
      return;
    }
    if (offsets == null) {
      openAt(partitions, Map.of());
      return;
    }
    long turn = assignment;
    Set<TopicPartition> wanted = Set.copyOf(partitions);
    offsets
        .fetch(wanted)
        .whenComplete(
            (committed, failure) ->
                owner.then(() -> onCommittedKnown(turn, wanted, committed, failure)));
  }

  private void onCommittedKnown(
      long turn,
      Set<TopicPartition> wanted,
      Map<TopicPartition, Long> committed,
      Throwable failure) {
    if (isOver || turn != assignment) {
      return;
    }
    if (failure != null) {
      RuntimeException cause = Calls.cause(failure);
      if (cause instanceof RetriableException) {
        offsets.retryLater(
            () -> {
              if (turn == assignment && !isOver) {
                openAtCommitted(wanted);
              }
            });
      } else {
        owner.failed(cause);
      }
      return;
    }
    openAt(wanted, committed);
  }

  private void openAt(Set<TopicPartition> partitions, Map<TopicPartition, Long> committed) {
    Map<TopicPartition, FetchPosition> positions = new HashMap<>();
    for (TopicPartition each : partitions) {
      Long offset = committed.get(each);
      positions.put(
          each,
          offset == null
              ? FetchPosition.unknown(each, reset)
              : FetchPosition.at(each, reset, offset));
    }
    open(positions);
  }

  private void close(Set<TopicPartition> partitions) {
    for (TopicPartition each : partitions) {
      PartitionFeed feed = feeds.remove(each);
      if (feed != null) {
        feed.close();
      }
    }
    listener.gone(partitions);
  }
}
