package milena.group.streams;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import milena.group.modern.ModernEvent.GroupEpoch.Inputs;

/**
 * What the target of a streams group depends on, besides members and topics.
 *
 * @param validTopology the epoch of the topology if all its topics were as they must be; else -1
 * @param settings those that the assignment follows
 */
public record StreamsInputs(int validTopology, SortedMap<String, String> settings)
    implements Inputs {

  static final StreamsInputs NONE = new StreamsInputs(-1, Collections.emptySortedMap());

  public StreamsInputs {
    settings = Collections.unmodifiableSortedMap(new TreeMap<>(settings));
  }
}
