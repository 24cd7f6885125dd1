package milena.metadata.decision;

import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import milena.metadata.BrokerImage;
import milena.metadata.ClusterImage;
import milena.metadata.PartitionImage;
import milena.metadata.TopicImage;
import org.apache.kafka.common.Uuid;

/**
 * Records where the replicas of a {@link DeletedTopic} were. Brokers keep their files for as long
 * as the metadata has it.
 *
 * @param brokerEpoch the highest broker epoch at the deletion
 */
public record DeletedAssignment(List<Replicas> partitions, long brokerEpoch) {

  /**
   * The replicas of one partition.
   *
   * @param complete those that had all committed records
   */
  public record Replicas(List<Integer> all, List<Integer> complete) {

    /** A reassignment is cancelled, unless only its new replicas are complete. */
    static Replicas of(PartitionImage partition) {
      List<Integer> complete = partition.isr().isEmpty() ? partition.elr() : partition.isr();
      List<Integer> before = partition.replicasBefore();
      List<Integer> all = Collections.disjoint(before, complete) ? partition.replicas() : before;
      // The last leader comes first, because only it may have records acknowledged with acks=1.
      return new Replicas(
          all,
          complete.stream()
              .filter(all::contains)
              .sorted(Comparator.comparing(broker -> broker != partition.leader()))
              .toList());
    }
  }

  static DeletedAssignment of(ClusterImage image, TopicImage topic) {
    return new DeletedAssignment(
        topic.partitions().stream().map(Replicas::of).toList(),
        image.brokers().values().stream().mapToLong(BrokerImage::epoch).max().orElse(-1));
  }

  /**
   * Returns a partition on its old brokers; empty if none of them is registered any more. A broker
   * that has restarted since the deletion may have lost records unnoticed, so it isn't in sync.
   * Without an in-sync replica, the controller compares the logs.
   */
  Optional<PartitionImage> restored(ClusterImage image, int index, int epoch) {
    Replicas old = partitions.get(index);
    List<Integer> replicas = old.all.stream().filter(image.brokers()::containsKey).toList();
    List<Integer> isr =
        old.complete.stream()
            .map(image.brokers()::get)
            .filter(broker -> broker != null && broker.active() && broker.epoch() <= brokerEpoch)
            .map(BrokerImage::id)
            .toList();
    int leader = isr.isEmpty() ? PartitionImage.NO_LEADER : isr.get(0);
    List<Uuid> unknown = Collections.nCopies(replicas.size(), Uuid.ZERO_UUID);
    return replicas.isEmpty()
        ? Optional.empty()
        : Optional.of(new PartitionImage(replicas, unknown, isr, List.of(), leader, epoch, epoch));
  }

  /** The broker epoch, then a word such as {@code 1,2,3/2,1} for each partition. */
  String format() {
    return partitions.stream()
        .map(each -> format(each.all) + "/" + format(each.complete))
        .collect(Collectors.joining(" ", brokerEpoch + " ", ""));
  }

  private static String format(List<Integer> brokers) {
    return brokers.stream().map(String::valueOf).collect(Collectors.joining(","));
  }

  static DeletedAssignment parse(String text) {
    String[] words = text.split(" ");
    return new DeletedAssignment(
        Arrays.stream(words, 1, words.length)
            .map(word -> word.split("/", -1))
            .map(lists -> new Replicas(parseBrokers(lists[0]), parseBrokers(lists[1])))
            .toList(),
        Long.parseLong(words[0]));
  }

  private static List<Integer> parseBrokers(String list) {
    return list.isEmpty()
        ? List.of()
        : Arrays.stream(list.split(",")).map(Integer::valueOf).toList();
  }
}
