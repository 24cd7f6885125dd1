package milena.replication;

import java.util.Set;
import java.util.TreeSet;

/**
 * Represents the in-sync replicas (ISR), which must all have a record before it is committed. Only
 * the controller changes them. While the leader waits for the result of a change (a timeout is no
 * result), there are two sets:
 *
 * <ul>
 *   <li>{@link #committed}: the controller's last known ISR;
 *   <li>{@link #maximal}: all replicas that may be in the ISR by now. The high watermark waits for
 *       all of them, so it is right whether or not the change was made.
 * </ul>
 */
public sealed interface InSyncReplicas {
  Set<Integer> committed();

  Set<Integer> maximal();

  /** The ISR that the leader proposes. */
  Set<Integer> wanted();

  /** Whether a change is pending; the leader proposes no other one meanwhile. */
  default boolean isPending() {
    return !(this instanceof Committed);
  }

  /** No change is pending. */
  record Committed(Set<Integer> committed) implements InSyncReplicas {
    public Committed {
      committed = Set.copyOf(committed);
    }

    @Override
    public Set<Integer> maximal() {
      return committed;
    }

    @Override
    public Set<Integer> wanted() {
      return committed;
    }
  }

  /**
   * The leader has proposed to add a follower, which may be in the ISR already: the maximal set
   * includes it.
   *
   * @param brokerEpoch the broker epoch in which the follower caught up; after a restart it may
   *     have lost records, so the proposal is never repeated with a later epoch
   * @param withdrawn whether the leader gave the follower up while an earlier request may still be
   *     accepted; it then proposes the committed ISR, which replaces that request
   */
  record PendingExpand(Set<Integer> committed, int added, long brokerEpoch, boolean withdrawn)
      implements InSyncReplicas {
    public PendingExpand {
      committed = Set.copyOf(committed);
    }

    @Override
    public Set<Integer> maximal() {
      Set<Integer> all = new TreeSet<>(committed);
      all.add(added);
      return all;
    }

    @Override
    public Set<Integer> wanted() {
      return withdrawn ? committed : maximal();
    }

    /** The controller rejected, but an earlier request may still be accepted. */
    PendingExpand toWithdrawn() {
      return new PendingExpand(committed, added, brokerEpoch, true);
    }
  }

  /**
   * The leader has proposed to remove followers, which may still be in the ISR: the maximal set
   * includes them.
   */
  record PendingShrink(Set<Integer> committed, Set<Integer> removed) implements InSyncReplicas {
    public PendingShrink {
      committed = Set.copyOf(committed);
      removed = Set.copyOf(removed);
    }

    @Override
    public Set<Integer> maximal() {
      return committed;
    }

    @Override
    public Set<Integer> wanted() {
      Set<Integer> rest = new TreeSet<>(committed);
      rest.removeAll(removed);
      return rest;
    }
  }
}
