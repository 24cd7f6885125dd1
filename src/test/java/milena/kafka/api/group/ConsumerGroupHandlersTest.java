package milena.kafka.api.group;

import static milena.kafka.api.EncodedCalls.call;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertNull;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import milena.broker.coordinator.CoordinatorWorld;
import milena.broker.group.GroupCoordinators;
import milena.group.GroupConfigs;
import milena.group.consumer.ConsumerRequest;
import milena.metadata.ClusterEvent.ConfigsReplaced;
import milena.metadata.decision.FeatureLevels;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData.TopicPartitions;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.AfterClass;
import org.junit.BeforeClass;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** The APIs of consumer groups (KIP-848), with a real coordinator. */
public class ConsumerGroupHandlersTest extends JUnitSuite {
  private static CoordinatorWorld world;
  private static GroupCoordinators groups;
  private static Uuid topicId;

  @BeforeClass
  public static void start() {
    world = new CoordinatorWorld(GroupConfigs.DEFAULTS);
    world.lead(1, 1);
    topicId = world.makeTopic("t");
    world.apply(FeatureLevels.withGroupProtocols());
    groups = world.groups();
    CoordinatorWorld.await(() -> !world.groups().list().isEmpty() || isServed());
  }

  private static boolean isServed() {
    return beat("anybody", request -> {}).errorCode() == Errors.NONE.code();
  }

  @AfterClass
  public static void stop() {
    world.close();
  }

  private static ConsumerGroupHeartbeatHandler heartbeats(String... protocols) {
    return new ConsumerGroupHeartbeatHandler(
        groups,
        new GroupProtocols(world.images(), List.of(protocols)),
        new PatternMatching(groups, world.images(), Optional.empty(), Runnable::run));
  }

  /** A member joins, with what the test changes in its request. */
  private static ConsumerGroupHeartbeatResponseData beat(
      String group, Consumer<ConsumerGroupHeartbeatRequestData> change) {
    ConsumerGroupHeartbeatRequestData request =
        new ConsumerGroupHeartbeatRequestData()
            .setGroupId(group)
            .setMemberId("m")
            .setRebalanceTimeoutMs(60_000)
            .setSubscribedTopicNames(List.of("t"))
            .setTopicPartitions(List.of());
    change.accept(request);
    return call(
        heartbeats("classic", "consumer"),
        (short) 1,
        request,
        new ConsumerGroupHeartbeatResponseData());
  }

  private static void rejected(Errors error, Consumer<ConsumerGroupHeartbeatRequestData> change) {
    ConsumerGroupHeartbeatResponseData response = beat("refusing", change);
    assertEquals(response.errorMessage(), error, Errors.forCode(response.errorCode()));
  }

  @Test
  public void rejectsRequestsThatSayTooLittle() {
    rejected(Errors.INVALID_REQUEST, request -> request.setGroupId(""));
    rejected(Errors.INVALID_REQUEST, request -> request.setMemberId(""));
    rejected(Errors.INVALID_REQUEST, request -> request.setInstanceId(""));
    rejected(Errors.INVALID_REQUEST, request -> request.setRackId(""));
    rejected(Errors.INVALID_REQUEST, request -> request.setRebalanceTimeoutMs(-1));
    rejected(Errors.INVALID_REQUEST, request -> request.setTopicPartitions(null));
    rejected(
        Errors.INVALID_REQUEST,
        request -> request.setTopicPartitions(List.of(new TopicPartitions().setTopicId(topicId))));
    rejected(Errors.INVALID_REQUEST, request -> request.setSubscribedTopicNames(null));
    rejected(Errors.INVALID_REQUEST, request -> request.setMemberEpoch(-2));
    rejected(Errors.INVALID_REQUEST, request -> request.setMemberEpoch(-3));
    rejected(Errors.INVALID_REGULAR_EXPRESSION, request -> request.setSubscribedTopicRegex("("));
    rejected(Errors.UNSUPPORTED_ASSIGNOR, request -> request.setServerAssignor("mine"));
    rejected(Errors.UNKNOWN_MEMBER_ID, request -> request.setMemberEpoch(5));
  }

  @Test
  public void aMemberGetsItsPartitionsAndIsShown() {
    ConsumerGroupHeartbeatResponseData joined = beat("shown", request -> {});
    assertEquals(topicId, joined.assignment().topicPartitions().get(0).topicId());
    assertEquals(5000, joined.heartbeatIntervalMs());
    assertNull(beat("shown", request -> asBefore(request, joined.memberEpoch())).assignment());
    DescribedGroup group = describe("shown");
    assertEquals("Stable", group.groupState());
    assertEquals("uniform", group.assignorName());
    assertEquals("t", group.members().get(0).assignment().topicPartitions().get(0).topicName());
    assertEquals(Errors.GROUP_ID_NOT_FOUND.code(), describe("nobody's").errorCode());
  }

