package milena.mirror.runtime;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import milena.metadata.HiddenConfig;
import milena.metadata.mirror.MirrorSource;
import org.apache.kafka.common.protocol.Errors;

/** Keeps a {@link RunningSource} for each source in the metadata. Thread-safe; it never blocks. */
public final class RunningSources {
  private final SourceFiles files;
  private final MirrorContext context;
  private final Map<String, RunningSource> running = new HashMap<>();
  private boolean isClosed;

  public RunningSources(SourceFiles files, MirrorContext context) {
    this.files = files;
    this.context = context;
  }

  /** Opens and closes sources to match the newest image, and returns them by name. */
  public synchronized Map<String, RunningSource> current() {
    Map<String, String> clusterIds =
        isClosed ? Map.of() : HiddenConfig.MIRROR_SOURCES.in(context.image());
    for (String name : List.copyOf(running.keySet())) {
      if (!running.get(name).clusterId().equals(clusterIds.get(name))) {
        running.remove(name).close();
      }
    }
    clusterIds.forEach(
        (name, id) ->
            running.computeIfAbsent(name, same -> new RunningSource(name, id, files, context)));
    return Map.copyOf(running);
  }

  /** Throws Kafka's exception if there is no such source. */
  RunningSource require(String name) {
    MirrorSource.require(context.image(), name);
    return Optional.ofNullable(current().get(name))
        .orElseThrow(Errors.BROKER_NOT_AVAILABLE::exception);
  }

  /** Updates the health report for the partitions that this broker leads. */
  public void checkHealth() {
    current().values().forEach(RunningSource::checkHealth);
  }

  public synchronized void close() {
    isClosed = true;
    current();
  }
}
