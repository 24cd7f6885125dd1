package milena.cli.client.cluster;

import static milena.cli.client.Results.await;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import milena.cli.client.BrokerChecks;
import milena.cli.client.ClientCommand;
import milena.cli.client.ClusterCommandGroup;
import milena.cli.client.DirectBrokerClient;
import milena.cli.client.Json;
import milena.cli.client.ResultTable;
import milena.cli.client.Topics;
import milena.cli.client.admin.AcceptRollbackCommand;
import milena.common.Problem;
import milena.common.TaggedField;
import milena.kafka.api.admin.cluster.LogDirsQueries;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterResult;
import org.apache.kafka.clients.admin.DescribeLogDirsOptions;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.admin.QuorumInfo.ReplicaState;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.requests.DescribeLogDirsRequest;
import picocli.CommandLine.Command;

/** Shows the cluster's brokers, its metadata quorum and its health. */
@Command(
    name = "cluster",
    description = "Shows the cluster's nodes, quorum and health, and demotes brokers.",
    synopsisSubcommandLabel = "(nodes | quorum | health | demote | promote | accept-rollback)",
    subcommands = {
      ClusterCommand.Nodes.class,
      ClusterCommand.Quorum.class,
      HealthCommand.class,
      DemotionCommand.Demote.class,
      DemotionCommand.Promote.class,
      AcceptRollbackCommand.class
    })
public final class ClusterCommand extends ClusterCommandGroup {

  @Command(
      name = "nodes",
      description = "Lists the brokers, with the number of leaders and replicas on each.")
  static final class Nodes extends ClientCommand {
    private static final int STATE_TIMEOUT_MS = 2_000;

    @Override
    protected void run() {
      Admin admin = admin();
      DescribeClusterResult cluster = BrokerChecks.describe(admin);
      Collection<TopicPartitionInfo> all =
          Topics.partitions(Topics.describe(admin, Topics.all(admin))).values();
      ResultTable rows =
          new ResultTable("node", "address", "rack", "controller", "leaders", "replicas", "state");
      int controller = controller(admin, cluster);
      var directories =
          admin
              .describeLogDirs(
                  BrokerChecks.byId(cluster).values().stream()
                      .filter(node -> !node.isFenced())
                      .map(Node::id)
                      .toList(),
                  new DescribeLogDirsOptions().timeoutMs(STATE_TIMEOUT_MS))
              .descriptions();
      List<Problem> degradations = degradations();
      Map<Integer, String> degraded =
          degradations.stream()
              .collect(
                  Collectors.toMap(
                      Problem::node, each -> each.kind().title(), (worse, other) -> worse));
      for (Node node : BrokerChecks.byId(cluster).values()) {
        int id = node.id();
        rows.add(
            id,
            node.host() + ":" + node.port(),
            node.rack(),
            controller == id ? "yes" : "",
            all.stream().filter(p -> p.leader() != null && p.leader().id() == id).count(),
            all.stream().filter(p -> Topics.ids(p.replicas()).contains(id)).count(),
            node.isFenced()
                ? "fenced"
                : degraded.getOrDefault(id, isCordoned(directories.get(id)) ? "cordoned" : "up"));
      }
      String name = await(cluster.clusterId());
      show(
          "cluster "
              + name
              + (controller < 0 ? ", no controller" : ", controller " + controller)
              + degradations.stream()
                  .filter(each -> each.kind() == Problem.Kind.PROBATION)
                  .map(each -> ". " + each.text().replaceFirst("\\.$", ""))
                  .collect(Collectors.joining()),
          rows,
          Json.object().put("cluster", name).put("controller", controller).putPOJO("nodes", rows));
    }

    /** The most severe comes first; empty if the cluster doesn't say. */
    private List<Problem> degradations() {
      try (DirectBrokerClient brokers = new DirectBrokerClient(this.cluster.properties())) {
        var request =
            new DescribeLogDirsRequest.Builder(LogDirsQueries.request(TaggedField.PROBLEMS));
        var response = brokers.ask(brokers.first(), request, STATE_TIMEOUT_MS).data();
        return LogDirsQueries.problemsIn((DescribeLogDirsResponseData) response).stream()
            .filter(each -> each.kind().isDegradation())
            .toList();
      } catch (KafkaException e) {
        return List.of();
      }
    }

    /** False if the broker doesn't say; the command must work while brokers hang. */
    private static boolean isCordoned(KafkaFuture<Map<String, LogDirDescription>> response) {
      try {
        Collection<LogDirDescription> directories = await(response).values();
        return !directories.isEmpty()
            && directories.stream().allMatch(LogDirDescription::isCordoned);
      } catch (KafkaException e) {
        return false;
      }
    }

    /**
     * Id of the quorum's leader, which need not be a broker; -1 if there is none. The controller
     * that Metadata responses name is only a broker that forwards requests to it.
     */
    private static int controller(Admin admin, DescribeClusterResult cluster) {
      try {
        return await(admin.describeMetadataQuorum().quorumInfo()).leaderId();
      } catch (UnsupportedVersionException e) {
        Node old = await(cluster.controller()); // without KRaft's API the controller is a broker
        return old == null ? -1 : old.id();
      }
    }
  }

  @Command(
      name = "quorum",
      description = "Lists the controllers with their metadata log offset and lag.")
  static final class Quorum extends ClientCommand {
    @Override
    protected void run() {
      QuorumInfo quorum = await(admin().describeMetadataQuorum().quorumInfo());
      ResultTable rows = new ResultTable("node", "role", "log_end", "lag");
      long end = quorum.voters().stream().mapToLong(ReplicaState::logEndOffset).max().orElse(0);
      for (ReplicaState each : quorum.voters()) {
        String role = each.replicaId() == quorum.leaderId() ? "leader" : "voter";
        rows.add(each.replicaId(), role, each.logEndOffset(), end - each.logEndOffset());
      }
      for (ReplicaState each : quorum.observers()) {
        rows.add(each.replicaId(), "observer", each.logEndOffset(), end - each.logEndOffset());
      }
      show(
          "leader %s, epoch %s, high watermark %s"
              .formatted(quorum.leaderId(), quorum.leaderEpoch(), quorum.highWatermark()),
          rows,
          Json.object()
              .put("leader", quorum.leaderId())
              .put("epoch", quorum.leaderEpoch())
              .put("high_watermark", quorum.highWatermark())
              .putPOJO("nodes", rows));
    }
  }
}
