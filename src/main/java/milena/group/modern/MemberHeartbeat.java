package milena.group.modern;

import java.util.Set;
import milena.group.message.GroupRequest;

/**
 * What the heartbeats of all kinds say: a member joins, shows that it lives, or leaves.
 *
 * @param <P> a partition, or a task in a streams group
 */
public interface MemberHeartbeat<P> extends GroupRequest {
  int JOINS = 0;
  int LEAVES = -1;

  String memberId();

  /** The member's epoch, {@link #JOINS}, or a negative number when it leaves. */
  int epoch();

  /** What the member says it has; null if it doesn't say. */
  Set<P> owned();

  default boolean isJoining() {
    return epoch() == JOINS;
  }
}
