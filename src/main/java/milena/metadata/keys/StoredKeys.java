package milena.metadata.keys;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import milena.metadata.AnnouncedKeys;
import milena.metadata.ClusterImage;

/**
 * Lists the key ids that the cluster's stored records need, on disks and in remote storage. Each
 * broker adds what it has found to its {@link AnnouncedKeys announcement}, so the records of a
 * broker that is down still count.
 *
 * @param topicsById some of the topics that have records with each key id
 * @param gaps one clause for each broker whose records may need further keys
 */
public record StoredKeys(SortedMap<String, SortedSet<String>> topicsById, List<String> gaps) {
  /** Entries of an announcement. No key can have such a name. */
  private static final String STORED = "(stored) ";

  private static final String SCAN = "(scan)";
  private static final String COMPLETE = "complete";
  private static final int TOPICS_MAX = 10;

  public static StoredKeys of(ClusterImage image) {
    SortedMap<String, SortedSet<String>> topicsById = new TreeMap<>();
    List<String> gaps = new ArrayList<>();
    for (int broker : new TreeSet<>(image.brokers().keySet())) {
      Map<String, String> announced = AnnouncedKeys.of(image, broker);
      announced.forEach(
          (entry, topics) -> {
            if (entry.startsWith(STORED)) {
              topicsById
                  .computeIfAbsent(entry.substring(STORED.length()), id -> new TreeSet<>())
                  .addAll(List.of(topics.split(",")));
            }
          });
      if (AnnouncedKeys.isInUse(image) && !isComplete(announced)) {
        String gap = announced.getOrDefault(SCAN, "it has not reported yet, or needs an upgrade");
        gaps.add("broker " + broker + ": " + gap);
      }
    }
    return new StoredKeys(topicsById, gaps);
  }

  /** Whether a broker's announcement covers all of its records. */
  public static boolean isComplete(Map<String, String> announced) {
    return COMPLETE.equals(announced.get(SCAN));
  }

  /** The entries of an announcement that come from the broker's scan. */
  public static Map<String, String> entriesIn(Map<String, String> announced) {
    Map<String, String> entries = new HashMap<>(announced);
    entries.keySet().removeIf(entry -> !entry.startsWith(STORED) && !entry.equals(SCAN));
    return entries;
  }

  /**
   * A broker's entries for its next announcement. Only a complete scan removes an id.
   *
   * @param gap why the scan is incomplete
   */
  public static Map<String, String> entries(
      Map<String, String> announced,
      Map<String, SortedSet<String>> topicsById,
      Optional<String> gap) {
    Map<String, String> entries = gap.isPresent() ? entriesIn(announced) : new HashMap<>();
    topicsById.forEach(
        (id, topics) ->
            entries.put(STORED + id, String.join(",", topics.stream().limit(TOPICS_MAX).toList())));
    entries.put(SCAN, gap.orElse(COMPLETE));
    return entries;
  }

  public boolean contains(String id) {
    return topicsById.containsKey(id);
  }

  /** Whether it is certain that no stored record has this key id. */
  public boolean excludes(String id) {
    return gaps.isEmpty() && !contains(id);
  }

  /** The topics that have records with this key id, for a message. */
  public String topics(String id) {
    return contains(id) ? some(topicsById.get(id)) : "";
  }

  /** The first few of these topic names, for a message. */
  public static String some(Set<String> topics) {
    List<String> shown = topics.stream().limit(TOPICS_MAX).toList();
    return String.join(", ", shown) + (shown.size() == TOPICS_MAX ? ", ..." : "");
  }
}
