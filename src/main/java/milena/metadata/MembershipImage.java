package milena.metadata;

import java.util.Collection;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;
import org.pcollections.PVector;
import org.pcollections.TreePVector;

/**
 * Lists the processes that form the actor cluster. The seed formed it; others join through any
 * member. A new seed is chosen only when no member of the old cluster is left, so there is never a
 * second cluster.
 *
 * @param seedUid the process that may form a new cluster, 0 when there is none
 * @param nodes the current process of each node by node id
 * @param gone the latest processes that have ended, the newest last, so that nodes which still see
 *     them can remove them
 */
public record MembershipImage(long seedUid, PMap<Integer, MemberNode> nodes, PVector<Long> gone) {
  public static final MembershipImage EMPTY =
      new MembershipImage(0, HashTreePMap.empty(), TreePVector.empty());

  private static final int GONE_KEPT = 256;

  /** Whether this is the node's current process. */
  public boolean isPresent(int nodeId, long uid) {
    MemberNode node = nodes.get(nodeId);
    return node != null && node.uid() == uid;
  }

  /** Whether this process has ended. */
  public boolean isGone(long uid) {
    return gone.contains(uid);
  }

  /** The nodes through which others can join: members and the seed. */
  public Collection<MemberNode> contactPoints() {
    return nodes.values().stream().filter(this::isContactPoint).toList();
  }

  public boolean isContactPoint(MemberNode node) {
    return node.joined() || node.uid() == seedUid;
  }

  MembershipImage withSeed(long uid) {
    return new MembershipImage(uid, nodes, gone);
  }

  /** Sets a node's current process; an earlier one is gone. */
  MembershipImage with(MemberNode node) {
    MemberNode earlier = nodes.get(node.id());
    boolean replaces = earlier != null && earlier.uid() != node.uid();
    return new MembershipImage(
        seedUid, nodes.plus(node.id(), node), replaces ? plusGone(earlier.uid()) : gone);
  }

  MembershipImage without(int nodeId, long uid) {
    return new MembershipImage(
        seedUid, isPresent(nodeId, uid) ? nodes.minus(nodeId) : nodes, plusGone(uid));
  }

  private PVector<Long> plusGone(long uid) {
    if (gone.contains(uid)) {
      return gone;
    }
    PVector<Long> more = gone.plus(uid);
    return more.size() > GONE_KEPT ? more.minus(0) : more;
  }
}
