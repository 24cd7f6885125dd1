package milena.metadata.decision;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import milena.metadata.MemberNode;
import milena.metadata.MembershipImage;

/**
 * Tracks the nodes' sessions, in memory only, and the nodes being probed. All times are monotonic.
 *
 * <p>A node that has been silent for a while is probed. It is dead if its port refuses connections.
 * A node that can't be reached counts as dead only after a long time. That time is shorter if all
 * members of the actor cluster are silent and another node waits to join, because waiting nodes
 * can't serve clients. A new controller probes all nodes at once but waits the full time for those
 * that it can't reach.
 *
 * <p>If two machines have the same node id, the first process keeps it while it is alive: see
 * {@link #claim}.
 */
public final class NodeSessions {
  private final long probeAfterMs;
  private final long awaitedForMs;
  private final long deadAfterMs;
  private final long startedMs;
  private final Map<Long, Long> heard = new HashMap<>();
  private final Set<Long> suspected = new HashSet<>();
  private final Set<Long> probing = new HashSet<>();

  /** When each process first claimed the id of another one that may be alive. */
  private final Map<Long, Long> claims = new HashMap<>();

  /** Whether a process may have its node's id. */
  public enum Claim {
    /** The id is free, or its previous process has ended. */
    GRANTED,
    /** The process with this id may still be alive. */
    OPEN,
    /** The process with this id is alive. */
    REFUSED
  }

  /**
   * @param probeAfterMs silence after which a node is probed
   * @param awaitedForMs silence after which members count as dead if all are silent and another
   *     node waits to join
   * @param deadAfterMs silence after which any unreachable node counts as dead
   */
  public NodeSessions(long probeAfterMs, long awaitedForMs, long deadAfterMs, long nowMs) {
    this.probeAfterMs = probeAfterMs;
    this.awaitedForMs = awaitedForMs;
    this.deadAfterMs = deadAfterMs;
    this.startedMs = nowMs;
  }

  public void heard(long uid, long nowMs) {
    heard.put(uid, nowMs);
  }

  /**
   * Decides which of two processes may have a node's id. The earlier one has ended if the new one
   * uses its address, or if it has been silent for a session. It is alive if it was still heard
   * some time after the new one had appeared. Until either is known, it is probed.
   */
  public Claim claim(MembershipImage membership, MemberNode claimant, long nowMs) {
    MemberNode present = membership.nodes().get(claimant.id());
    if (present == null
        || present.uid() == claimant.uid()
        || present.hasAddressOf(claimant)
        || silenceMs(present, nowMs) >= awaitedForMs) {
      claims.remove(claimant.uid());
      return Claim.GRANTED;
    }
    long sinceMs = claims.computeIfAbsent(claimant.uid(), uid -> nowMs);
    suspect(present.uid());
    return heard.getOrDefault(present.uid(), startedMs) - sinceMs >= probeAfterMs
        ? Claim.REFUSED
        : Claim.OPEN;
  }

  /** Requests a probe of a process that may be dead. */
  public void suspect(long uid) {
    suspected.add(uid);
  }

  /** The probe of this process has ended. */
  public void probed(long uid) {
    probing.remove(uid);
  }

  /** The nodes to probe now; each stays marked until {@link #probed}. */
  public List<MemberNode> toProbe(MembershipImage membership, long nowMs) {
    List<MemberNode> due =
        membership.nodes().values().stream()
            .filter(node -> isSilent(node.uid(), nowMs) || suspected.contains(node.uid()))
            .filter(node -> probing.add(node.uid()))
            .toList();
    suspected.clear();
    // A new process is heard before the metadata has it.
    heard.values().removeIf(lastMs -> nowMs - lastMs >= deadAfterMs);
    claims.values().removeIf(sinceMs -> nowMs - sinceMs >= deadAfterMs);
    return due;
  }

  private boolean isSilent(long uid, long nowMs) {
    Long last = heard.get(uid);
    return last == null || nowMs - last >= probeAfterMs;
  }

  private long silenceMs(MemberNode node, long nowMs) {
    return nowMs - heard.getOrDefault(node.uid(), startedMs);
  }

  /** The nodes that count as dead because of their silence. */
  public List<MemberNode> dead(MembershipImage membership, long nowMs) {
    Collection<MemberNode> contactPoints = membership.contactPoints();
    boolean waiting =
        membership.nodes().values().stream()
            .anyMatch(node -> !contactPoints.contains(node) && !isSilent(node.uid(), nowMs));
    boolean inVain =
        waiting && contactPoints.stream().allMatch(node -> silenceMs(node, nowMs) >= awaitedForMs);
    return membership.nodes().values().stream()
        .filter(
            node ->
                silenceMs(node, nowMs) >= deadAfterMs || (inVain && contactPoints.contains(node)))
        .toList();
  }
}
