package milena.metadata;

import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import milena.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;

/**
 * Records where the replicas of a {@link DeletedTopic} were. Brokers keep their files for as long
 * as the metadata has it.
 */
public record DeletedAssignment(List<Replicas> partitions) {

  /**
   * The replicas of one partition.
   *
   * @param complete those that had all committed records
   */
  public record Replicas(List<Integer> all, List<Integer> complete) {

    /** A reassignment is cancelled, unless only its new replicas are complete. */
    static Replicas of(ClusterImage image, TopicIdPartition id) {
      PartitionImage partition = image.partition(id);
      // An undeleted partition may not have elected a leader yet.
      Set<Integer> complete =
          new TreeSet<>(RecoveryEntries.of(image, id).ints(RecoveryEntries.KEPT));
      complete.addAll(partition.isr());
      complete.addAll(partition.elr());
      List<Integer> before = partition.replicasBefore();
      List<Integer> all = Collections.disjoint(before, complete) ? partition.replicas() : before;
      return new Replicas(all, complete.stream().filter(all::contains).toList());
    }
  }

  static DeletedAssignment of(ClusterImage image, TopicImage topic) {
    return new DeletedAssignment(
        IntStream.range(0, topic.partitions().size())
            .mapToObj(i -> Replicas.of(image, new TopicIdPartition(topic.id(), i)))
            .toList());
  }

  /**
   * Returns a partition on its old brokers; empty if none of them is registered any more. It has no
   * leader until the controller has compared the logs, because any broker may have lost its files.
   */
  public Optional<PartitionImage> restored(ClusterImage image, int index, int epoch) {
    Replicas old = partitions.get(index);
    List<Integer> replicas = old.all.stream().filter(image.brokers()::containsKey).toList();
    return replicas.isEmpty()
        ? Optional.empty()
        : Optional.of(withoutLeader(replicas, List.of(), epoch));
  }

  /** The partitions with their old replicas, of which the complete ones are eligible. */
  List<PartitionImage> atDeletion(int epoch) {
    return partitions.stream().map(old -> withoutLeader(old.all, old.complete, epoch)).toList();
  }

  private static PartitionImage withoutLeader(
      List<Integer> replicas, List<Integer> elr, int epoch) {
    List<Uuid> unknown = Collections.nCopies(replicas.size(), Uuid.ZERO_UUID);
    return new PartitionImage(
        replicas, unknown, List.of(), elr, PartitionImage.NO_LEADER, epoch, epoch);
  }

  /** A word such as {@code 1,2,3/1,2} for each partition. */
  String format() {
    return partitions.stream()
        .map(each -> format(each.all) + "/" + format(each.complete))
        .collect(Collectors.joining(" "));
  }

  private static String format(List<Integer> brokers) {
    return brokers.stream().map(String::valueOf).collect(Collectors.joining(","));
  }

  static DeletedAssignment parse(String text) {
    return new DeletedAssignment(
        Arrays.stream(text.split(" "))
            .map(word -> word.split("/", -1))
            .map(lists -> new Replicas(parseBrokers(lists[0]), parseBrokers(lists[1])))
            .toList());
  }

  private static List<Integer> parseBrokers(String list) {
    return list.isEmpty()
        ? List.of()
        : Arrays.stream(list.split(",")).map(Integer::valueOf).toList();
  }
}
