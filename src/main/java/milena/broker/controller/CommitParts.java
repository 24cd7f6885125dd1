package milena.broker.controller;

import java.util.ArrayList;
import java.util.List;
import milena.broker.raft.MetadataLog;
import milena.metadata.ClusterEvent.ConfigsReplaced;
import milena.metadata.HiddenConfig;
import milena.metadata.MetadataEvent;
import milena.metadata.TopicEvent.PartitionChanged;

/**
 * Splits a decision that is too large for one commit. Some decisions grow with the cluster: when a
 * broker stops, starts or dies, all its partitions change. A split happens only before a partition
 * change or a deleted topic's entry, so a new topic is never separated from its configs.
 *
 * <p>A controller that fails between two commits leaves the rest undecided. So a decision changes
 * the partitions before it records the cause: the sender retries, and the next controller decides
 * the rest. Only events that make replicas electable, such as a broker's return, come first. Each
 * new controller elects the leaders that are still missing.
 */
final class CommitParts {
  private CommitParts() {}

  /** The commits, in order; none if these events can't be divided so that each fits. */
  static List<List<MetadataEvent>> of(List<MetadataEvent> events) {
    if (MetadataLog.isOneCommit(events)) {
      return List.of(events);
    }
    int cut = cut(events);
    List<List<MetadataEvent>> first = cut == 0 ? List.of() : of(events.subList(0, cut));
    List<List<MetadataEvent>> rest =
        first.isEmpty() ? List.of() : of(events.subList(cut, events.size()));
    if (rest.isEmpty()) {
      return List.of();
    }
    List<List<MetadataEvent>> all = new ArrayList<>(first);
    all.addAll(rest);
    return all;
  }

  /** Adds an event to the end of the first commit, or commits it beforehand if it doesn't fit. */
  static List<List<MetadataEvent>> withInFirst(
      List<List<MetadataEvent>> commits, MetadataEvent event) {
    List<MetadataEvent> first = new ArrayList<>(commits.get(0));
    first.add(event);
    List<List<MetadataEvent>> all = new ArrayList<>(commits);
    if (MetadataLog.isOneCommit(first)) {
      all.set(0, first);
    } else {
      all.add(0, List.of(event));
    }
    return all;
  }

  /** The place nearest to the middle where a commit may begin; 0 if there is none. */
  private static int cut(List<MetadataEvent> events) {
    int middle = events.size() / 2;
    for (int distance = 0; distance <= middle; distance++) {
      for (int place : new int[] {middle - distance, middle + distance}) {
        if (place > 0 && place < events.size() && mayBeginCommit(events.get(place))) {
          return place;
        }
      }
    }
    return 0;
  }

  private static boolean mayBeginCommit(MetadataEvent event) {
    return event instanceof PartitionChanged
        || event instanceof ConfigsReplaced replaced
            && HiddenConfig.isDeletedTopic(replaced.resource());
  }
}
