package milena.common.config;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import milena.common.Outcome;
import milena.common.config.BrokerConfig.Ignored;

/**
 * Selects the valid dynamic settings. Invalid stored ones are ignored: they must neither stop a
 * node nor lock out the clients that could correct them.
 *
 * @param ignored the invalid settings
 */
record DynamicSettings(ConfigLayers layers, List<Ignored> ignored) {

  private record Entry(boolean ofBroker, String name, String value) {}

  static DynamicSettings of(ConfigLayers requested) {
    List<Entry> entries = new ArrayList<>();
    List<Ignored> ignored = new ArrayList<>();
    new TreeMap<>(requested.ofBroker())
        .forEach((name, value) -> admit(new Entry(true, name, value), entries, ignored));
    new TreeMap<>(requested.ofCluster())
        .forEach((name, value) -> admit(new Entry(false, name, value), entries, ignored));
    List<String> conflicts = conflicts(requested, entries);
    while (!conflicts.isEmpty() && !entries.isEmpty()) {
      Entry mostConflicting = mostConflicting(requested, entries, conflicts);
      entries.remove(mostConflicting);
      ignored.add(new Ignored(mostConflicting.name(), mostConflicting.value(), conflicts.get(0)));
      conflicts = conflicts(requested, entries);
    }
    return new DynamicSettings(layers(requested, entries), List.copyOf(ignored));
  }

  private static void admit(Entry entry, List<Entry> entries, List<Ignored> ignored) {
    Outcome outcome = DynamicRules.check(entry.name(), entry.value(), entry.ofBroker());
    if (outcome.ok()) {
      entries.add(entry);
    } else {
      ignored.add(new Ignored(entry.name(), entry.value(), outcome.message()));
    }
  }

  /** The entry whose removal leaves the fewest conflicts, or at least other ones. */
  private static Entry mostConflicting(
      ConfigLayers requested, List<Entry> entries, List<String> conflicts) {
    Entry mostConflicting = entries.get(0);
    int fewest = Integer.MAX_VALUE;
    for (Entry each : entries) {
      List<Entry> others = new ArrayList<>(entries);
      others.remove(each);
      List<String> left = conflicts(requested, others);
      int weight = 2 * left.size() + (left.equals(conflicts) ? 1 : 0);
      if (weight < fewest) {
        fewest = weight;
        mostConflicting = each;
      }
    }
    return mostConflicting;
  }

  private static List<String> conflicts(ConfigLayers requested, List<Entry> entries) {
    return BrokerConfigParser.conflicts(layers(requested, entries));
  }

  private static ConfigLayers layers(ConfigLayers requested, List<Entry> entries) {
    Map<String, String> ofCluster = new HashMap<>();
    Map<String, String> ofBroker = new HashMap<>();
    entries.forEach(
        each -> (each.ofBroker() ? ofBroker : ofCluster).put(each.name(), each.value()));
    return requested.with(ofCluster, ofBroker);
  }
}
