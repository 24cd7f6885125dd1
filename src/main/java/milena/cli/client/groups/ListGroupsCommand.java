package milena.cli.client.groups;

import static milena.cli.client.Results.await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import milena.cli.client.ClientCommand;
import milena.cli.client.DirectBrokerClient;
import milena.cli.client.ResultTable;
import milena.client.BrokerClient;
import milena.lag.ClusterOffsets;
import milena.lag.GroupLag;
import milena.lag.GroupSurvey;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import picocli.CommandLine.Command;

/** Lists the groups with their lag. */
@Command(
    name = "list",
    description = "Lists the groups, with the number of records that each has yet to read.")
final class ListGroupsCommand extends ClientCommand {
  /** The list must not wait long for a broker that is in trouble. */
  private static final Duration LAG_TIMEOUT = Duration.ofSeconds(5);

  @Override
  protected void run() {
    List<GroupListing> groups = new ArrayList<>(await(admin().listGroups().all()));
    groups.sort(Comparator.comparing(GroupListing::groupId));
    Map<String, Long> lags = groups.isEmpty() ? Map.of() : lags();
    ResultTable rows = new ResultTable("group", "state", "type", "protocol", "lag");
    for (GroupListing group : groups) {
      rows.add(
          group.groupId(),
          group.groupState().map(GroupState::toString).orElse(null),
          group.type().map(Object::toString).orElse(null),
          // An empty cell would move the lag into this column for awk.
          group.protocol().isEmpty() && !json ? null : group.protocol(),
          lags.get(group.groupId()));
    }
    show(rows);
  }

  /** Omits the groups without committed offsets, and those whose lag is not fully known. */
  private Map<String, Long> lags() {
    Collection<Node> nodes = await(admin().describeCluster().nodes());
    try (DirectBrokerClient direct = new DirectBrokerClient(cluster.properties())) {
      BrokerClient brokers = direct.to(nodes).withDefaultTimeout(LAG_TIMEOUT);
      var survey =
          new GroupSurvey(
              brokers, new ClusterOffsets(brokers, leaders(direct.metadata().buildCluster())));
      var responses =
          nodes.stream()
              .map(
                  node ->
                      survey
                          .list(node.id())
                          .thenCompose(survey::lags)
                          .exceptionally(any -> Map.of()))
              .toList();
      Map<String, Long> lags = new HashMap<>();
      for (var response : responses) {
        for (GroupLag lag : response.toCompletableFuture().join().values()) {
          if (!lag.partitions().isEmpty()
              && lag.partitions().stream().allMatch(each -> each.end() != null)) {
            lags.put(lag.group().name(), lag.records());
          }
        }
      }
      return lags;
    }
  }

  private static Map<TopicPartition, Node> leaders(Cluster metadata) {
    Map<TopicPartition, Node> leaders = new HashMap<>();
    for (Node node : metadata.nodes()) {
      for (PartitionInfo each : metadata.partitionsForNode(node.id())) {
        leaders.put(new TopicPartition(each.topic(), each.partition()), node);
      }
    }
    return leaders;
  }
}
