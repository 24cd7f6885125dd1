package milena.cli.client.admin;

import static java.util.stream.Collectors.toMap;
import static java.util.stream.Collectors.toSet;
import static milena.cli.client.Results.await;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import milena.cli.client.Configs;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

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
   * Finds the hanging transactions. One whose producer no coordinator lists counts only when it is
   * older than any timeout: its coordinator may be offline, or its id hidden from this user.
   */
  public static List<Open> find(Admin admin, Collection<TopicPartition> partitions) {
    return find(
        admin,
        blocked(admin, partitions),
        () -> System.currentTimeMillis() - largestTimeoutMs(admin));
  }

  /**
   * @param beforeMs a transaction whose producer no coordinator lists counts if its last record is
   *     older
   */
  static List<Open> find(
      Admin admin, Collection<TopicPartition> partitions, LongSupplier beforeMs) {
    List<Open> open = open(admin, partitions);
    if (open.isEmpty()) {
      return open;
    }
    ListTransactionsOptions ofThem =
        new ListTransactionsOptions()
            .filterProducerIds(open.stream().map(o -> o.producer().producerId()).toList());
    List<String> ids =
        await(admin.listTransactions(ofThem).all()).stream()
            .map(TransactionListing::transactionalId)
            .toList();
    Collection<TransactionDescription> known = TransactionsCommand.describe(admin, ids).values();
    open.removeIf(o -> o.isKnownTo(known));
    Set<Long> listed = known.stream().map(TransactionDescription::producerId).collect(toSet());
    Predicate<Open> isUnlisted = o -> !listed.contains(o.producer().producerId());
    if (open.stream().anyMatch(isUnlisted)) {
      long oldMs = beforeMs.getAsLong();
      open.removeIf(isUnlisted.and(o -> o.producer().lastTimestamp() >= oldMs));
    }
    // A coordinator forgets a transaction once all logs have its marker, perhaps just now.
    List<Open> still = open(admin, open.stream().map(Open::partition).distinct().toList());
    open.removeIf(o -> still.stream().noneMatch(o::isSame));
    return open;
  }

  /** The partitions with an open transaction. Their producers are too many to describe all. */
  private static List<TopicPartition> blocked(Admin admin, Collection<TopicPartition> partitions) {
    Map<TopicPartition, OffsetSpec> latest =
        partitions.stream().collect(toMap(each -> each, each -> OffsetSpec.latest()));
    var ends = await(admin.listOffsets(latest).all());
    var stable =
        await(
            admin.listOffsets(latest, new ListOffsetsOptions(IsolationLevel.READ_COMMITTED)).all());
    return partitions.stream()
        .filter(each -> stable.get(each).offset() < ends.get(each).offset())
        .toList();
  }

  private static long largestTimeoutMs(Admin admin) {
    List<ConfigResource> brokers =
        await(admin.describeCluster().nodes()).stream()
            .map(node -> Configs.broker(node.id()))
            .toList();
    return await(admin.describeConfigs(brokers).all()).values().stream()
        .mapToLong(config -> Long.parseLong(config.get("transaction.max.timeout.ms").value()))
        .max()
        .orElse(0);
  }

  private static List<Open> open(Admin admin, Collection<TopicPartition> partitions) {
    List<Open> open = new ArrayList<>();
    await(admin.describeProducers(partitions).all())
        .forEach(
            (partition, producers) ->
                producers.activeProducers().stream()
                    .filter(p -> p.currentTransactionStartOffset().isPresent())
                    .forEach(p -> open.add(new Open(partition, p))));
    return open;
  }
}
