package milena.group.modern;

import java.util.function.Function;
import milena.group.message.GroupRequest.CommitOffsets;
import milena.group.message.GroupRequest.CommitOffsets.OffsetToCommit;
import milena.group.message.GroupRequest.FetchOffsets;
import org.apache.kafka.common.protocol.Errors;

/**
 * Validates the member id and epoch of heartbeats, offset commits and offset fetches.
 *
 * @param maxSize the most members that the group may have
 */
public record MemberValidation<M extends ModernMember, P>(GroupState<M, P> state, int maxSize) {

  /** NONE if the sender is a member as the group knows it, or may become one. */
  public Errors check(MemberHeartbeat<M, P> request) {
    M member = state.member(request.memberId());
    boolean isMember =
        member != null
            && (request.instanceId() == null || request.instanceId().equals(member.instanceId()));
    String holder = isMember ? null : state.idOf(request.instanceId());
    if (holder != null) {
      return checkSuccessor(request, holder);
    }
    if (!request.isJoining() && !state.isStored()) {
      return Errors.GROUP_ID_NOT_FOUND;
    }
    if (isMember) {
      return request.isLeaving()
              || state.assignment(request.memberId()).accepts(request.epoch(), request.owned())
          ? Errors.NONE
          : Errors.FENCED_MEMBER_EPOCH;
    }
    if (!request.isJoining()) {
      return Errors.UNKNOWN_MEMBER_ID;
    }
    return state.members().size() < maxSize ? Errors.NONE : Errors.GROUP_MAX_SIZE_REACHED;
  }

  /** Another member id has the sender's instance id: an earlier process, or a twin. */
  private Errors checkSuccessor(MemberHeartbeat<M, P> request, String holder) {
    if (!request.isJoining()) {
      return Errors.FENCED_INSTANCE_ID;
    }
    return state.isAway(holder) || state.member(holder).isClassic()
        ? Errors.NONE
        : Errors.UNRELEASED_INSTANCE_ID;
  }

  /**
   * A member that has missed its last epoch may still commit for partitions that it already owned.
   *
   * @param unitOf the partition or task that a member must own to commit this offset; null if no
   *     member can own it
   */
  Errors checkCommit(
      CommitOffsets commit, boolean inTransaction, Function<OffsetToCommit, P> unitOf) {
    int epoch = commit.generation();
    if (epoch < 0 && state.members().isEmpty()) {
      return Errors.NONE;
    }
    if (inTransaction && epoch < 0 && commit.memberId().isEmpty() && commit.instanceId() == null) {
      return Errors.NONE; // older producers can't say for which member they commit
    }
    M member = state.member(commit.memberId());
    if (member == null) {
      return Errors.UNKNOWN_MEMBER_ID;
    }
    if (!inTransaction && !commit.understandsGroupNotFound() && !member.isClassic()) {
      return Errors.UNSUPPORTED_VERSION; // nor does the client understand the errors below
    }
    CurrentAssignment<P> assignment = state.assignment(commit.memberId());
    boolean isFine =
        epoch == assignment.epoch()
            || epoch < assignment.epoch()
                && commit.offsets().stream()
                    .map(unitOf)
                    .allMatch(unit -> unit != null && assignment.holdsSince(epoch, unit));
    return isFine ? Errors.NONE : stale(member);
  }

  Errors checkFetch(FetchOffsets fetch) {
    if (fetch.memberId() == null && fetch.memberEpoch() < 0) {
      return Errors.NONE;
    }
    M member = state.member(fetch.memberId());
    if (member == null) {
      return Errors.UNKNOWN_MEMBER_ID;
    }
    return fetch.memberEpoch() == state.assignment(fetch.memberId()).epoch()
        ? Errors.NONE
        : stale(member);
  }

  private static Errors stale(ModernMember member) {
    return member.isClassic() ? Errors.ILLEGAL_GENERATION : Errors.STALE_MEMBER_EPOCH;
  }
}
