package milena.group.modern;

import java.util.function.Function;
import milena.group.message.GroupRequest.CommitOffsets;
import milena.group.message.GroupRequest.CommitOffsets.OffsetToCommit;
import milena.group.message.GroupRequest.FetchOffsets;
import org.apache.kafka.common.protocol.Errors;

/**
 * Decides by their ids and epochs who may send heartbeats, commit offsets and read them.
 *
 * @param maxSize the most members that the group may have
 */
public record Admission<M extends ModernMember, P>(GroupState<M, P> state, int maxSize) {

  /** NONE if the sender is a member as the group knows it, or may become one. */
  public Errors check(MemberHeartbeat<M, P> request) {
    return check(request, state.member(request.memberId()) != null);
  }

  /** The same, for kinds in which the member id alone doesn't make the sender a member. */
  public Errors check(MemberHeartbeat<M, P> request, boolean isMember) {
    if (!request.isJoining() && state.epoch() == 0) {
      return Errors.GROUP_ID_NOT_FOUND;
    }
    if (isMember) {
      boolean leaves = request.epoch() < MemberHeartbeat.JOINS;
      return leaves
              || state.assignment(request.memberId()).accepts(request.epoch(), request.owned())
          ? Errors.NONE
          : Errors.FENCED_MEMBER_EPOCH;
    }
    if (!request.isJoining()) {
      return Errors.UNKNOWN_MEMBER_ID;
    }
    return state.members().size() < maxSize ? Errors.NONE : Errors.GROUP_MAX_SIZE_REACHED;
  }

  /**
   * A member that has missed its last epoch may still commit for what has been its own since
   * before.
   *
   * @param unitOf what a member must have to commit this offset; null if nobody can have that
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
    Assignment<P> assignment = state.assignment(commit.memberId());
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
