package milena.http.console;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import milena.common.Problem;
import milena.kafka.api.admin.cluster.LogDirsQueries;
import milena.metadata.BrokerImage;
import milena.metadata.ClusterImage;
import milena.metadata.Degradation;
import milena.metadata.PartitionImage;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.message.DescribeQuorumResponseData.ReplicaState;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Lists the brokers and their disks. Counts only topics that the user may see.
 *
 * @param controller the id of the active controller; null if there is none, or the user may not see
 *     it
 * @param voters the nodes that keep the metadata
 */
record BrokerList(Integer controller, List<Voter> voters, List<Row> brokers) {

  /**
   * @param behind entries of the metadata log that it lacks; null if unknown
   */
  record Voter(int id, Long behind) {}

  /**
   * @param state up, stopping or down
   * @param degradation degraded, demoted or probation; null if it is healthy
   * @param disks null if the broker doesn't respond or the user may not see them
   */
  record Row(
      int id,
      String address,
      String rack,
      String state,
      String degradation,
      int leaders,
      int replicas,
      int notInSync,
      List<Disk> disks) {}

  /**
   * @param error null for a working directory
   * @param encryption the disk's encryption status, as text
   */
  record Disk(String path, String error, long total, long free, String encryption) {}

  static BrokerList of(ClusterAccess cluster) {
    ClusterImage image = cluster.image();
    Map<Integer, int[]> counts = new HashMap<>();
    for (String topic : TopicList.visible(cluster, image.topics().values())) {
      image.topic(topic).partitions().forEach(partition -> count(partition, counts));
    }
    Map<Integer, DescribeLogDirsResponseData> responses =
        TopicList.seesDisks(cluster)
            ? BrokerQueries.directories(cluster, BrokerQueries.live(image), List.of())
            : Map.of();
    List<Row> rows = new ArrayList<>();
    for (BrokerImage broker : new TreeMap<>(image.brokers()).values()) {
      int[] its = counts.getOrDefault(broker.id(), new int[3]);
      DescribeLogDirsResponseData disks = responses.get(broker.id());
      rows.add(
          new Row(
              broker.id(),
              address(cluster, broker),
              broker.rack().orElse(null),
              broker.fenced() ? "down" : broker.stopping() ? "stopping" : "up",
              degradation(image, broker),
              its[0],
              its[1],
              its[2],
              disks == null ? null : disks(disks)));
    }
    return withQuorum(cluster, rows);
  }

  private static String degradation(ClusterImage image, BrokerImage broker) {
    Degradation worst = Degradation.worstOf(image, broker.id());
    return worst.stage() != Degradation.Stage.HEALTHY
        ? worst.stage().name().toLowerCase(Locale.ROOT)
        : null;
  }

  private static void count(PartitionImage partition, Map<Integer, int[]> counts) {
    for (int replica : partition.replicas()) {
      int[] its = counts.computeIfAbsent(replica, any -> new int[3]);
      its[0] += replica == partition.leader() ? 1 : 0;
      its[1]++;
      its[2] += partition.isr().contains(replica) ? 0 : 1;
    }
  }

  /** Kafka tells a client of its own listener only; the others are among the broker's settings. */
  private static String address(ClusterAccess cluster, BrokerImage broker) {
    Map<String, BrokerImage.Endpoint> shown = new TreeMap<>(broker.listeners());
    if (!cluster.may(AclOperation.DESCRIBE_CONFIGS, ResourceType.CLUSTER, Resource.CLUSTER_NAME)) {
      shown.keySet().retainAll(Set.of(cluster.listener()));
    }
    return shown.values().stream()
        .map(endpoint -> endpoint.host() + ":" + endpoint.port())
        .distinct()
        .collect(Collectors.joining(", "));
  }

  private static List<Disk> disks(DescribeLogDirsResponseData response) {
    return response.results().stream()
        .map(
            disk ->
                new Disk(
                    disk.logDir(),
                    disk.errorCode() == Errors.NONE.code()
                        ? null
                        : "This directory has failed. Repair the disk and restart the broker.",
                    disk.totalBytes(),
                    disk.usableBytes(),
                    LogDirsQueries.encryptionOf(disk).toString()))
        .toList();
  }

  private static BrokerList withQuorum(ClusterAccess cluster, List<Row> rows) {
    if (cluster.problems().stream().anyMatch(each -> each.kind() == Problem.Kind.NO_MAJORITY)) {
      return new BrokerList(null, List.of(), rows);
    }
    List<Integer> live = BrokerQueries.live(cluster.image());
    Map<Integer, List<Integer>> requested =
        live.isEmpty() ? Map.of() : Map.of(live.get(0), List.of(0));
    for (DescribeQuorumResponseData response :
        BrokerQueries.followers(cluster, Topic.CLUSTER_METADATA_TOPIC_NAME, requested)) {
      if (response.errorCode() == Errors.NONE.code() && !response.topics().isEmpty()) {
        var quorum = response.topics().get(0).partitions().get(0);
        long end =
            quorum.currentVoters().stream().mapToLong(ReplicaState::logEndOffset).max().orElse(0);
        return new BrokerList(
            quorum.leaderId(),
            quorum.currentVoters().stream()
                .sorted(Comparator.comparing(ReplicaState::replicaId))
                .map(
                    voter ->
                        new Voter(
                            voter.replicaId(),
                            voter.logEndOffset() < 0 ? null : end - voter.logEndOffset()))
                .toList(),
            rows);
      }
    }
    return new BrokerList(null, List.of(), rows);
  }
}
