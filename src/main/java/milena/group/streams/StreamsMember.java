package milena.group.streams;

import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import milena.group.modern.ModernMember;

/**
 * Holds the metadata of a streams group member.
 *
 * @param instanceId null for a dynamic member
 * @param rackId null when unknown
 * @param topologyEpoch of the topology with which it joined
 * @param processId its instance of the application; an instance has a member for each thread
 * @param endpoint null for none
 * @param clientTags where it runs, for assignors that spread standby tasks
 */
public record StreamsMember(
    String instanceId,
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
      new StreamsMember(null, null, "", "", -1, -1, "", null, Collections.emptySortedMap());

  public StreamsMember {
    clientTags = Collections.unmodifiableSortedMap(new TreeMap<>(clientTags));
  }

  /** The topology names the topics for all members. */
  @Override
  public List<String> topics() {
    return List.of();
  }

  /** As in Kafka, any change of a dynamic member counts. A static one may move to another host. */
  @Override
  public Object subscription() {
    return instanceId == null ? this : Arrays.asList(topologyEpoch, rackId, clientTags, processId);
  }

  /**
   * Where an instance responds to the user's queries about its state ({@code application.server}).
   */
  public record Endpoint(String host, int port) {}
}
