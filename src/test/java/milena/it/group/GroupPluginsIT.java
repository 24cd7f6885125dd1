package milena.it.group;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertNull;
import static org.junit.Assert.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import milena.it.fixture.Await;
import milena.it.fixture.BrokerRule;
import milena.it.fixture.Browser;
import milena.it.fixture.Installed;
import milena.it.fixture.TestBroker;
import milena.it.group.OwnGroupPlugins.Descriptions;
import milena.it.group.OwnGroupPlugins.FirstOnly;
import milena.it.group.OwnGroupPlugins.LastTask;
import milena.node.FreePorts;
import milena.testing.Slow;
import milena.testing.WireClient;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DeleteGroupsResponseData.DeletableGroupResult;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Subtopology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Topology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData.TopologyDescription;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData.TopologyDescriptionGlobalStore;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData.TopologyDescriptionNode;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData.TopologyDescriptionSubtopology;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.AfterClass;
import org.junit.Assert;
import org.junit.BeforeClass;
import org.junit.ClassRule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/**
 * A broker with {@link OwnGroupPlugins} on its CLASSPATH. All groups share one coordinator
 * partition.
 */
@Category(Slow.class)
public class GroupPluginsIT extends JUnitSuite {
  @ClassRule public static final TemporaryFolder FOLDER = new TemporaryFolder();
  private static final String TOPIC = "lines";
  private static final TopologyDescription DESCRIPTION =
      new TopologyDescription()
          .setSubtopologies(
              List.of(
                  new TopologyDescriptionSubtopology()
                      .setSubtopologyId("0")
                      .setNodes(
                          List.of(source(), processor(), node("out", 3).setSinkTopic("counts")))))
          .setGlobalStores(
              List.of(
                  new TopologyDescriptionGlobalStore()
                      .setSource(source())
                      .setProcessor(processor())));

  private static TestBroker broker;
  private static Admin admin;
  private static WireClient client;
  private static String http;

  private static TopologyDescriptionNode node(String name, int type) {
    return new TopologyDescriptionNode().setName(name).setNodeType((byte) type);
  }

  private static TopologyDescriptionNode source() {
    return node("in", 1).setSourceTopics(List.of(TOPIC)).setSuccessors(List.of("count"));
  }

  private static TopologyDescriptionNode processor() {
    return node("count", 2).setStores(List.of("b", "a")).setSuccessors(List.of("out"));
  }

  @BeforeClass
  public static void start() throws Exception {
    Path classes = FOLDER.newFolder("milena", "it", "group").toPath();
    Path built = TestBroker.PROJECT.resolve("target/test-classes/milena/it/group");
    try (var files = Files.newDirectoryStream(built, "OwnGroupPlugins*")) {
      for (Path file : files) {
        Files.copy(file, classes.resolve(file.getFileName()));
      }
    }
    http = "127.0.0.1:" + FreePorts.some(1).get(0);
    broker =
        TestBroker.start(
            TestBroker.Kind.MILENA,
            Map.of(
                "milena.http.listener",
                http,
                "own.directory",
                FOLDER.getRoot().getPath(),
                "broker.rack",
                "here",
                "offsets.topic.num.partitions",
                "1",
                "offsets.retention.check.interval.ms",
                "200",
                "share.coordinator.state.topic.num.partitions",
                "1",
                "group.consumer.assignors",
                "uniform," + FirstOnly.class.getName(),
                "group.share.assignors",
                FirstOnly.class.getName(),
                "group.streams.assignors",
                "org.apache.kafka.coordinator.group.streams.assignor.StickyTaskAssignor,"
                    + LastTask.class.getName(),
                "group.streams.topology.description.plugin.class",
                Descriptions.class.getName()),
            Map.of("CLASSPATH", FOLDER.getRoot().getPath()));
    admin = Admin.create(BrokerRule.config(broker.bootstrapServers()));
    admin.createTopics(List.of(new NewTopic(TOPIC, 3, (short) 1))).all().get();
    admin.listConsumerGroupOffsets("any").all().get(); // waits for the coordinator
    client = new WireClient(broker.address());
  }

  @AfterClass
  public static void stop() throws Exception {
    client.close();
    admin.close();
    broker.close();
  }

  // Assignors -------------------------------------------------------------------------------

  private static ConsumerGroupHeartbeatRequestData consumer(String group, String rack) {
    return new ConsumerGroupHeartbeatRequestData()
        .setGroupId(group)
        .setMemberId("one")
        .setRackId(rack)
        .setServerAssignor("first")
        .setRebalanceTimeoutMs(60_000)
        .setSubscribedTopicNames(List.of(TOPIC))
        .setTopicPartitions(List.of());
  }

  private static ConsumerGroupHeartbeatResponseData join(String group, String rack)
      throws Exception {
    return client.call(ConsumerGroupHeartbeatResponseData.class, consumer(group, rack), 1);
  }

  private static void assertHasFirst(ConsumerGroupHeartbeatResponseData response) {
    assertEquals(List.of(0), response.assignment().topicPartitions().get(0).partitions());
  }

