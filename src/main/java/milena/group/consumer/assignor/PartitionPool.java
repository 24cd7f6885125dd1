package milena.group.consumer.assignor;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import milena.common.TopicIdPartition;
import milena.group.message.GroupTopics.GroupTopic;

/**
 * Pools the partitions of all topics that have the same subscribers. Any subscriber may get any of
 * these partitions, so the topics are balanced as one.
 */
final class PartitionPool {

  /** How many partitions a member has, in all pools. */
  static final class Load {
    private final String memberId;
    private int partitions;

    Load(String memberId) {
      this.memberId = memberId;
    }
  }

  private static final Comparator<Load> FEWEST_FIRST =
      Comparator.<Load>comparingInt(load -> load.partitions).thenComparing(load -> load.memberId);

  private final Map<Load, Deque<TopicIdPartition>> held = new LinkedHashMap<>();
  private final List<TopicIdPartition> unowned = new ArrayList<>();
  private int size;

  PartitionPool(List<Load> readers) {
    readers.forEach(reader -> held.put(reader, new ArrayDeque<>()));
  }

  /**
   * Adds a topic. Its partitions stay with their previous owners that still read it.
   *
   * @param ownerOf the previous owner of a partition, or null
   */
  void add(GroupTopic topic, Function<TopicIdPartition, Load> ownerOf) {
    size += topic.partitions();
    for (int i = 0; i < topic.partitions(); i++) {
      TopicIdPartition partition = new TopicIdPartition(topic.id(), i);
      Load owner = ownerOf.apply(partition);
      if (owner != null && held.containsKey(owner)) {
        give(partition, owner);
      } else {
        unowned.add(partition);
      }
    }
  }

  private void give(TopicIdPartition partition, Load reader) {
    held.get(reader).addLast(partition);
    reader.partitions++;
  }

  double partitionsPerReader() {
    return (double) size / held.size();
  }

  /** Gives each unowned partition to the reader that has the fewest. */
  void handOut() {
    PriorityQueue<Load> readers = new PriorityQueue<>(FEWEST_FIRST);
    readers.addAll(held.keySet());
    for (TopicIdPartition partition : unowned) {
      Load emptiest = readers.remove();
      give(partition, emptiest);
      readers.add(emptiest);
    }
    unowned.clear();
  }

  /**
   * Moves partitions from the fullest to the emptiest readers until they differ by at most one.
   *
   * @return whether any has moved
   */
  boolean balance() {
    TreeSet<Load> takers = new TreeSet<>(FEWEST_FIRST);
    takers.addAll(held.keySet());
    TreeSet<Load> givers = new TreeSet<>(FEWEST_FIRST);
    takers.stream().filter(load -> !held.get(load).isEmpty()).forEach(givers::add);
    boolean hasMoved = false;
    while (!givers.isEmpty() && givers.last().partitions - takers.first().partitions > 1) {
      Load from = givers.pollLast();
      Load to = takers.pollFirst();
      takers.remove(from);
      givers.remove(to);
      from.partitions--;
      give(held.get(from).removeLast(), to);
      takers.add(from);
      takers.add(to);
      givers.add(to);
      if (!held.get(from).isEmpty()) {
        givers.add(from);
      }
      hasMoved = true;
    }
    return hasMoved;
  }

  /** Adds what each reader has in this pool to the target, by member id. */
  void addTo(Map<String, Set<TopicIdPartition>> target) {
    held.forEach((reader, partitions) -> target.get(reader.memberId).addAll(partitions));
  }
}
