package milena.broker.controller;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import milena.common.Problems;
import milena.common.config.BrokerConfig;
import milena.common.config.LogConfig;
import milena.metadata.MetadataEvent;
import milena.metadata.decision.DeletionGrace;
import milena.metadata.decision.ElectionRules;
import milena.metadata.decision.Policies;

/**
 * Holds the controller's settings.
 *
 * @param node the settings of the controller's node
 * @param clusterId the id of a new cluster, if this node's directories already have one
 * @param founding the events that give a new cluster its users and feature levels
 * @param policies consulted before topics are created and settings changed
 * @param shared the settings that should be the same on all nodes
 * @param problems the health report of the controller's node
 */
public record ControllerSettings(
    BrokerConfig node,
    Optional<String> clusterId,
    List<MetadataEvent> founding,
    Policies policies,
    Map<String, String> shared,
    Problems problems) {
  /**
   * Short sessions are meant to speed up failover. Removal restarts a node, so it must not follow
   * from a GC pause or a busy start.
   */
  private static final long DEAD_AFTER_MIN_MS = 15_000;

  private static final int CHECKS_PER_DETECTION = 12;

  public ControllerSettings {
    founding = List.copyOf(founding);
    shared = Map.copyOf(shared);
  }

  /** The default rules of leader elections. */
  ElectionRules elections() {
    LogConfig topics = node.logConfig(Map.of());
    return new ElectionRules(topics.minInSyncReplicas(), topics.uncleanLeaderElection());
  }

  DeletionGrace deletionGrace() {
    return new DeletionGrace(node.topics().deletionGraceMs(), node.tier().hasOwnStore());
  }

  /** How long a broker may be silent. */
  Duration session() {
    return Duration.ofMillis(node.liveness().sessionMs());
  }

  /** See {@link BrokerConfig.Liveness#detectionMs}. */
  long detectionMs() {
    return node.liveness().detectionMs();
  }

  /** The time between two checks for expired sessions. */
  Duration checkInterval() {
    return Duration.ofMillis(detectionMs()).dividedBy(CHECKS_PER_DETECTION);
  }

  /** After this silence the controller probes a node. */
  long probeAfterMs() {
    return detectionMs() / 2;
  }

  /** After this silence an unreachable node is dead. */
  long deadAfterMs() {
    return Math.max(detectionMs() * 10, DEAD_AFTER_MIN_MS);
  }
}
