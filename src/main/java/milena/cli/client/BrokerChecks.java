package milena.cli.client;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.DescribeClusterResult;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/**
 * Checks that the brokers a command needs are up: Kafka's client would wait its whole time-out for
 * a missing one.
 */
final class BrokerChecks {
  private static final String OFFSETS_TOPIC = "__consumer_offsets";
  private static final String OFFSETS_REPLICAS = "offsets.topic.replication.factor";

  private BrokerChecks() {}

  /** Describes the cluster, with its fenced brokers where it reports them. */
  static DescribeClusterResult describe(Admin admin)
      throws ExecutionException, InterruptedException {
    DescribeClusterResult all =
        admin.describeCluster(new DescribeClusterOptions().includeFencedBrokers(true));
    try {
      all.nodes().get();
      return all;
    } catch (ExecutionException e) {
      if (e.getCause() instanceof UnsupportedVersionException) {
        return admin.describeCluster();
      }
      throw e;
    }
  }

  /** All brokers by ascending id, also those that are down. */
  static Map<Integer, Node> byId(Admin admin) throws ExecutionException, InterruptedException {
    return byId(describe(admin));
  }

  static Map<Integer, Node> byId(DescribeClusterResult cluster)
      throws ExecutionException, InterruptedException {
    Map<Integer, Node> nodes = new TreeMap<>();
    cluster.nodes().get().forEach(node -> nodes.put(node.id(), node));
    return nodes;
  }

  static CommandFailure noBroker(int id, Collection<Integer> known) {
    return new CommandFailure(
        "There is no broker %d, only %s."
            .formatted(id, known.stream().map(String::valueOf).collect(Collectors.joining(", "))));
  }

  /**
   * @throws CommandFailure when there is no such broker, or it is down
   */
  static void requireUp(Admin admin, int id) throws ExecutionException, InterruptedException {
    Map<Integer, Node> nodes = byId(admin);
    if (!nodes.containsKey(id)) {
      throw noBroker(id, nodes.keySet());
    }
    if (nodes.get(id).isFenced()) {
      throw new CommandFailure(
          "Broker " + id + " is down or unreachable, and only it can answer this.");
    }
  }

  /**
   * @throws CommandFailure when consumer groups can't work because too few brokers are up
   */
  static void requireGroups(Admin admin) throws ExecutionException, InterruptedException {
    Optional<String> obstacle = whyGroupsFail(admin);
    if (obstacle.isPresent()) {
      throw new CommandFailure("Consumer groups don't work yet: " + obstacle.get() + ".");
    }
  }

  /**
   * Why the offsets topic is missing and can't be created; empty if it exists or the reason is
   * unknown.
   */
  static Optional<String> whyGroupsFail(Admin admin)
      throws ExecutionException, InterruptedException {
    try {
      return hasOffsetsTopic(admin) ? Optional.empty() : tooFewFor(admin);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof AuthorizationException) {
        return Optional.empty();
      }
      throw e;
    }
  }

  private static boolean hasOffsetsTopic(Admin admin)
      throws ExecutionException, InterruptedException {
    try {
      admin.describeTopics(List.of(OFFSETS_TOPIC)).allTopicNames().get();
      return true;
    } catch (ExecutionException e) {
      if (e.getCause() instanceof UnknownTopicOrPartitionException) {
        return false;
      }
      throw e;
    }
  }

  private static Optional<String> tooFewFor(Admin admin)
      throws ExecutionException, InterruptedException {
    Collection<Node> up = admin.describeCluster().nodes().get();
    if (up.isEmpty()) {
      return Optional.of("no broker is up");
    }
    ConfigEntry replicas =
        Configs.of(admin, Configs.broker(up.iterator().next().id())).get(OFFSETS_REPLICAS);
    if (replicas == null || Integer.parseInt(replicas.value()) <= up.size()) {
      return Optional.empty();
    }
    return Optional.of(
        "the topic %s needs %s brokers and %d %s up; start more, or set %s=%d on the nodes"
            .formatted(
                OFFSETS_TOPIC,
                replicas.value(),
                up.size(),
                up.size() == 1 ? "is" : "are",
                OFFSETS_REPLICAS,
                up.size()));
  }
}
