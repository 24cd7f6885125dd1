package milena.metadata.decision;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import milena.metadata.MemberNode;
import milena.metadata.MembershipImage;

/**
 * Tracks the nodes' sessions, in memory only, and the nodes being probed. All times are monotonic.
 *
 * <p>A node that has been silent for a while is probed. It is dead after a long silence, or after a
 * short one if the probe finds that it has exited. A new controller probes all nodes at once, but
 * waits the full time for those that it can't reach.
 *
 * <p>If two machines have the same node id, the first process keeps it while it is alive: see
 * {@link #claim}.
 */
public final class NodeSessions {
  private static final long PROBE_INTERVAL_MS = 1_000;

  private final long probeAfterMs;
  private final long exitedAfterMs;
  private final long sessionMs;
  private final long deadAfterMs;
  private final long startedMs;
  private final Map<Long, Long> heard = new HashMap<>();
  private final Set<Long> suspected = new HashSet<>();
  private final Set<Long> probing = new HashSet<>();
  private final Map<Long, Long> probedMs = new HashMap<>();

  /** The processes that have not been heard since a probe found that they had exited. */
  private final Set<Long> exited = new HashSet<>();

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
   * @param exitedAfterMs silence after which a node whose port is closed counts as dead
   * @param sessionMs silence after which another process may have the node's id
   * @param deadAfterMs silence after which any unreachable node counts as dead
   */
  public NodeSessions(
      long probeAfterMs, long exitedAfterMs, long sessionMs, long deadAfterMs, long nowMs) {
    this.probeAfterMs = probeAfterMs;
    this.exitedAfterMs = exitedAfterMs;
    this.sessionMs = sessionMs;
    this.deadAfterMs = deadAfterMs;
    this.startedMs = nowMs;
  }

  public void heard(long uid, long nowMs) {
    heard.put(uid, nowMs);
    exited.remove(uid);
  }

  /**
   * Decides which of two processes may have a node's id. The earlier one has ended if the new one
   * uses its address, if a probe says so, or if it has been silent for a session. It is alive if it
   * was still heard some time after the new one had appeared. Until either is known, it is probed.
   */
  public Claim claim(MembershipImage membership, MemberNode claimant, long nowMs) {
    MemberNode present = membership.nodes().get(claimant.id());
    if (present == null
        || present.uid() == claimant.uid()
        || present.hasAddressOf(claimant)
        || exited.contains(present.uid())
        || silenceMs(present, nowMs) >= sessionMs) {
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

  /**
   * The probe of this process has ended.
   *
   * @return whether the process is dead. A proxy that restarts looks like an exit for a moment.
   */
  public boolean probed(long uid, boolean hasExited, long nowMs) {
    probing.remove(uid);
    if (hasExited) {
      exited.add(uid);
    }
    return hasExited && nowMs - heard.getOrDefault(uid, nowMs - exitedAfterMs) >= exitedAfterMs;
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
    exited.retainAll(heard.keySet());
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

  public boolean isSilentForLong(MemberNode node, long nowMs) {
    return silenceMs(node, nowMs) >= deadAfterMs;
  }

  /**
   * The nodes that count as dead because of their silence. The caller must remove them. After a
   * stop of all nodes, no member is left to admit the new runs, so one session suffices.
   */
  public List<MemberNode> dead(MembershipImage membership, long nowMs) {
    Predicate<MemberNode> hasNoSession = node -> silenceMs(node, nowMs) >= sessionMs;
    boolean isAbandoned =
        membership.contactPoints().stream().allMatch(hasNoSession)
            && !membership.nodes().values().stream().allMatch(hasNoSession);
    return membership.nodes().values().stream()
        .filter(
            node -> isSilentForLong(node, nowMs) || isAbandoned && membership.isContactPoint(node))
        .toList();
  }
}
