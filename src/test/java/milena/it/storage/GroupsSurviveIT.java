package milena.it.storage;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertNotEquals;
import static org.junit.Assert.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import milena.testkit.MilenaCluster;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.internals.Topic;
import org.junit.After;
import org.junit.Assert;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** Committed offsets outlast a lack of replicas, and the deletion of topics. */
public class GroupsSurviveIT extends JUnitSuite {
  private static final TopicPartition T0 = new TopicPartition("t", 0);

  @Rule public final TemporaryFolder folder = new TemporaryFolder();
  private OperatedCluster cluster;

  @After
  public void stop() {
    cluster.close();
  }

  @Test
  public void groupsStayReadableBelowTheMinimumIsr() throws Exception {
    start(
        MilenaCluster.builder()
            .controllers(1)
            .brokers(2)
            .config("offsets.topic.num.partitions", "1")
            .config("min.insync.replicas", "2"),
        2,
        3);
    int coordinator = cluster.nodes.coordinatorOf("g");
    cluster.nodes.awaitInSync();
    commit(1);
    commit(2); // the follower's high watermark lags this one

    cluster.nodes.killNode(coordinator);

    assertNotEquals(coordinator, cluster.nodes.coordinatorOf("g"));
    assertEquals(Map.of(T0, 2L), offsets());
    assertEquals(
        List.of("g"),
        cluster.admin.listGroups().all().get().stream().map(GroupListing::groupId).toList());
    assertEquals(
        GroupState.EMPTY,
        cluster.admin.describeConsumerGroups(List.of("g")).all().get().get("g").groupState());

    cluster.nodes.startStoppedNodes();
    cluster.nodes.awaitInSync();
    commit(0);
    assertEquals(Map.of(T0, 0L), offsets());
    assertTrue(List.of(2, 3).contains(cluster.nodes.leaderOf("t", 0)));
  }

  @Test
  public void offsetsReturnWithTheirTopicAndNotWithItsNamesake() throws Exception {
    start(MilenaCluster.builder().nodes(1), 1);
    commit(1);
    var id = cluster.admin.describeTopics(List.of("t")).allTopicNames().get().get("t").topicId();
    cluster.run("topics delete t").succeeded();
    assertEquals(Map.of(), offsets());
    cluster.create("t", List.of(1), Map.of());
    assertEquals(Map.of(), offsets());
    cluster.run("topics delete t").succeeded();
    cluster.nodes.killNode(1);
    cluster.nodes.startStoppedNodes();

    cluster.run("topics undelete t --id " + id).succeeded();

    assertEquals(Map.of(T0, 1L), offsets());
  }

  @Test
  public void theOffsetsTopicIsDeletedOnlyWithoutGroups() throws Exception {
    start(MilenaCluster.builder().nodes(1), 1);
    commit(1);
    List<String> topics = List.of(Topic.GROUP_METADATA_TOPIC_NAME);

    ExecutionException rejected =
        Assert.assertThrows(
            ExecutionException.class, cluster.admin.deleteTopics(topics).all()::get);
    assertEquals(PolicyViolationException.class, rejected.getCause().getClass());
    assertEquals(Map.of(T0, 1L), offsets());

    cluster.admin.deleteConsumerGroups(List.of("g")).all().get();
    cluster.admin.deleteTopics(topics).all().get();
  }

  private void start(MilenaCluster.Builder plan, Integer... replicas) throws Exception {
    cluster =
        new OperatedCluster(
            plan.config("auto.create.topics.enable", "false"), folder.getRoot().toPath());
    cluster.create("t", List.of(replicas), Map.of());
    cluster.write("t", "a", "b");
  }

  private void commit(long offset) throws Exception {
    cluster
        .admin
        .alterConsumerGroupOffsets("g", Map.of(T0, new OffsetAndMetadata(offset)))
        .all()
        .get();
  }

  private Map<TopicPartition, Long> offsets() throws Exception {
    return cluster
        .admin
        .listConsumerGroupOffsets("g")
        .partitionsToOffsetAndMetadata()
        .get()
        .entrySet()
        .stream()
        .collect(Collectors.toMap(Map.Entry::getKey, each -> each.getValue().offset()));
  }
}
