package milena.group.classic;

import java.util.Arrays;
import java.util.List;
import java.util.Set;
import milena.group.message.ChangeCause;
import milena.group.message.GroupMetadata.MemberMetadata;
import milena.group.message.GroupNotice.MemberChange;
import milena.group.message.GroupNotice.MemberName;
import milena.group.message.GroupRequest.Join;
import milena.group.message.GroupRequest.Protocol;
import milena.group.message.GroupResponse.Joined;
import milena.group.message.GroupResponse.Synced;
import milena.group.message.GroupTurn;
import org.apache.kafka.common.protocol.Errors;

/**
 * Holds a member's metadata, assignment, parked requests and session deadline.
 *
 * @param <A> how the caller addresses a reply
 */
final class Member<A> {
  static final byte[] NOTHING = new byte[0];

  /** A deadline that never comes. */
  static final long NEVER = Long.MAX_VALUE;

  private String id;
  private final String instanceId;
  private final String clientId;
  private final String clientHost;
  private int rebalanceTimeoutMs;
  private int sessionTimeoutMs;
  private List<Protocol> protocols;
  private byte[] assignment = NOTHING;

  /** The parked join, or null. Only {@link Membership#setJoining} changes it. */
  A joining;

  /** The parked sync, or null. */
  A syncing;

  /**
   * Whether the first join is unanswered. The member doesn't know its id yet and can't send
   * heartbeats, so its deadline applies even while the join is parked.
   */
  boolean isNew;

  long sessionDeadlineMs = NEVER;

  /** A member that joins for the first time. */
  Member(String id, Join join) {
    this.id = id;
    this.instanceId = join.instanceId();
    this.clientId = join.clientId();
    this.clientHost = join.clientHost();
    this.isNew = true;
    update(join);
  }

  /** A member read from the journal, which has only the metadata for the chosen assignor. */
  Member(MemberMetadata stored, String protocolName) {
    this.id = stored.memberId();
    this.instanceId = stored.instanceId();
    this.clientId = stored.clientId();
    this.clientHost = stored.clientHost();
    this.rebalanceTimeoutMs = stored.rebalanceTimeoutMs();
    this.sessionTimeoutMs = stored.sessionTimeoutMs();
    this.protocols = List.of(new Protocol(protocolName, stored.subscription()));
    this.assignment = stored.assignment();
  }

  /**
   * Whether this member equals the stored one. It may support more protocols. False during
   * recovery, when a later generation follows.
   */
  boolean isAsStored(MemberMetadata stored, String protocolName) {
    return supports(protocolName)
        && Arrays.equals(metadata(protocolName), stored.subscription())
        && rebalanceTimeoutMs == stored.rebalanceTimeoutMs()
        && sessionTimeoutMs == stored.sessionTimeoutMs();
  }

  /** The static member has restarted. The caller has responded to its parked requests. */
  void restart(String newId) {
    id = newId;
    syncing = null;
    isNew = false;
  }

  void update(Join join) {
    protocols = join.protocols();
    rebalanceTimeoutMs = join.rebalanceTimeoutMs();
    sessionTimeoutMs = join.sessionTimeoutMs();
  }

  String id() {
    return id;
  }

  String instanceId() {
    return instanceId;
  }

  String clientId() {
    return clientId;
  }

  String clientHost() {
    return clientHost;
  }

  MemberName name() {
    return new MemberName(id, instanceId, clientId, clientHost);
  }

  /** Explains why the member's deadline has passed. */
  MemberChange expired() {
    return isNew
        ? new MemberChange(ChangeCause.JOIN_TIMEOUT, name(), null)
        : MemberChange.timeout(
            ChangeCause.SESSION_TIMEOUT, name(), "session.timeout.ms", sessionTimeoutMs);
  }

  /** Explains that the member has missed a step of a rebalance. */
  MemberChange late(ChangeCause cause) {
    return MemberChange.timeout(cause, name(), ChangeCause.POLL_INTERVAL, rebalanceTimeoutMs);
  }

  boolean isStatic() {
    return instanceId != null;
  }

  int rebalanceTimeoutMs() {
    return rebalanceTimeoutMs;
  }

  byte[] assignment() {
    return assignment;
  }

  void assign(byte[] given) {
    assignment = given;
  }

  /** Restarts the session timeout. */
  void extendSession(long nowMs) {
    sessionDeadlineMs = nowMs + sessionTimeoutMs;
  }

  /**
   * Responds to the member's parked requests with an error.
   *
   * @param shownId the member id in the response to its join
   */
  void rejectParked(Errors error, String shownId, GroupTurn<A> turn) {
    if (joining != null) {
      turn.reply(joining, Joined.failed(error, shownId));
    }
    if (syncing != null) {
      turn.reply(syncing, Synced.failed(error));
    }
  }

  /** Whether a parked request proves that the member is alive. */
  boolean isExcusedFromHeartbeats() {
    return !isNew && (joining != null || syncing != null);
  }

  boolean supports(String protocolName) {
    return Protocol.find(protocols, protocolName) != null;
  }

  List<Protocol> protocols() {
    return protocols;
  }

  /** The member's metadata for this assignor; empty if it doesn't support it. */
  byte[] metadata(String protocolName) {
    Protocol protocol = Protocol.find(protocols, protocolName);
    return protocol == null ? NOTHING : protocol.metadata();
  }

  /** The member's preferred candidate: clients list protocols by preference. */
  String vote(Set<String> candidates) {
    for (Protocol protocol : protocols) {
      if (candidates.contains(protocol.name())) {
        return protocol.name();
      }
    }
    throw new IllegalStateException(id + " supports none of the protocols that all support");
  }

  /** Whether a join has the same protocols and metadata as the last one. */
  boolean hasSameProtocols(List<Protocol> others) {
    if (others.size() != protocols.size()) {
      return false;
    }
    for (int i = 0; i < others.size(); i++) {
      Protocol mine = protocols.get(i);
      Protocol other = others.get(i);
      if (!mine.name().equals(other.name()) || !Arrays.equals(mine.metadata(), other.metadata())) {
        return false;
      }
    }
    return true;
  }

  MemberMetadata toMetadata(String protocolName, byte[] given) {
    return new MemberMetadata(
        id,
        instanceId,
        clientId,
        clientHost,
        rebalanceTimeoutMs,
        sessionTimeoutMs,
        metadata(protocolName),
        given);
  }
}
