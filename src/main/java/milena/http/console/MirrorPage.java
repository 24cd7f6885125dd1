package milena.http.console;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import milena.kafka.api.mirror.MirrorMessages;
import milena.kafka.api.mirror.MirrorQuery;
import milena.kafka.mirror.offsets.DestinationGroups;
import milena.metadata.ClusterImage;
import milena.metadata.HiddenConfig;
import milena.metadata.mirror.MirrorSource;
import milena.metadata.mirror.MirrorTopic;
import milena.mirror.MirrorReport;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Shows what {@code milena mirror describe} prints, for one source at a time.
 *
 * @param sources the names of all sources
 * @param shown null if there is no source
 */
record MirrorPage(List<String> sources, Shown shown) {
  /**
   * @param error why the source is unavailable; otherwise empty
   */
  record Shown(
      String name,
      String clusterId,
      String error,
      PagedRows<MirrorReport.Topic> topics,
      Collection<String> movedGroups) {}

  private static final Map<String, Comparator<MirrorReport.Topic>> COLUMNS =
      Map.of(
          "name", Comparator.comparing(MirrorReport.Topic::name),
          "state", Comparator.comparing(MirrorReport.Topic::state),
          "lag", Comparator.comparing(MirrorReport.Topic::lagRecords));

  /** The sources that the user may see, which needs DESCRIBE on the cluster. */
  static List<String> sources(ClusterAccess cluster) {
    List<String> names =
        HiddenConfig.MIRROR_SOURCES.in(cluster.image()).keySet().stream().sorted().toList();
    return names.isEmpty() || TopicList.seesDisks(cluster) ? names : List.of();
  }

  static MirrorPage of(ClusterAccess cluster, int self, String wanted, Query query) {
    List<String> sources = sources(cluster);
    if (sources.isEmpty()) {
      return new MirrorPage(sources, null);
    }
    ClusterImage image = cluster.image();
    String name = wanted.isEmpty() ? sources.get(0) : wanted;
    MirrorSource source =
        MirrorSource.find(image, name)
            .orElseThrow(() -> HttpFailure.notFound("The mirror source " + name));
    MirrorQuery request =
        MirrorQuery.report(name, MirrorQuery.ALL_TOPICS, MirrorQuery.BRIEF_TIMEOUT_MS);
    MirrorReport report =
        BrokerQueries.one(
            cluster
                .call(self, MirrorMessages.request(request), MirrorMessages.QUERY_VERSION)
                .thenApply(response -> MirrorMessages.resultIn(response, MirrorReport.class)));
    List<MirrorReport.Topic> topics =
        report.topics().stream()
            .filter(topic -> cluster.may(AclOperation.DESCRIBE, ResourceType.TOPIC, topic.name()))
            .toList();
    Set<String> moved =
        new DestinationGroups(BrokerQueries.impatient(cluster), image).movedFrom(source);
    return new MirrorPage(
        sources,
        new Shown(
            name,
            report.clusterId(),
            report.sourceError(),
            PagedRows.of(topics, query, COLUMNS, "name"),
            moved));
  }

  /** Whether the topic is a mirror that is not promoted yet. */
  static boolean isMirror(ClusterAccess cluster, String topic) {
    return MirrorTopic.find(cluster.image(), topic)
        .filter(each -> !each.config().isPromoted())
        .isPresent();
  }
}