  private static void asBefore(ConsumerGroupHeartbeatRequestData request, int epoch) {
    request
        .setMemberEpoch(epoch)
        .setRebalanceTimeoutMs(-1)
        .setSubscribedTopicNames(null)
        .setTopicPartitions(null);
  }

  private static DescribedGroup describe(String group) {
    ConsumerGroupDescribeHandler handler =
        new ConsumerGroupDescribeHandler(
            groups, new GroupProtocols(world.images(), Set.of("consumer")), world.images());
    return call(
            handler,
            (short) 1,
            new ConsumerGroupDescribeRequestData().setGroupIds(List.of(group)),
            new ConsumerGroupDescribeResponseData())
        .groups()
        .get(0);
  }

  @Test
  public void aPatternIsMatchedForTheNextHeartbeat() {
    set("pattern", "consumer.assignment.interval.ms", "0");
    ConsumerGroupHeartbeatResponseData joined =
        beat(
            "pattern",
            request -> request.setSubscribedTopicNames(null).setSubscribedTopicRegex("t|u"));
    assertEquals(List.of(), joined.assignment().topicPartitions());
    CoordinatorWorld.await(
        () -> {
          var next = beat("pattern", request -> asBefore(request, joined.memberEpoch()));
          return next.assignment() != null
              && next.assignment().topicPartitions().get(0).topicId().equals(topicId);
        });
  }

  /** An earlier release has let it in. */
  @Test
  public void aStoredPatternThatCannotBeMatchedCostsOnlyItsMember() throws Exception {
    String deep = "a?".repeat(16_000) + "x";
    rejected(Errors.INVALID_REGULAR_EXPRESSION, request -> request.setSubscribedTopicRegex(deep));
    set("deep", "consumer.assignment.interval.ms", "0");
    ConsumerRequest.Heartbeat unchecked =
        new ConsumerRequest.Heartbeat(
            "old", 0, null, null, "c", "h", 60_000, null, deep, null, Set.of());
    world.groups().ask("deep", unchecked).toCompletableFuture().get(30, TimeUnit.SECONDS);

    ConsumerGroupHeartbeatResponseData joined =
        beat("deep", request -> request.setSubscribedTopicNames(null).setSubscribedTopicRegex("t"));

    CoordinatorWorld.await(
        () ->
            beat("deep", request -> asBefore(request, joined.memberEpoch())).assignment() != null);
  }

  @Test
  public void aGroupsSettingsAreInForceWithItsNextHeartbeat() {
    beat("set", request -> {});
    set("set", "consumer.heartbeat.interval.ms", "7000");
    assertEquals(7000, beat("set", request -> {}).heartbeatIntervalMs());
    assertEquals(5000, beat("unset", request -> {}).heartbeatIntervalMs());
  }

  private static void set(String group, String name, String value) {
    world.apply(
        new ConfigsReplaced(
            new ConfigResource(ConfigResource.Type.GROUP, group), Map.of(name, value)));
  }

  @Test
  public void onlyMembersOfThisEpochReadOffsets() {
    int epoch = beat("offsets", request -> {}).memberEpoch();
    assertEquals(Errors.NONE, fetched("offsets", "m", epoch));
    assertEquals(Errors.STALE_MEMBER_EPOCH, fetched("offsets", "m", epoch - 1));
    assertEquals(Errors.UNKNOWN_MEMBER_ID, fetched("offsets", "other", epoch));
    assertEquals(Errors.NONE, fetched("offsets", null, -1));
  }

  private static Errors fetched(String group, String memberId, int epoch) {
    OffsetFetchRequestGroup requested =
        new OffsetFetchRequestGroup()
            .setGroupId(group)
            .setMemberId(memberId)
            .setMemberEpoch(epoch)
            .setTopics(null);
    return Errors.forCode(
        call(
                new OffsetFetchHandler(groups, world.images()),
                (short) 9,
                new OffsetFetchRequestData().setGroups(List.of(requested)),
                new OffsetFetchResponseData())
            .groups()
            .get(0)
            .errorCode());
  }

  /** Clients end with this error, and not with one that they would try again. */
  @Test
  public void aBrokerCanLeaveTheProtocolOut() {
    ConsumerGroupHeartbeatResponseData response =
        call(
            heartbeats("classic"),
            (short) 1,
            new ConsumerGroupHeartbeatRequestData().setGroupId("g"),
            new ConsumerGroupHeartbeatResponseData());
    assertEquals(Errors.UNSUPPORTED_VERSION.code(), response.errorCode());
  }
}
