package milena.http.console;

import java.util.List;
import java.util.function.Supplier;
import milena.common.Problem;
import milena.metadata.ClusterImage;

/**
 * Caches the summary for one live page. The summary visits every partition, so it is recomputed
 * only when the cluster has changed. Thread-safe.
 */
final class LastSummary implements Supplier<Object> {
  private final Supplier<ClusterAccess> access;
  private ClusterImage image;
  private List<Problem> problems;
  private ClusterSummary summary;

  /**
   * @param access fails when the user may see nothing any more
   */
  LastSummary(Supplier<ClusterAccess> access) {
    this.access = access;
  }

  @Override
  public synchronized Object get() {
    ClusterAccess cluster = access.get();
    ClusterImage now = cluster.image();
    List<Problem> problemsNow = cluster.problems();
    if (now != image || problemsNow != problems) {
      summary = ClusterSummary.of(cluster);
      image = now;
      problems = problemsNow;
    }
    return summary;
  }
}
