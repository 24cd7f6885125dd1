package milena.group.consumer.assignor;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import milena.common.TopicIdPartition;
import milena.group.consumer.assignor.Assignor.Subscriber;
import milena.group.message.GroupTopics.GroupTopic;
import milena.testing.SeedRule;
import org.apache.kafka.common.Uuid;
import org.junit.Rule;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class AssignorTest extends JUnitSuite {
  @Rule public final SeedRule seeds = new SeedRule();

  private static GroupTopic topic(int number, int partitions) {
    return new GroupTopic(new Uuid(0, number), "t" + number, partitions);
  }

  private static TopicIdPartition partition(GroupTopic topic, int partition) {
    return new TopicIdPartition(topic.id(), partition);
  }

  private static Subscriber member(String id, String instanceId, GroupTopic... topics) {
    return new Subscriber(id, instanceId, null, List.of(topics), Set.of());
  }

  @Test
  public void rangeJoinsEqualPartitionsOfEqualTopics() {
    GroupTopic left = topic(1, 3);
    GroupTopic right = topic(2, 3);
    Map<String, Set<TopicIdPartition>> target =
        new RangeAssignor()
            .assign(List.of(member("a", null, left, right), member("b", "x", left, right)), null);
    assertEquals(
        Set.of(partition(left, 0), partition(left, 1), partition(right, 0), partition(right, 1)),
        target.get("b")); // static members come first
    assertEquals(Set.of(partition(left, 2), partition(right, 2)), target.get("a"));
  }

  /** Subscriptions change at random; after each change, all is assigned, balanced and sticky. */
  @Test
  public void uniformBalancesAndMovesLittle() {
    Random random = seeds.random();
    for (int round = 0; round < 200; round++) {
      List<GroupTopic> topics = new ArrayList<>();
      for (int i = 0; i < 1 + random.nextInt(5); i++) {
        topics.add(topic(i, 1 + random.nextInt(20)));
      }
      Map<String, Set<TopicIdPartition>> target = new TreeMap<>();
      for (int change = 0; change < 5; change++) {
        boolean isLeaving = target.size() > 1 && random.nextBoolean();
        if (isLeaving) {
          target.remove("m" + random.nextInt(target.size()));
        } else {
          target.putIfAbsent("m" + random.nextInt(9), Set.of());
        }
        target = checkedStep(topics, target);
      }
    }
  }

  private static Map<String, Set<TopicIdPartition>> checkedStep(
      List<GroupTopic> topics, Map<String, Set<TopicIdPartition>> before) {
    if (before.isEmpty()) {
      return before;
    }
    List<Subscriber> members = new ArrayList<>();
    before.forEach((id, previous) -> members.add(new Subscriber(id, null, null, topics, previous)));
    Map<String, Set<TopicIdPartition>> after =
        new TreeMap<>(new UniformAssignor().assign(members, null));
    Set<TopicIdPartition> all = new HashSet<>();
    after.values().forEach(its -> its.forEach(p -> assertTrue("one owner", all.add(p))));
    int total = topics.stream().mapToInt(GroupTopic::partitions).sum();
    assertEquals("all are assigned", total, all.size());
    int share = total / members.size();
    int moved = 0;
    int least = 0;
    for (Map.Entry<String, Set<TopicIdPartition>> member : after.entrySet()) {
      int size = member.getValue().size();
      assertTrue("balanced: " + after, size == share || size == share + 1);
      Set<TopicIdPartition> kept = new HashSet<>(before.get(member.getKey()));
      int had = kept.size();
      kept.retainAll(member.getValue());
      moved += had - kept.size();
      least += Math.max(0, had - size);
    }
    assertEquals("members only lose what is too much", least, moved);
    return after;
  }

  @Test
  public void uniformBalancesMixedSubscriptions() {
    Random random = seeds.random();
    for (int round = 0; round < 200; round++) {
      List<GroupTopic> topics = new ArrayList<>();
      for (int i = 0; i < 6; i++) {
        topics.add(topic(i, 1 + random.nextInt(12)));
      }
      List<Subscriber> members = new ArrayList<>();
      Map<String, List<GroupTopic>> subscriptions = new HashMap<>();
      for (int i = 0; i < 1 + random.nextInt(8); i++) {
        List<GroupTopic> wanted = topics.stream().filter(t -> random.nextBoolean()).toList();
        subscriptions.put("m" + i, wanted);
        members.add(new Subscriber("m" + i, null, null, wanted, Set.of()));
      }
      Map<String, Set<TopicIdPartition>> target = new UniformAssignor().assign(members, null);
      Set<TopicIdPartition> all = new HashSet<>();
      target.forEach(
          (id, its) ->
              its.forEach(
                  p -> {
                    assertTrue("one owner", all.add(p));
                    assertTrue(
                        "subscribed",
                        subscriptions.get(id).stream().anyMatch(t -> t.id().equals(p.topicId())));
                  }));
      for (GroupTopic topic : topics) {
        List<String> readers =
            subscriptions.keySet().stream()
                .filter(id -> subscriptions.get(id).contains(topic))
                .sorted(Comparator.comparingInt(id -> target.get(id).size()))
                .toList();
        for (int i = 0; i < topic.partitions() && !readers.isEmpty(); i++) {
          TopicIdPartition partition = partition(topic, i);
          String owner =
              readers.stream().filter(id -> target.get(id).contains(partition)).findFirst().get();
          assertTrue(
              "no single move helps",
              target.get(owner).size() - target.get(readers.get(0)).size() <= 1);
        }
      }
    }
  }
}
