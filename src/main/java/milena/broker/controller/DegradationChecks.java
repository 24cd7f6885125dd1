package milena.broker.controller;

import java.util.List;
import milena.common.OutageLog;
import milena.metadata.ClusterImage;
import milena.metadata.Complaints;
import milena.metadata.EffectiveSettings;
import milena.metadata.MetadataEvent;
import milena.metadata.decision.DegradationDecisions;
import milena.metadata.decision.Diagnosis;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects the {@link Diagnosis} to the {@link DegradationDecisions}, for one controller term. */
final class DegradationChecks {
  private static final Logger LOG = LoggerFactory.getLogger(Controller.class);
  private static final long LOG_INTERVAL_MS = 60_000;

  /** With fewer brokers, none is ever degraded. */
  private static final int BROKERS_MIN = 3;

  final Diagnosis diagnosis;
  final DegradationDecisions decisions;
  private final EffectiveSettings settings;
  private final OutageLog outages;
  private long nextLogMs = Long.MIN_VALUE;

  DegradationChecks(ControllerSettings controller) {
    long unitMs = Complaints.unitMs(controller.session().toMillis());
    this.diagnosis = new Diagnosis(controller.node().nodeId(), unitMs);
    this.decisions = new DegradationDecisions(controller.elections(), unitMs);
    this.settings = new EffectiveSettings(controller.node(), null);
    this.outages = controller.outages();
  }

  List<MetadataEvent> check(ClusterImage image, long nowMs, long wallMs) {
    if (!settings.read(image).config().degradesBrokers()) {
      return decisions.endAutomatic(image);
    }
    Diagnosis.Result found = diagnosis.diagnose(image, nowMs);
    if (found.isWidespread() && image.brokers().size() >= BROKERS_MIN && nowMs >= nextLogMs) {
      nextLogMs = nowMs + LOG_INTERVAL_MS;
      outages.log(
          LOG,
          "Writes stall on half of the brokers or more, so no further broker is degraded. Check the load of their machines, and the network.");
    }
    return decisions.decide(image, found.findings(), nowMs, wallMs);
  }
}
