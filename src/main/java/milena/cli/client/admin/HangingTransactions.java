package milena.cli.client.admin;

import static java.util.stream.Collectors.partitioningBy;
import static java.util.stream.Collectors.toMap;
import static milena.cli.client.Results.await;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import milena.cli.client.Topics;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.internals.Topic;

/**
 * Finds transactions that are open in a partition's log but unknown to every coordinator. Such a
 * transaction never completes, and blocks read_committed consumers.
 */
public final class HangingTransactions {
  /** An open transaction of one producer in one partition. */
  public record Open(TopicPartition partition, ProducerState producer) {
    public long startOffset() {
      return producer.currentTransactionStartOffset().getAsLong();
    }

    /** Whether a coordinator will write the marker that ends it. */
    private boolean isKnownTo(Collection<TransactionDescription> coordinators) {
      return coordinators.stream()
          .anyMatch(
              t ->
                  t.producerId() == producer.producerId()
                      && t.topicPartitions().contains(partition));
    }

    private boolean isSame(Open other) {
      return other.partition().equals(partition)
          && other.producer().producerId() == producer.producerId()
          && other.startOffset() == startOffset();
    }
  }

  private HangingTransactions() {}

  /**
   * @param unverified open transactions whose producers no coordinator lists, although that proves
   *     nothing: a coordinator is offline, or the user may not see all transactional ids
   */
  public record Found(List<Open> hanging, List<Open> unverified) {
    List<Open> all() {
      return Stream.concat(hanging.stream(), unverified.stream()).toList();
    }
  }

  /** Searches partitions that have a leader, and skips those that are deleted meanwhile. */
  public static Found find(Admin admin, Collection<TopicPartition> partitions) {
    List<Open> open = open(admin, partitions);
    Set<Long> listed = new HashSet<>();
    // One listing may miss a coordinator that moves to another broker.
    for (int round = 0; round < 2 && !open.isEmpty(); round++) {
      Collection<TransactionDescription> known = describe(admin, open);
      known.forEach(each -> listed.add(each.producerId()));
      // A coordinator forgets a transaction once all logs have its marker, perhaps just now.
      open.removeIf(o -> o.isKnownTo(known));
      List<Open> still = open(admin, open.stream().map(Open::partition).distinct().toList());
      open.removeIf(o -> still.stream().noneMatch(o::isSame));
    }
    Map<Boolean, List<Open>> byListed =
        open.stream().collect(partitioningBy(o -> listed.contains(o.producer().producerId())));
    return byListed.get(false).isEmpty() || seesAllIds(admin)
        ? new Found(open, List.of())
        : new Found(byListed.get(true), byListed.get(false));
  }

  /**
   * The partitions with an open transaction. All partitions have too many producers to describe.
   */
  public static List<TopicPartition> blocked(Admin admin, Collection<TopicPartition> partitions) {
    Map<TopicPartition, OffsetSpec> latest =
        partitions.stream().collect(toMap(each -> each, each -> OffsetSpec.latest()));
    var ends = existing(partitions, admin.listOffsets(latest)::partitionResult);
    ListOffsetsOptions committed = new ListOffsetsOptions(IsolationLevel.READ_COMMITTED);
    var stable = existing(ends.keySet(), admin.listOffsets(latest, committed)::partitionResult);
    return stable.keySet().stream()
        .filter(each -> stable.get(each).offset() < ends.get(each).offset())
        .toList();
  }

  private static Collection<TransactionDescription> describe(Admin admin, List<Open> open) {
    ListTransactionsOptions ofThem =
        new ListTransactionsOptions()
            .filterProducerIds(open.stream().map(o -> o.producer().producerId()).toList());
    List<String> ids =
        await(admin.listTransactions(ofThem).all()).stream()
            .map(TransactionListing::transactionalId)
            .toList();
    return TransactionsCommand.describe(admin, ids).values();
  }

  /** Coordinators silently omit the ids that the user may not describe, so this tries one. */
  private static boolean seesAllIds(Admin admin) {
    try {
      List<TopicDescription> log =
          Topics.existing(admin, List.of(Topic.TRANSACTION_STATE_TOPIC_NAME));
      if (!Topics.partitions(log).values().stream().allMatch(Topics::hasLeader)) {
        return false;
      }
      if (!log.isEmpty()) {
        TransactionsCommand.describe(admin, List.of(Uuid.randomUuid().toString()));
      }
      return true;
    } catch (AuthorizationException e) {
      return false;
    }
  }

  private static List<Open> open(Admin admin, Collection<TopicPartition> partitions) {
    List<Open> open = new ArrayList<>();
    existing(partitions, admin.describeProducers(partitions)::partitionResult)
        .forEach(
            (partition, producers) ->
                producers.activeProducers().stream()
                    .filter(p -> p.currentTransactionStartOffset().isPresent())
                    .forEach(p -> open.add(new Open(partition, p))));
    return open;
  }

  private static <T> Map<TopicPartition, T> existing(
      Collection<TopicPartition> partitions, Function<TopicPartition, KafkaFuture<T>> results) {
    Map<TopicPartition, T> found = new HashMap<>();
    for (TopicPartition each : partitions) {
      try {
        found.put(each, await(results.apply(each)));
      } catch (UnknownTopicOrPartitionException e) {
        // Its topic was deleted after it was listed.
      }
    }
    return found;
  }
}
