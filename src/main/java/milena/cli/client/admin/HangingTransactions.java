package milena.cli.client.admin;

import static milena.cli.client.Results.await;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.common.TopicPartition;

/**
 * Finds transactions that are open in a partition's log but unknown to every coordinator. Such a
 * transaction never completes, and blocks read_committed consumers.
 */
final class HangingTransactions {
  /** An open transaction of one producer in one partition. */
  record Open(TopicPartition partition, ProducerState producer) {
    long startOffset() {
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

  /** Finds the hanging transactions whose last record is older than {@code beforeMs}. */
  static List<Open> find(Admin admin, Collection<TopicPartition> partitions, long beforeMs) {
    List<Open> open = new ArrayList<>(open(admin, partitions));
    open.removeIf(o -> o.producer().lastTimestamp() >= beforeMs);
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
    // A coordinator forgets a transaction once all logs have its marker, perhaps just now.
    List<Open> still = open(admin, open.stream().map(Open::partition).distinct().toList());
    open.removeIf(o -> still.stream().noneMatch(o::isSame));
    return open;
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
