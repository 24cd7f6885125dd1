package milena.cli.client;

import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterResult;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import picocli.CommandLine.Command;

/** Shows the cluster's brokers, its metadata quorum and its health. */
@Command(
    name = "cluster",
    description = "Shows the cluster's nodes, quorum and health.",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    usageHelpAutoWidth = true,
    synopsisSubcommandLabel = "(nodes | quorum | health)",
    subcommands = {ClusterCommand.Nodes.class, ClusterCommand.Quorum.class, HealthCommand.class})
public final class ClusterCommand extends ClusterCommandGroup {

  @Command(
      name = "nodes",
      description = "Lists the brokers, with the number of leaders and replicas on each.")
  static final class Nodes extends ClientCommand {
    @Override
    int run() throws Exception {
      try (Admin admin = admin()) {
        DescribeClusterResult cluster = BrokerChecks.describe(admin);
        Collection<TopicDescription> topics = topics(admin);
        Rows rows =
            new Rows("node", "address", "rack", "controller", "leaders", "replicas", "state");
        int controller = controller(admin, cluster);
        cluster.nodes().get().stream()
            .sorted(Comparator.comparingInt(Node::id))
            .forEach(
                node ->
                    rows.add(
                        node.id(),
                        node.host() + ":" + node.port(),
                        node.rack(),
                        controller == node.id() ? "yes" : "",
                        count(topics, p -> p.leader() != null && p.leader().id() == node.id()),
                        count(
                            topics, p -> p.replicas().stream().anyMatch(r -> r.id() == node.id())),
                        node.isFenced() ? "fenced" : "up"));
        if (json) {
          Map<String, Object> answer = new LinkedHashMap<>();
          answer.put("cluster", cluster.clusterId().get());
          answer.put("controller", controller);
          answer.put("nodes", rows.asMaps());
          showJson(answer);
        } else {
          out()
              .println(
                  "cluster "
                      + cluster.clusterId().get()
                      + (controller < 0 ? ", no controller" : ", controller " + controller));
          rows.print(out());
        }
        return 0;
      }
    }

    /**
     * Id of the quorum's leader, which need not be a broker; -1 if there is none. The controller
     * that Metadata responses name is only a broker that forwards requests to it.
     */
    private static int controller(Admin admin, DescribeClusterResult cluster) throws Exception {
      try {
        return admin.describeMetadataQuorum().quorumInfo().get().leaderId();
      } catch (ExecutionException e) {
        if (!(e.getCause() instanceof UnsupportedVersionException)) {
          throw e;
        }
        Node old = cluster.controller().get(); // without KRaft's API the controller is a broker
        return old == null ? -1 : old.id();
      }
    }

    private static long count(
        Collection<TopicDescription> topics,
        java.util.function.Predicate<TopicPartitionInfo> which) {
      return topics.stream().flatMap(t -> t.partitions().stream()).filter(which).count();
    }
  }

  @Command(
      name = "quorum",
      description = "Lists the controllers with their metadata log offset and lag.")
  static final class Quorum extends ClientCommand {
    @Override
    int run() throws Exception {
      try (Admin admin = admin()) {
        QuorumInfo quorum = admin.describeMetadataQuorum().quorumInfo().get();
        Rows rows = new Rows("node", "role", "log_end", "lag");
        long end =
            quorum.voters().stream()
                .mapToLong(QuorumInfo.ReplicaState::logEndOffset)
                .max()
                .orElse(0);
        quorum
            .voters()
            .forEach(
                v ->
                    rows.add(
                        v.replicaId(),
                        v.replicaId() == quorum.leaderId() ? "leader" : "voter",
                        v.logEndOffset(),
                        end - v.logEndOffset()));
        quorum
            .observers()
            .forEach(
                o -> rows.add(o.replicaId(), "observer", o.logEndOffset(), end - o.logEndOffset()));
        if (json) {
          Map<String, Object> answer = new LinkedHashMap<>();
          answer.put("leader", quorum.leaderId());
          answer.put("epoch", quorum.leaderEpoch());
          answer.put("high_watermark", quorum.highWatermark());
          answer.put("nodes", rows.asMaps());
          showJson(answer);
        } else {
          out()
              .println(
                  "leader "
                      + quorum.leaderId()
                      + ", epoch "
                      + quorum.leaderEpoch()
                      + ", high watermark "
                      + quorum.highWatermark());
          rows.print(out());
        }
        return 0;
      }
    }
  }

  private static Collection<TopicDescription> topics(Admin admin) throws Exception {
    Set<String> names = admin.listTopics(new ListTopicsOptions().listInternal(true)).names().get();
    return TopicsCommand.describe(admin, names);
  }
}
