package milena.metadata.decision;

import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import milena.metadata.MemberNode;
import milena.metadata.MembershipImage;

/**
 * Tracks the nodes' sessions, in memory only, and the nodes being probed. All times are monotonic.
 *
 * <p>A node that has been silent for a while is probed. It is dead if its port refuses connections.
 * A node that can't be reached counts as dead only after a long time. That time is one session if
 * it keeps another node from joining, because Akka needs every member to acknowledge a join. A new
 * controller probes all nodes at once but waits the full time for those that it can't reach.
 *
 * <p>If two machines have the same node id, the first process keeps it while it is alive: see
 * {@link #claim}.
 */
public final class NodeSessions {
  /** A join usually takes less, even on a busy machine. */
  private static final long JOIN_WAIT_MS = 3_000;

  private static final long PROBE_INTERVAL_MS = 1_000;

  private final long probeAfterMs;
  private final long awaitedForMs;
  private final long deadAfterMs;
  private final long startedMs;
  private final Map<Long, Long> heard = new HashMap<>();
  private final Set<Long> suspected = new HashSet<>();
  private final Set<Long> probing = new HashSet<>();
  private final Map<Long, Long> probedMs = new HashMap<>();

  /** When each process that has not joined was first heard. */
  private final Map<Long, Long> joiningSinceMs = new HashMap<>();

  /** A removed node restarts, and its join could remove the next slow one at once. */
  private long nextEarlyRemovalMs;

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
   * @param awaitedForMs silence after which a member counts as dead if another node waits to join
   * @param deadAfterMs silence after which any unreachable node counts as dead
   */
  public NodeSessions(long probeAfterMs, long awaitedForMs, long deadAfterMs, long nowMs) {
    this.probeAfterMs = probeAfterMs;
    this.awaitedForMs = awaitedForMs;
    this.deadAfterMs = deadAfterMs;
    this.startedMs = nowMs;
    this.nextEarlyRemovalMs = nowMs;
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
    probedMs.values().removeIf(lastMs -> nowMs - lastMs >= PROBE_INTERVAL_MS);
    List<MemberNode> due =
        membership.nodes().values().stream()
            .filter(
                node ->
                    suspected.contains(node.uid())
                        || isSilent(node.uid(), nowMs) && !probedMs.containsKey(node.uid()))
            .filter(node -> probing.add(node.uid()))
            .toList();
    due.forEach(node -> probedMs.put(node.uid(), nowMs));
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

  public long silenceMs(MemberNode node, long nowMs) {
    return nowMs - heard.getOrDefault(node.uid(), startedMs);
  }

  /** The silent members, for which a node that joins must wait. */
  public List<MemberNode> awaited(MembershipImage membership, LongPredicate isMember, long nowMs) {
    return membership.nodes().values().stream()
        .filter(node -> silenceMs(node, nowMs) >= Math.max(probeAfterMs, awaitedForMs / 2))
        .filter(node -> membership.isContactPoint(node) || isMember.test(node.uid()))
        .sorted(Comparator.comparingInt(MemberNode::id))
        .toList();
  }

  /**
   * The nodes that count as dead because of their silence. The caller must remove them.
   *
   * @param isMember whether Akka has this uid as a member: a process can freeze before it says so
   */
  public List<MemberNode> dead(MembershipImage membership, LongPredicate isMember, long nowMs) {
    if (hasLongJoin(membership, nowMs) && nowMs >= nextEarlyRemovalMs) {
      List<MemberNode> blocking =
          awaited(membership, isMember, nowMs).stream()
              .filter(node -> silenceMs(node, nowMs) >= awaitedForMs)
              .toList();
      if (!blocking.isEmpty()) {
        nextEarlyRemovalMs = nowMs + awaitedForMs / 2;
        return blocking;
      }
    }
    return membership.nodes().values().stream()
        .filter(node -> silenceMs(node, nowMs) >= deadAfterMs)
        .toList();
  }

  private boolean hasLongJoin(MembershipImage membership, long nowMs) {
    Set<Long> joining =
        membership.nodes().values().stream()
            .filter(node -> !membership.isContactPoint(node))
            .filter(
                node -> heard.containsKey(node.uid()) && silenceMs(node, nowMs) < awaitedForMs / 2)
            .map(MemberNode::uid)
            .collect(Collectors.toSet());
    joiningSinceMs.keySet().retainAll(joining);
    joining.forEach(uid -> joiningSinceMs.putIfAbsent(uid, heard.get(uid)));
    long waitMs = Math.min(JOIN_WAIT_MS, awaitedForMs);
    return joiningSinceMs.values().stream().anyMatch(sinceMs -> nowMs - sinceMs >= waitMs);
  }
}
