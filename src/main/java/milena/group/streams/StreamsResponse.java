package milena.group.streams;

import java.util.List;
import java.util.Map;
import java.util.Set;
import milena.group.message.GroupResponse;
import milena.group.modern.ModernDescription;
import milena.group.streams.Topology.InternalTopic;

/**
 * Defines the responses to {@link StreamsRequest}s. Errors are a {@link GroupResponse.Rejected}.
 */
public sealed interface StreamsResponse extends GroupResponse {

  /**
   * @param epoch the member's; negative when it has left
   * @param statuses what the member must know about the group
   * @param assigned the member's tasks; null for no change
   * @param endpointEpoch is another when the endpoints or their partitions have changed
   * @param endpoints null if the member knows them
   * @param missing topics that must be created for the application
   * @param asksForDescription whether the member should send the description of its topology
   */
  record Heartbeat(
      int epoch,
      int intervalMs,
      List<GroupStatus> statuses,
      Set<Task> assigned,
      int endpointEpoch,
      List<EndpointPartitions> endpoints,
      List<InternalTopic> missing,
      boolean asksForDescription)
      implements StreamsResponse {
    public Heartbeat {
      statuses = List.copyOf(statuses);
      missing = List.copyOf(missing);
    }
  }

  /**
   * @param topology with the numbers of partitions if the topics are as they must be
   * @param offsets what members have reported, by member id
   */
  record Described(
      ModernDescription<StreamsMember, Task> description,
      Topology topology,
      Map<String, TaskOffsets> offsets)
      implements StreamsResponse {}
}
