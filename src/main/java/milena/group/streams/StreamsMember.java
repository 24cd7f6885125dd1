package milena.group.streams;

import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import milena.group.modern.ModernMember;

/**
 * What a member has said about itself.
 *
 * @param rackId null when unknown
 * @param topologyEpoch of the topology with which it joined
 * @param processId its instance of the application; an instance has a member for each thread
 * @param endpoint null for none
 * @param clientTags for placing standby tasks; shown, and not used yet
 */
public record StreamsMember(
    String rackId,
    String clientId,
    String clientHost,
    int rebalanceTimeoutMs,
    int topologyEpoch,
    String processId,
    Endpoint endpoint,
    SortedMap<String, String> clientTags)
    implements ModernMember {

  static final StreamsMember UNKNOWN =
      new StreamsMember(null, "", "", -1, -1, "", null, Collections.emptySortedMap());

  public StreamsMember {
    clientTags = Collections.unmodifiableSortedMap(new TreeMap<>(clientTags));
  }

  /** The topology names the topics for all members. */
  @Override
  public List<String> topics() {
    return List.of();
  }

  /** As in Kafka, any change of a member begins a new group epoch. */
  @Override
  public Object subscription() {
    return this;
  }

  /** Where an instance answers the user's queries about its state ({@code application.server}). */
  public record Endpoint(String host, int port) {}
}
