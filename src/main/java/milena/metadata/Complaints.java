package milena.metadata;

import java.util.List;
import org.apache.kafka.common.Uuid;

/** Holds what a broker reports in a heartbeat as evidence for a {@link Degradation}. */
public record Complaints(List<Uuid> fullDirectories) {
  public static final Complaints NONE = new Complaints(List.of());

  public Complaints {
    fullDirectories = List.copyOf(fullDirectories);
  }
}
