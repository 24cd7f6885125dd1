package milena.group.streams;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import milena.group.modern.ModernEvent.GroupEpoch.Inputs;

/**
 * What the target of a streams group depends on, besides members and topics. The same record also
 * says what became of the topology's description; a change of that begins no group epoch.
 *
 * @param validTopology the epoch of the topology if all its topics were as they must be; else -1
 * @param settings those that the assignment follows
 * @param storedDescription the topology epoch whose description the plug-in has; -1 for none, -2 if
 *     that isn't sure
 * @param refusedDescription the one that it has refused for good; -1 for none
 */
public record StreamsInputs(
    int validTopology,
    SortedMap<String, String> settings,
    int storedDescription,
    int refusedDescription)
    implements Inputs {

  static final StreamsInputs NONE = new StreamsInputs(-1, Collections.emptySortedMap(), -1, -1);

  public StreamsInputs {
    settings = Collections.unmodifiableSortedMap(new TreeMap<>(settings));
  }

  StreamsInputs with(int topologyEpoch, SortedMap<String, String> inForce) {
    return new StreamsInputs(topologyEpoch, inForce, storedDescription, refusedDescription);
  }

  StreamsInputs described(int stored, int refused) {
    return new StreamsInputs(validTopology, settings, stored, refused);
  }
}
