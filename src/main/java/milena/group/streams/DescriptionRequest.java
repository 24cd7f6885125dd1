package milena.group.streams;

import milena.group.message.GroupRequest;
import milena.group.message.GroupResponse;
import milena.group.streams.DescriptionStore.Failure;

/**
 * Requests about the description of a streams group's topology (KIP-1331). Other groups answer
 * GROUP_ID_NOT_FOUND.
 */
public sealed interface DescriptionRequest extends GroupRequest {

  /** StreamsGroupTopologyDescriptionUpdate. The answer is {@link ToStore}. */
  record Update(String memberId, int topologyEpoch) implements DescriptionRequest {}

  /**
   * The {@link DescriptionStore} has answered.
   *
   * @param topology as in {@link ToStore}
   * @param failure null if it has the description now
   */
  record Stored(Topology topology, Failure failure) implements DescriptionRequest {}

  /** The store has deleted the description, or has lost it. */
  record Gone() implements DescriptionRequest {}

  /** Asks for the description. The answer is {@link Found}. */
  record Find() implements DescriptionRequest {}

  /** Asks whether the group would expire but for its description: {@link ToDelete} says so. */
  record Expire() implements DescriptionRequest {}

  /**
   * What the member hears of its update in the end.
   *
   * @param failure null if the store has the description now
   */
  record Kept(Failure failure) implements GroupResponse {}

  /** The store must take the description of this topology, and the group must hear of that. */
  record ToStore(Topology topology) implements GroupResponse {}

  /**
   * Before the group can end or become another kind, the plug-in must delete its description. After
   * {@link Gone}, the request that got this answer can be repeated.
   */
  record ToDelete() implements GroupResponse {}

  /**
   * @param storedEpoch the topology epoch to ask the store for; negative if it has nothing
   */
  record Found(int storedEpoch) implements GroupResponse {}
}
