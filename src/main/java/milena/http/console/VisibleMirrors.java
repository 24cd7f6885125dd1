package milena.http.console;

import java.util.List;
import milena.metadata.mirror.MirrorSource;
import milena.metadata.mirror.MirrorTopic;

/** What the metadata says about mirrors, for the pages that mention them. */
public final class VisibleMirrors {
  private VisibleMirrors() {}

  /** The sources that the user may see, which needs DESCRIBE on the cluster. */
  public static List<String> sources(ClusterAccess cluster) {
    List<String> names =
        MirrorSource.clusterIds(cluster.image()).keySet().stream().sorted().toList();
    return names.isEmpty() || TopicList.seesDisks(cluster) ? names : List.of();
  }

  /** Whether the topic is a mirror that is not promoted yet. */
  static boolean isMirror(ClusterAccess cluster, String topic) {
    return MirrorTopic.find(cluster.image(), topic)
        .filter(each -> !each.config().isPromoted())
        .isPresent();
  }
}
