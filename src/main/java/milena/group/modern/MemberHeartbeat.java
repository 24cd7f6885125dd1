package milena.group.modern;

import java.util.Set;
import milena.group.message.GroupNotice.MemberName;
import milena.group.message.GroupRequest;
import org.apache.kafka.common.errors.InvalidRequestException;

/**
 * Defines the fields that all heartbeat APIs share. With a heartbeat, a member joins, renews its
 * session, or leaves.
 *
 * @param <M> a member's metadata
 * @param <P> a partition, or a task in a streams group
 */
public interface MemberHeartbeat<M, P> extends GroupRequest {
  int JOINS = 0;
  int LEAVES = -1;

  /** A static member leaves, and keeps what it has until its session ends. */
  int LEAVES_FOR_A_WHILE = -2;

  /**
   * Checks one rule for the form of a heartbeat, before the group sees it.
   *
   * @throws InvalidRequestException with the fault as its message
   */
  static void require(boolean isRight, String fault) {
    if (!isRight) {
      throw new InvalidRequestException(fault);
    }
  }

  String memberId();

  /** The member's epoch, {@link #JOINS}, or a negative number when it leaves. */
  int epoch();

  /** Null for a dynamic member. */
  default String instanceId() {
    return null;
  }

  /** The assignment that the member reports; null if it reports none. */
  Set<P> owned();

  /**
   * The member's metadata after this heartbeat. A heartbeat leaves out what hasn't changed.
   *
   * @param known its previous metadata; null for a new member
   */
  M member(M known);

  /**
   * Whether the member may not know its assignment, although this heartbeat hasn't changed it.
   *
   * @param had the assignment before this heartbeat
   */
  boolean mayHaveMissed(CurrentAssignment<P> had);

  String clientId();

  String clientHost();

  default MemberName sender() {
    return new MemberName(memberId(), instanceId(), clientId(), clientHost());
  }

  default boolean isJoining() {
    return epoch() == JOINS;
  }

  default boolean isLeaving() {
    return epoch() < JOINS;
  }
}
