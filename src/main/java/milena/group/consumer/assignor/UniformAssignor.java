package milena.group.consumer.assignor;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import milena.common.TopicIdPartition;
import milena.group.consumer.assignor.PartitionPool.Load;
import milena.group.message.GroupTopics;
import milena.group.message.GroupTopics.GroupTopic;

/**
 * Gives all members equally many partitions, as far as their subscriptions allow, and moves as few
 * partitions as that takes. Members keep what they had, the rest goes to those with the fewest, and
 * then partitions move from the fullest to the emptiest.
 */
public final class UniformAssignor implements Assignor {

  /** With mixed subscriptions, a move in one pool may make room for moves in another. */
  private static final int MAX_ROUNDS = 16;

  @Override
  public Map<String, Set<TopicIdPartition>> assign(List<Subscriber> members, GroupTopics topics) {
    List<PartitionPool> pools = pools(members);
    pools.sort(Comparator.comparingDouble(PartitionPool::partitionsPerReader).reversed());
    pools.forEach(PartitionPool::handOut);
    boolean hasMoved = true;
    for (int round = 0; hasMoved && round < MAX_ROUNDS; round++) {
      hasMoved = false;
      for (PartitionPool pool : pools) {
        hasMoved |= pool.balance();
      }
    }
    Map<String, Set<TopicIdPartition>> target = new HashMap<>();
    members.forEach(member -> target.put(member.memberId(), new HashSet<>()));
    pools.forEach(pool -> pool.addTo(target));
    return target;
  }

  private static List<PartitionPool> pools(List<Subscriber> members) {
    Map<TopicIdPartition, Load> owners = new HashMap<>();
    Map<GroupTopic, List<Load>> readers = new LinkedHashMap<>();
    for (Subscriber member : members) {
      Load load = new Load(member.memberId());
      member.previous().forEach(partition -> owners.put(partition, load));
      for (GroupTopic topic : member.topics()) {
        readers.computeIfAbsent(topic, t -> new ArrayList<>()).add(load);
      }
    }
    Map<List<Load>, PartitionPool> pools = new LinkedHashMap<>();
    readers.forEach(
        (topic, loads) -> pools.computeIfAbsent(loads, PartitionPool::new).add(topic, owners::get));
    return new ArrayList<>(pools.values());
  }
}
