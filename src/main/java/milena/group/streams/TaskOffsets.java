package milena.group.streams;

import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Reports how up to date a member's local state stores are. The numbers are sums over a task's
 * changelog partitions, and the tasks have the role ACTIVE. They are never stored.
 *
 * @param offsets up to which the member has the state; in a heartbeat, null for no change
 * @param endOffsets where the changelogs end, as far as the member knows; likewise
 */
public record TaskOffsets(SortedMap<Task, Long> offsets, SortedMap<Task, Long> endOffsets) {

  /**
   * The most tasks that are kept of a report. The assignor places others as if they had no state.
   */
  static final int TASKS_MAX = 10_000;

  static final TaskOffsets NONE =
      new TaskOffsets(Collections.emptySortedMap(), Collections.emptySortedMap());

  /** These offsets after a heartbeat. A disk may have state of subtopologies that are gone. */
  TaskOffsets with(TaskOffsets report, Topology topology) {
    return new TaskOffsets(
        report.offsets == null ? offsets : kept(report.offsets, topology),
        report.endOffsets == null ? endOffsets : kept(report.endOffsets, topology));
  }

  private static SortedMap<Task, Long> kept(SortedMap<Task, Long> reported, Topology topology) {
    Map<String, String> ids = new HashMap<>(); // all tasks share these texts, which may be long
    topology.subtopologies().forEach(each -> ids.put(each.id(), each.id()));
    SortedMap<Task, Long> kept = new TreeMap<>();
    reported.forEach(
        (task, offset) -> {
          String id = ids.get(task.subtopology());
          if (id != null && kept.size() < TASKS_MAX) {
            kept.put(Task.active(id, task.partition()), offset);
          }
        });
    return Collections.unmodifiableSortedMap(kept);
  }
}