  @Test
  public void anAssignorThatThrowsFailsOnlyThatHeartbeat() throws Exception {
    assertEquals(Errors.UNKNOWN_SERVER_ERROR.code(), join("failing", "throws").errorCode());
    assertHasFirst(join("failing", "r"));
  }

  @Test
  public void slowAssignorsHoldUpNoOtherGroup() throws Exception {
    Path gate = FOLDER.getRoot().toPath().resolve("gate");
    try (WireClient slow = new WireClient(broker.address())) {
      slow.send(consumer("slow", "waits"), 1);
      Await.until("the assignor waits", () -> Files.exists(gate));
      assertHasFirst(join("fast", "r"));
      Files.delete(gate);
      assertHasFirst(
          slow.receive(
              ConsumerGroupHeartbeatResponseData.class, ApiKeys.CONSUMER_GROUP_HEARTBEAT, 1));
    }
  }

  @Test
  public void aShareGroupComesToRestWithPartitionsLeftOut() throws Exception {
    var request =
        new ShareGroupHeartbeatRequestData()
            .setGroupId("sharing")
            .setMemberId("one")
            .setSubscribedTopicNames(List.of(TOPIC));
    Await.until(
        "the member has partition 0",
        () -> {
          var response = client.call(ShareGroupHeartbeatResponseData.class, request, 1);
          request.setMemberEpoch(response.memberEpoch());
          return response.assignment() != null
              && response.assignment().topicPartitions().stream()
                  .anyMatch(topic -> topic.partitions().equals(List.of(0)));
        });
    assertEquals(
        request.memberEpoch(),
        client.call(ShareGroupHeartbeatResponseData.class, request, 1).memberEpoch());
    var describe = new ShareGroupDescribeRequestData().setGroupIds(List.of("sharing"));
    assertEquals(
        "first",
        client
            .call(ShareGroupDescribeResponseData.class, describe, 1)
            .groups()
            .get(0)
            .assignorName());
  }

  private static StreamsGroupHeartbeatResponseData joinStreams(String group) throws Exception {
    var subtopology = new Subtopology().setSubtopologyId("0").setSourceTopics(List.of(TOPIC));
    var request =
        new StreamsGroupHeartbeatRequestData()
            .setGroupId(group)
            .setMemberId("one")
            .setRebalanceTimeoutMs(60_000)
            .setProcessId("process")
            .setTopology(new Topology().setSubtopologies(List.of(subtopology)))
            .setActiveTasks(List.of())
            .setStandbyTasks(List.of())
            .setWarmupTasks(List.of());
    return client.call(StreamsGroupHeartbeatResponseData.class, request, 1);
  }

  private static DescribedGroup describe(String group) throws Exception {
    var request =
        new StreamsGroupDescribeRequestData()
            .setGroupIds(List.of(group))
            .setIncludeTopologyDescription(true);
    return client.call(StreamsGroupDescribeResponseData.class, request, 1).groups().get(0);
  }

  private static KafkaFuture<Void> choose(String group, String assignor) {
    var set = new AlterConfigOp(new ConfigEntry("streams.assignor.name", assignor), OpType.SET);
    return admin
        .incrementalAlterConfigs(
            Map.of(new ConfigResource(ConfigResource.Type.GROUP, group), List.of(set)))
        .all();
  }

  @Test
  public void aStreamsGroupChoosesOneOfTheBrokersAssignors() throws Exception {
    var rejection = Assert.assertThrows(ExecutionException.class, choose("choosing", "other")::get);
    assertEquals(Errors.INVALID_CONFIG, Errors.forException(rejection.getCause()));
    assertTrue(rejection.getMessage(), rejection.getMessage().contains("'other'"));
    ConfigResource group = new ConfigResource(ConfigResource.Type.GROUP, "choosing");
    var settings = admin.describeConfigs(List.of(group)).all().get().get(group);
    assertEquals(
        "its name, not its class", "sticky", settings.get("streams.assignor.name").value());
    assertEquals(List.of(0, 1, 2), joinStreams("choosing").activeTasks().get(0).partitions());
    assertEquals("sticky", describe("choosing").assignorName());
    choose("chosen", "last").get();
    choose("choosing", "last").get();
    Await.until(
        "the broker has the settings", () -> describe("choosing").assignorName().equals("last"));
    assertEquals(List.of(2), joinStreams("chosen").activeTasks().get(0).partitions());
    assertNull(describe("missing").assignorName());
  }

  // Descriptions ----------------------------------------------------------------------------

  private static Errors update(
      String group, String member, int epoch, TopologyDescription description) throws Exception {
    var request =
        new StreamsGroupTopologyDescriptionUpdateRequestData()
            .setGroupId(group)
            .setMemberId(member)
            .setTopologyEpoch(epoch)
            .setTopologyDescription(description);
    return Errors.forCode(
        client
            .call(StreamsGroupTopologyDescriptionUpdateResponseData.class, request, 0)
            .errorCode());
  }

