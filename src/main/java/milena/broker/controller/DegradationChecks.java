package milena.broker.controller;

import java.util.List;
import java.util.function.Consumer;
import milena.common.Amounts;
import milena.common.Problem;
import milena.common.Problems;
import milena.metadata.ClusterImage;
import milena.metadata.Complaints;
import milena.metadata.EffectiveSettings;
import milena.metadata.MetadataEvent;
import milena.metadata.decision.DegradationDecisions;
import milena.metadata.decision.Diagnosis;
import milena.metadata.decision.Diagnosis.Finding;

/**
 * Connects the {@link Diagnosis} to the {@link DegradationDecisions} for one controller term, and
 * reports the stalls for which no broker is degraded.
 */
final class DegradationChecks {
  private static final String KEY = "stalls";

  final Diagnosis diagnosis;
  final DegradationDecisions decisions;
  private final EffectiveSettings settings;
  private final Problems problems;
  private final Consumer<List<Integer>> onLost;

  DegradationChecks(ControllerSettings controller, Consumer<List<Integer>> onLost) {
    this.onLost = onLost;
    long unitMs = Complaints.unitMs(controller.detectionMs());
    this.diagnosis = new Diagnosis(controller.node().nodeId(), unitMs);
    this.decisions =
        new DegradationDecisions(controller.elections(), DegradationDecisions.RECOVERY_MS);
    this.settings = new EffectiveSettings(controller.node(), null);
    this.problems = controller.problems();
  }

  /**
   * @param lost the brokers that serve their followers, but that this node doesn't hear
   */
  List<MetadataEvent> check(ClusterImage image, List<Integer> lost, long nowMs, long wallMs) {
    boolean isEnabled = settings.read(image).config().degradesBrokers();
    Diagnosis.Result found = diagnosis.diagnose(image, nowMs);
    onLost.accept(isEnabled && !found.isWidespread() ? lost : List.of());
    List<MetadataEvent> events =
        isEnabled ? decisions.decide(image, found, nowMs, wallMs) : decisions.endAutomatic(image);
    if (events.isEmpty()) {
      report(image, found.findings(), isEnabled);
    }
    return events;
  }

  private void report(ClusterImage image, List<Finding> findings, boolean isEnabled) {
    List<Finding> ignored =
        findings.stream()
            .filter(each -> !DegradationDecisions.of(image, each.subject()).isInForce())
            .toList();
    if (ignored.isEmpty()) {
      end();
    }
    for (Finding each : ignored) {
      if (each.isConfirmed()) {
        int broker = each.subject().broker();
        List<Integer> all =
            findings.stream().map(any -> any.subject().broker()).distinct().sorted().toList();
        String reason =
            isEnabled
                ? "only a minority of the brokers may be. The brokers that stall are "
                    + Amounts.firstOf(all)
                : "milena.degradation.enable is false";
        String text =
            "Broker %d delays writes. %s It is not degraded, because %s."
                .formatted(broker, each.cause().advice(broker, each.peers()), reason);
        problems.update(KEY, new Problem(Problem.Kind.STALL, broker, text));
        return;
      }
    }
  }

  /** Call it when the term ends. */
  void end() {
    problems.end(KEY, null);
  }
}
