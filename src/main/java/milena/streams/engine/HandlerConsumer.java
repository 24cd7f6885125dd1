package milena.streams.engine;

import akka.Done;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import milena.client.Calls;
import milena.streams.RestrictedConsumer;
import milena.streams.core.OffsetReset;
import milena.streams.core.Position;
import milena.streams.core.ReadPosition;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.NoOffsetForPartitionException;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.OffsetAndTimestamp;
import org.apache.kafka.common.TopicPartition;

/**
 * Implements the consumer operations of assignment handlers. A call blocks the handler's thread,
 * never the session.
 */
final class HandlerConsumer implements RestrictedConsumer {
  private final PartitionFeeds.Assigned feeds;
  private final MetadataQueries queries;
  private final GroupOffsets offsets;
  private final SerialExecutor session;
  private final OffsetReset reset;
  private final Duration limit;
  private final String groupId;

  HandlerConsumer(ConsumerSession.Parts parts, GroupOffsets offsets, SerialExecutor session) {
    this.feeds = parts.assigned();
    this.queries = parts.queries();
    this.offsets = offsets;
    this.session = session;
    this.reset = parts.settings().offsetReset();
    this.groupId = parts.settings().groupId().orElseThrow();
    this.limit = parts.settings().partitionHandlerWarning();
  }

  @Override
  public Set<TopicPartition> assignment() {
    return feeds.partitions();
  }

  @Override
  public Map<TopicPartition, Long> beginningOffsets(Collection<TopicPartition> partitions) {
    return await(queries.beginningOffsets(partitions, limit));
  }

  @Override
  public Map<TopicPartition, Long> endOffsets(Collection<TopicPartition> partitions) {
    return await(queries.endOffsets(partitions, limit));
  }

  @Override
  public Map<TopicPartition, OffsetAndTimestamp> offsetsForTimes(
      Map<TopicPartition, Long> timestampsMs) {
    timestampsMs.forEach((partition, time) -> requireNotNegative("timestamp", partition, time));
    return await(queries.offsetsForTimes(timestampsMs, limit));
  }

  @Override
  public void commitSync(Map<TopicPartition, OffsetAndMetadata> given) {
    List<Position> positions = new ArrayList<>();
    given.forEach(
        (partition, offset) -> {
          PartitionFeed feed = feeds.get(partition);
          if (feed == null) {
            throw new CommitFailedException(partition + " is not assigned to this member");
          }
          int epoch = offset.leaderEpoch().orElse(-1);
          positions.add(
              feed.query(state -> state.positionAt(offset.offset(), epoch, offset.metadata())));
        });
    CompletableFuture<Done> done = new CompletableFuture<>();
    session.then(() -> offsets.commit(positions, done));
    await(
        Calls.within(
            limit.toMillis(),
            done,
            "A handler's commit for the group " + groupId + " (partition-handler-warning)"));
  }

  @Override
  public Map<TopicPartition, OffsetAndMetadata> committed(Set<TopicPartition> partitions) {
    Map<TopicPartition, OffsetAndMetadata> all =
        new HashMap<>(await(queries.committed(partitions, limit)));
    partitions.forEach(each -> all.putIfAbsent(each, null));
    return all;
  }

  @Override
  public long position(TopicPartition partition) {
    PartitionFeed feed = feedOf(partition);
    if (feed.position() < 0) {
      OffsetAndMetadata committed = committed(partition);
      OffsetAndMetadata start =
          committed == null ? new OffsetAndMetadata(resetOffset(partition)) : committed;
      feed.seek(ReadPosition.at(partition, reset, start));
    }
    return feed.position();
  }

  private long resetOffset(TopicPartition partition) {
    return switch (reset) {
      case EARLIEST -> beginningOffsets(Set.of(partition)).get(partition);
      case LATEST -> endOffsets(Set.of(partition)).get(partition);
      case NONE -> throw new NoOffsetForPartitionException(partition);
    };
  }

  @Override
  public void seek(TopicPartition partition, long offset) {
    requireNotNegative("offset", partition, offset);
    feedOf(partition).seek(ReadPosition.at(partition, reset, offset));
  }

  @Override
  public void seekToBeginning(Collection<TopicPartition> partitions) {
    beginningOffsets(partitions.isEmpty() ? assignment() : partitions).forEach(this::seek);
  }

  @Override
  public void seekToEnd(Collection<TopicPartition> partitions) {
    endOffsets(partitions.isEmpty() ? assignment() : partitions).forEach(this::seek);
  }

  private PartitionFeed feedOf(TopicPartition partition) {
    PartitionFeed feed = feeds.get(partition);
    if (feed == null) {
      throw new IllegalStateException(partition + " is not assigned to this member");
    }
    return feed;
  }

  private static void requireNotNegative(String what, TopicPartition partition, long value) {
    if (value < 0) {
      throw new IllegalArgumentException(
          "The " + what + " for " + partition + " must not be negative: " + value);
    }
  }

  private static <T> T await(CompletableFuture<T> result) {
    try {
      return result.join();
    } catch (CompletionException e) {
      throw Calls.cause(e);
    }
  }
}