  /** Makes an empty group whose description the plugin has. */
  private static void describeAndLeave(String group, boolean hasOffset) throws Exception {
    if (hasOffset) {
      admin
          .alterStreamsGroupOffsets(
              group, Map.of(new TopicPartition(TOPIC, 0), new OffsetAndMetadata(0)))
          .all()
          .get();
    }
    joinStreams(group);
    assertEquals(Errors.NONE, update(group, "one", 0, DESCRIPTION));
    var leave =
        new StreamsGroupHeartbeatRequestData()
            .setGroupId(group)
            .setMemberId("one")
            .setMemberEpoch(-1);
    assertEquals(0, client.call(StreamsGroupHeartbeatResponseData.class, leave, 1).errorCode());
  }

  @Test
  public void aDescriptionIsAskedForCheckedAndShown() throws Exception {
    assertTrue(joinStreams("shown").topologyDescriptionRequired());
    assertEquals(1, describe("shown").topologyDescriptionStatus());
    assertEquals(Errors.INVALID_REQUEST, update("missing", "", 7, DESCRIPTION));
    assertEquals(Errors.GROUP_ID_NOT_FOUND, update("missing", "two", 7, DESCRIPTION));
    assertEquals(Errors.UNKNOWN_MEMBER_ID, update("shown", "two", 7, DESCRIPTION));
    assertEquals(Errors.INVALID_REQUEST, update("shown", "one", 7, DESCRIPTION));
    TopologyDescription odd = DESCRIPTION.duplicate();
    odd.subtopologies().get(0).nodes().get(0).setNodeType((byte) 4);
    assertEquals(Errors.INVALID_REQUEST, update("shown", "one", 0, odd));
    assertEquals(Errors.NONE, update("shown", "one", 0, DESCRIPTION));
    assertEquals(3, describe("shown").topologyDescriptionStatus());
    assertEquals(DESCRIPTION.toString(), describe("shown").topologyDescription().toString());
  }

  @Test
  public void theConsoleShowsTheTopology() throws Exception {
    Installed.require("chromium", "--version");
    joinStreams("drawn");
    update("drawn", "one", 0, DESCRIPTION);
    try (Browser browser = new Browser(FOLDER.newFolder("browser").toPath())) {
      browser.open("http://" + http + "/#group?name=drawn");
      browser.awaitText("store b, store a");
      browser.awaitText("writes counts");
      assertEquals(List.of(), browser.complaints());
    }
  }

  @Test
  public void thePluginsFailuresAreTold() throws Exception {
    joinStreams("unwanted");
    assertEquals(
        Errors.STREAMS_TOPOLOGY_DESCRIPTION_UPDATE_FAILED,
        update("unwanted", "one", 0, DESCRIPTION));
    assertEquals(1, describe("unwanted").topologyDescriptionStatus());
    joinStreams("unreadable");
    update("unreadable", "one", 0, DESCRIPTION);
    assertEquals(2, describe("unreadable").topologyDescriptionStatus());
  }

  private static DeletableGroupResult delete(String group, int version) throws Exception {
    var request = new DeleteGroupsRequestData().setGroupsNames(List.of(group));
    return client.call(DeleteGroupsResponseData.class, request, version).results().find(group);
  }

  private static Errors joinClassic(String group) throws Exception {
    var request =
        new JoinGroupRequestData()
            .setGroupId(group)
            .setSessionTimeoutMs(10_000)
            .setRebalanceTimeoutMs(10_000)
            .setProtocolType("any");
    request.protocols().add(new JoinGroupRequestData.JoinGroupRequestProtocol().setName("any"));
    return Errors.forCode(client.call(JoinGroupResponseData.class, request, 3).errorCode());
  }

  @Test
  public void aGroupStaysWhileItsDescriptionCannotBeDeleted() throws Exception {
    describeAndLeave("undeletable", true);
    assertEquals(Errors.GROUP_DELETION_FAILED.code(), delete("undeletable", 3).errorCode());
    assertTrue(delete("undeletable", 3).errorMessage().contains("plugin"));
    assertEquals(Errors.UNKNOWN_SERVER_ERROR.code(), delete("undeletable", 2).errorCode());
    assertEquals(Errors.REBALANCE_IN_PROGRESS, joinClassic("undeletable"));
    assertEquals("Empty", describe("undeletable").groupState());
  }

  @Test
  public void aDescriptionEndsWithItsGroup() throws Exception {
    describeAndLeave("deleted", true);
    describeAndLeave("converted", true);
    describeAndLeave("expired", false);
    Await.until(
        "the group has expired",
        () -> describe("expired").errorCode() == Errors.GROUP_ID_NOT_FOUND.code());
    assertEquals("it has an offset", 3, describe("deleted").topologyDescriptionStatus());
    assertEquals(0, delete("deleted", 3).errorCode());
    assertEquals(Errors.NONE, joinClassic("converted"));
    assertEquals(Errors.GROUP_ID_NOT_FOUND.code(), describe("deleted").errorCode());
    for (String group : List.of("deleted", "converted", "expired")) {
      assertTrue(group, Files.exists(FOLDER.getRoot().toPath().resolve(group)));
    }
  }
}
