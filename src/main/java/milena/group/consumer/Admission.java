package milena.group.consumer;

import milena.group.consumer.ConsumerRequest.Heartbeat;
import milena.group.message.ConsumerEvent.ConsumerMember;
import milena.group.message.GroupResponse.Refused;
import org.apache.kafka.common.protocol.Errors;

/**
 * Decides whether a heartbeat's sender is a member, or may become one. Static members are known by
 * their instance id, which only one process may use at a time.
 */
final class Admission {
  private final ConsumerConfig config;

  Admission(ConsumerConfig config) {
    this.config = config;
  }

  /** Null if the sender may go on. */
  Refused check(Heartbeat request, ConsumerState state) {
    if (request.assignor() != null && !config.assignors().contains(request.assignor())) {
      return new Refused(
          Errors.UNSUPPORTED_ASSIGNOR,
          "There is no assignor " + request.assignor() + ", only " + config.assignors() + ".");
    }
    boolean joins = request.epoch() == Heartbeat.JOINS;
    if (!joins && state.epoch() == 0) {
      return new Refused(Errors.GROUP_ID_NOT_FOUND);
    }
    ConsumerMember member = state.member(request.memberId());
    boolean isKnown =
        member != null
            && (request.instanceId() == null || request.instanceId().equals(member.instanceId()));
    if (isKnown) {
      return checkEpoch(request, state);
    }
    String holder = request.instanceId() == null ? null : state.idOf(request.instanceId());
    if (holder != null) {
      return checkHolder(holder, joins, state);
    }
    if (!joins) {
      return new Refused(Errors.UNKNOWN_MEMBER_ID);
    }
    return state.members().size() < config.maxSize()
        ? null
        : new Refused(Errors.GROUP_MAX_SIZE_REACHED);
  }

  private static Refused checkEpoch(Heartbeat request, ConsumerState state) {
    boolean leaves = request.epoch() < Heartbeat.JOINS;
    return leaves || state.assignment(request.memberId()).accepts(request.epoch(), request.owned())
        ? null
        : new Refused(Errors.FENCED_MEMBER_EPOCH);
  }

  /** Another member id has the sender's instance id: an earlier process, or a twin. */
  private static Refused checkHolder(String holder, boolean joins, ConsumerState state) {
    if (!joins) {
      return new Refused(Errors.FENCED_INSTANCE_ID);
    }
    boolean mayReplace =
        state.assignment(holder).epoch() == Heartbeat.LEAVES_FOR_A_WHILE
            || state.member(holder).classic() != null;
    return mayReplace ? null : new Refused(Errors.UNRELEASED_INSTANCE_ID);
  }
}
