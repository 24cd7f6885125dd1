package milena.group.streams;

import milena.group.message.GroupRequest;
import milena.group.message.GroupResponse;
import milena.group.streams.DescriptionStore.Failure;

/**
 * Defines the requests about the description of a streams group's topology (KIP-1331). Other groups
 * return GROUP_ID_NOT_FOUND.
 */
public sealed interface DescriptionRequest extends GroupRequest {

  /** StreamsGroupTopologyDescriptionUpdate. The response is {@link ToStore}. */
  record Update(String memberId, int topologyEpoch) implements DescriptionRequest {}

  /**
   * The {@link DescriptionStore} has responded.
   *
   * @param topology as in {@link ToStore}
   * @param failure null if it has the description now
   */
  record Stored(Topology topology, Failure failure) implements DescriptionRequest {}

  /** The description store has deleted the description, or has lost it. */
  record Gone() implements DescriptionRequest {}

  /** Asks for the description. The response is {@link Found}. */
  record Find() implements DescriptionRequest {}

  /** Asks whether the group would expire but for its description: {@link ToDelete} says so. */
  record Expire() implements DescriptionRequest {}

  /**
   * The final result of a member's update.
   *
   * @param failure null if the description is stored now
   */
  record Kept(Failure failure) implements GroupResponse {}

  /** The caller must store the description of this topology, and report the result to the group. */
  record ToStore(Topology topology) implements GroupResponse {}

  /**
   * Before the group can end or become another kind, the plugin must delete its description. After
   * {@link Gone}, the request that got this response can be repeated.
   */
  record ToDelete() implements GroupResponse {}

  /**
   * @param storedEpoch the topology epoch to read; negative if no description is stored
   */
  record Found(int storedEpoch) implements GroupResponse {}
}
