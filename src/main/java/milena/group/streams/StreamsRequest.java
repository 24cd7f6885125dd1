package milena.group.streams;

import java.util.Set;
import java.util.SortedMap;
import milena.group.message.GroupRequest;
import milena.group.message.GroupType;
import milena.group.modern.CurrentAssignment;
import milena.group.modern.MemberHeartbeat;
import milena.group.streams.StreamsMember.Endpoint;

/** Defines the requests to streams groups. Other groups return GROUP_ID_NOT_FOUND. */
public sealed interface StreamsRequest extends GroupRequest {

  /**
   * StreamsGroupHeartbeat: a member joins, renews its session, or leaves. Null and a negative
   * timeout mean that nothing has changed.
   *
   * @param version of the API; members with 0 don't understand all statuses
   * @param instanceId null for a dynamic member
   * @param endpointEpoch of the endpoints that the member knows
   * @param topology only when it joins
   * @param owned the tasks that the member has now
   * @param endsApplication whether all members must stop
   */
  record Heartbeat(
      int version,
      String memberId,
      int epoch,
      String instanceId,
      int endpointEpoch,
      String rackId,
      String clientId,
      String clientHost,
      int rebalanceTimeoutMs,
      Topology topology,
      Set<Task> owned,
      TaskOffsets offsets,
      String processId,
      Endpoint endpoint,
      SortedMap<String, String> clientTags,
      boolean endsApplication)
      implements StreamsRequest, MemberHeartbeat<StreamsMember, Task> {

    public Heartbeat {
      owned = owned == null ? null : Set.copyOf(owned);
    }

    @Override
    public boolean mayHaveMissed(CurrentAssignment<Task> had) {
      return owned != null && !owned.equals(had.assigned().keySet());
    }

    @Override
    public StreamsMember member(StreamsMember known) {
      StreamsMember before = known == null ? StreamsMember.UNKNOWN : known;
      return new StreamsMember(
          instanceId == null ? before.instanceId() : instanceId,
          rackId == null ? before.rackId() : rackId,
          clientId,
          clientHost,
          rebalanceTimeoutMs < 0 ? before.rebalanceTimeoutMs() : rebalanceTimeoutMs,
          topology == null ? before.topologyEpoch() : topology.epoch(),
          processId == null ? before.processId() : processId,
          endpoint == null && !isJoining() ? before.endpoint() : endpoint,
          clientTags == null ? before.clientTags() : clientTags);
    }

    @Override
    public GroupType joins() {
      return isJoining() ? GroupType.STREAMS : null;
    }
  }
}
