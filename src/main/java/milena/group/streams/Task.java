package milena.group.streams;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Identifies a unit of work: a subtopology, applied to the partitions of its topics that have this
 * number.
 *
 * @param role whether the member processes records, or only keeps a copy of the state
 */
public record Task(Role role, String subtopology, int partition) implements Comparable<Task> {
  private static final Comparator<Task> ORDER =
      Comparator.comparing(Task::role)
          .thenComparing(Task::subtopology)
          .thenComparingInt(Task::partition);

  /** A member's role for a task. Members may name warm-up tasks, but get none. */
  public enum Role {
    ACTIVE,
    STANDBY,
    WARMUP
  }

  public static Task active(String subtopology, int partition) {
    return new Task(Role.ACTIVE, subtopology, partition);
  }

  public static Task standby(String subtopology, int partition) {
    return new Task(Role.STANDBY, subtopology, partition);
  }

  /** The same work in another role. */
  public Task as(Role other) {
    return role == other ? this : new Task(other, subtopology, partition);
  }

  /** The partitions of those tasks that have this role, by subtopology and in order. */
  public static SortedMap<String, List<Integer>> partitions(Collection<Task> tasks, Role role) {
    SortedMap<String, List<Integer>> partitions = new TreeMap<>();
    tasks.stream()
        .filter(task -> task.role() == role)
        .sorted()
        .forEach(
            task ->
                partitions
                    .computeIfAbsent(task.subtopology(), id -> new ArrayList<>())
                    .add(task.partition()));
    return partitions;
  }

  @Override
  public int compareTo(Task other) {
    return ORDER.compare(this, other);
  }
}
