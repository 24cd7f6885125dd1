package milena.group.streams;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import milena.group.modern.ModernEvent.GroupEpoch.Inputs;

/**
 * Holds the inputs of a streams group's target assignment, besides members and topics. The same
 * record also has the status of the topology's description; a change of that status doesn't bump
 * the group epoch.
 *
 * @param validTopology the epoch of the topology if all its topics were as they must be; else -1
 * @param settings the configs that the assignment follows
 * @param storedDescription the topology epoch whose description the plugin has; -1 for none, -2 if
 *     that isn't sure
 * @param rejectedDescription the one that it has rejected for good; -1 for none
 */
public record StreamsInputs(
    int validTopology,
    SortedMap<String, String> settings,
    int storedDescription,
    int rejectedDescription)
    implements Inputs {

  static final StreamsInputs NONE = new StreamsInputs(-1, Collections.emptySortedMap(), -1, -1);

  public StreamsInputs {
    settings = Collections.unmodifiableSortedMap(new TreeMap<>(settings));
  }

  StreamsInputs with(int topologyEpoch, SortedMap<String, String> inForce) {
    return new StreamsInputs(topologyEpoch, inForce, storedDescription, rejectedDescription);
  }

  StreamsInputs described(int stored, int rejected) {
    return new StreamsInputs(validTopology, settings, stored, rejected);
  }
}
