package milena.metadata.decision;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import milena.metadata.ClusterImage;
import milena.metadata.Complaints;
import milena.metadata.Degradation.Cause;
import org.apache.kafka.common.Uuid;

/** Keeps the brokers' latest {@link Complaints} in memory, and finds whom they point to. */
public final class Diagnosis {
  /**
   * @param directory or {@code Degradation.WHOLE_BROKER}
   */
  public record Subject(int broker, Uuid directory) {}

  /**
   * @param isConfirmed whether the evidence suffices to degrade, and not only to delay a recovery
   */
  public record Finding(Subject subject, Cause cause, List<Integer> peers, boolean isConfirmed) {}

  private final Map<Integer, Complaints> reports = new TreeMap<>();

  public void heard(int broker, Complaints complaints) {
    reports.put(broker, complaints);
  }

  public List<Finding> findings(ClusterImage image) {
    reports.keySet().retainAll(image.brokers().keySet());
    List<Finding> findings = new ArrayList<>();
    reports.forEach(
        (broker, complaints) -> {
          for (Uuid directory : complaints.fullDirectories()) {
            findings.add(
                new Finding(new Subject(broker, directory), Cause.DISK_FULL, List.of(), true));
          }
        });
    return findings;
  }
}
