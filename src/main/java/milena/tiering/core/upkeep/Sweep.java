package milena.tiering.core.upkeep;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import milena.tiering.core.ObjectName;
import milena.tiering.core.TieredPartition;
import org.apache.kafka.common.Uuid;

/**
 * Plans the deletion of remote directories that no topic needs. One sweep marks a directory, and a
 * later sweep empties it. A crash therefore leaves no objects behind, and an operator has time to
 * notice a mistake.
 *
 * @param toMark the marks to put
 * @param toUnmark the marks of directories that are needed again, or gone
 * @param toEmpty the directories whose time is over, each as its topic's first partition
 */
public record Sweep(
    List<UnusedMark> toMark, List<UnusedMark> toUnmark, List<TieredPartition> toEmpty) {

  /**
   * @param directories the names in the cluster's directory
   * @param isNeeded must be decided with metadata that are newer than the list of directories
   * @param delayMs how long a directory stays after it was marked
   */
  public static Sweep plan(
      List<String> directories,
      List<UnusedMark> marks,
      Predicate<TieredPartition> isNeeded,
      long nowMs,
      long delayMs) {
    Map<Uuid, Long> markedMs = new HashMap<>();
    marks.forEach(mark -> markedMs.merge(mark.topicId(), mark.sinceMs(), Math::max));
    Sweep sweep = new Sweep(new ArrayList<>(), new ArrayList<>(marks), new ArrayList<>());
    directories.stream()
        .flatMap(directory -> ObjectName.parseTopic(directory).stream())
        .filter(isNeeded.negate())
        .forEach(
            topic -> {
              Long sinceMs = markedMs.get(topic.topicId());
              if (sinceMs == null) {
                sweep.toMark.add(new UnusedMark(topic.topicId(), nowMs));
              } else if (nowMs - sinceMs >= delayMs) {
                sweep.toEmpty.add(topic);
              }
              sweep.toUnmark.removeIf(mark -> mark.topicId().equals(topic.topicId()));
            });
    return sweep;
  }

  /** Whether Milena may have made an object of this name in a partition's directory. */
  public static boolean isOwn(String name) {
    return ObjectName.parseSegment(name).isPresent()
        || ObjectName.parseNote(name).isPresent()
        || SnapshotObject.parse(name).isPresent();
  }
}
