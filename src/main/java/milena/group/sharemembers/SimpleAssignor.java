package milena.group.sharemembers;

import static java.util.Comparator.comparing;
import static java.util.Comparator.comparingInt;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import milena.common.TopicIdPartition;
import milena.group.sharemembers.ShareAssignor.Reader;

/**
 * Gives all members that read the same topics equally many partitions. Each partition has one
 * reader; if there are fewer partitions than members, each has equally many readers. Members keep
 * what they had as far as that allows. Members with other subscriptions read the same partitions
 * besides.
 */
final class SimpleAssignor {
  private static final Comparator<TopicIdPartition> ORDER =
      comparing(TopicIdPartition::topicId).thenComparingInt(TopicIdPartition::partition);

  private final List<TopicIdPartition> partitions;
  private final int readersPerPartition;
  private final Map<String, Set<TopicIdPartition>> target = new HashMap<>();

  /** How many partitions each member gets. */
  private final Map<String, Integer> shares = new LinkedHashMap<>();

  /** How many readers each partition has so far. */
  private final Map<TopicIdPartition, Integer> readers = new HashMap<>();

  static Map<String, Set<TopicIdPartition>> assign(Collection<Reader> members) {
    Map<Set<TopicIdPartition>, List<Reader>> alike = new LinkedHashMap<>();
    members.forEach(
        member -> alike.computeIfAbsent(member.partitions(), any -> new ArrayList<>()).add(member));
    Map<String, Set<TopicIdPartition>> target = new HashMap<>();
    alike.forEach(
        (partitions, its) -> target.putAll(new SimpleAssignor(partitions, its).assign(its)));
    return target;
  }

  private SimpleAssignor(Set<TopicIdPartition> all, List<Reader> members) {
    partitions = all.stream().sorted(ORDER).toList();
    int count = partitions.size();
    readersPerPartition = count == 0 ? 0 : (members.size() + count - 1) / count;
    int places = readersPerPartition * count;
    List<Reader> fullestFirst =
        members.stream()
            .sorted(comparingInt(SimpleAssignor::kept).reversed().thenComparing(Reader::memberId))
            .toList();
    for (int k = 0; k < members.size(); k++) {
      int more = k < places % members.size() ? 1 : 0;
      shares.put(fullestFirst.get(k).memberId(), places / members.size() + more);
    }
  }

  private static int kept(Reader member) {
    return (int) member.previous().stream().filter(member.partitions()::contains).count();
  }

  private Map<String, Set<TopicIdPartition>> assign(List<Reader> members) {
    members.forEach(this::keep);
    // First one reader for each partition, then the second one, and so on.
    for (int wanted = 1; wanted <= readersPerPartition; wanted++) {
      for (TopicIdPartition partition : partitions) {
        if (readers.getOrDefault(partition, 0) < wanted) {
          shares.keySet().stream()
              .filter(member -> room(member) > 0 && !target.get(member).contains(partition))
              .max(comparingInt(this::room))
              .ifPresent(member -> give(partition, member));
        }
      }
    }
    return target;
  }

  private void keep(Reader member) {
    target.put(member.memberId(), new HashSet<>());
    member.previous().stream()
        .filter(member.partitions()::contains)
        .sorted(ORDER)
        .filter(partition -> readers.getOrDefault(partition, 0) < readersPerPartition)
        .limit(shares.get(member.memberId()))
        .forEach(partition -> give(partition, member.memberId()));
  }

  private int room(String member) {
    return shares.get(member) - target.get(member).size();
  }

  private void give(TopicIdPartition partition, String member) {
    target.get(member).add(partition);
    readers.merge(partition, 1, Integer::sum);
  }
}
