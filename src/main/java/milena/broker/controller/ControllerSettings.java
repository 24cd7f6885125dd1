package milena.broker.controller;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import milena.common.config.ThrottleConfig.Windows;
import milena.metadata.MetadataEvent;
import milena.metadata.decision.ElectionRules;
import milena.metadata.decision.Policies;
import milena.metadata.decision.TopicDecisions.TopicDefaults;

/**
 * The controller's settings.
 *
 * @param clusterId the id of a new cluster, if this node's directories already have one
 * @param founding the events that give a new cluster its users and feature levels
 * @param session how long a broker may be silent
 * @param elections the default rules of leader elections
 * @param policies asked before topics are created and settings changed
 * @param balanceEvery the interval for electing preferred leaders; empty for never
 * @param quotaWindows over which clients' changes are limited
 * @param shared the settings that should be the same on all nodes
 * @param expireTokensEvery the interval for removing expired delegation tokens
 */
public record ControllerSettings(
    Optional<String> clusterId,
    List<MetadataEvent> founding,
    TopicDefaults topicDefaults,
    Duration session,
    ElectionRules elections,
    Policies policies,
    Optional<Duration> balanceEvery,
    Windows quotaWindows,
    Map<String, String> shared,
    Duration expireTokensEvery) {
  public ControllerSettings {
    founding = List.copyOf(founding);
    shared = Map.copyOf(shared);
  }

  /** After this silence the controller probes a node. */
  long probeAfterMs() {
    return session.toMillis() / 2;
  }

  /** After this silence an unreachable node is dead. */
  long deadAfterMs() {
    return session.toMillis() * 10;
  }
}
