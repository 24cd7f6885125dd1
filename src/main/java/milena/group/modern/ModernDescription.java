package milena.group.modern;

import java.util.List;
import java.util.Set;

/**
 * Holds the fields that descriptions of consumer, share and streams groups have in common.
 *
 * @param state as ListGroups shows it
 * @param members by member id
 */
public record ModernDescription<M, P>(
    String state, int epoch, int targetEpoch, List<DescribedMember<M, P>> members) {

  public ModernDescription {
    members = List.copyOf(members);
  }

  /**
   * @param said the member's metadata
   */
  public record DescribedMember<M, P>(
      String memberId, M said, CurrentAssignment<P> assignment, Set<P> target) {}
}
