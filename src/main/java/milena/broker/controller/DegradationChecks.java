package milena.broker.controller;

import java.util.List;
import milena.metadata.ClusterImage;
import milena.metadata.Complaints;
import milena.metadata.EffectiveSettings;
import milena.metadata.MetadataEvent;
import milena.metadata.decision.DegradationDecisions;
import milena.metadata.decision.Diagnosis;

/** Connects the {@link Diagnosis} to the {@link DegradationDecisions}, for one controller term. */
final class DegradationChecks {
  private final EffectiveSettings settings;
  private final Diagnosis diagnosis = new Diagnosis();
  private final DegradationDecisions decisions;

  DegradationChecks(ControllerSettings controller) {
    this.settings = new EffectiveSettings(controller.node(), null);
    this.decisions =
        new DegradationDecisions(controller.elections(), controller.node().liveness().stallMs());
  }

  void heard(int broker, Complaints complaints) {
    diagnosis.heard(broker, complaints);
  }

  List<MetadataEvent> check(ClusterImage image, long nowMs, long wallMs) {
    boolean isEnabled = settings.broker(image).degradesBrokers();
    return decisions.decide(image, diagnosis.findings(image), isEnabled, nowMs, wallMs);
  }
}
