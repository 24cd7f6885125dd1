package milena.kafka.api.group;

import static milena.kafka.api.EncodedCalls.call;
import static org.junit.Assert.assertArrayEquals;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import milena.broker.coordinator.CoordinatorWorld;
import milena.broker.group.GroupCoordinators;
import milena.common.config.GroupsConfig.ClassicConfig;
import milena.group.GroupConfigs;
import milena.group.message.GroupRequest;
import milena.group.message.GroupResponse;
import milena.kafka.api.ImageBox;
import milena.metadata.PartitionImage;
import milena.metadata.TopicEvent;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroup;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData.MemberIdentity;
import org.apache.kafka.common.message.LeaveGroupResponseData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestPartition;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopic;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopicCollection;
import org.apache.kafka.common.message.OffsetDeleteResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData.SyncGroupRequestAssignment;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.AfterClass;
import org.junit.BeforeClass;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/**
 * Every group API in every served version, with encoded requests and responses and a real
 * coordinator.
 */
public class GroupHandlersTest extends JUnitSuite {
  private static final PartitionImage ANYWHERE =
      new PartitionImage(List.of(1), List.of(Uuid.ZERO_UUID), List.of(1), List.of(), 1, 0, 0);

  private static CoordinatorWorld world;
  private static GroupCoordinators groups;
  private static Uuid topicId;
  private static int fresh;

  private final JoinGroupHandler join =
      new JoinGroupHandler(
          groups, new ClassicConfig(0, 1_000, 60_000, 10, 1_000), () -> "id" + fresh++);
  private final SyncGroupHandler sync = new SyncGroupHandler(groups);
  private final HeartbeatHandler heartbeat = new HeartbeatHandler(groups);
  private final LeaveGroupHandler leave = new LeaveGroupHandler(groups);
  private final OffsetCommitHandler commit = new OffsetCommitHandler(groups, world.images());
  private final OffsetFetchHandler fetch = new OffsetFetchHandler(groups, world.images());

  @BeforeClass
  public static void start() {
    world =
        new CoordinatorWorld(
            GroupConfigs.of(
                new ClassicConfig(0, 1_000, 60_000, 10, 1_000), GroupConfigs.DEFAULTS.offsets()));

    world.lead(2, 1);
    topicId = world.makeTopic("t");
    groups = world.groups();
    // Enough groups for each partition to have some.
    for (int i = 0; i < 20; i++) {
      awaitCoordinator("nobodys-" + i);
    }
  }

  /** Waits until the coordinator has loaded its groups; before that it knows no members. */
  private static void awaitCoordinator(String group) {
    HeartbeatHandler requested = new HeartbeatHandler(groups);
    HeartbeatRequestData beat =
        new HeartbeatRequestData().setGroupId(group).setMemberId("nobody").setGenerationId(1);
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
    short told = Errors.NOT_COORDINATOR.code();
    while (told != Errors.UNKNOWN_MEMBER_ID.code()) {
      assertTrue(Errors.forCode(told).name(), System.nanoTime() < deadline);
      told =
          call(requested, ApiKeys.HEARTBEAT.latestVersion(false), beat, new HeartbeatResponseData())
              .errorCode();
    }
  }

  @AfterClass
  public static void stop() {
    world.close();
  }

  @Test
  public void membersJoinSyncHeartbeatAndLeaveInEveryVersion() {
    for (short v = ApiKeys.JOIN_GROUP.oldestVersion();
        v <= ApiKeys.JOIN_GROUP.latestVersion(false);
        v++) {
      String group = "classic-" + v;
      JoinGroupResponseData joined = joined(group, v);
      assertEquals(1, joined.generationId());
      assertEquals("range", joined.protocolName());
      assertEquals(joined.memberId(), joined.leader());
      assertArrayEquals(new byte[] {1}, joined.members().get(0).metadata());
      assertEquals(v >= 7 ? "consumer" : null, joined.protocolType());

      short syncVersion = (short) Math.min(v, ApiKeys.SYNC_GROUP.latestVersion(false));
      SyncGroupResponseData synced =
          call(sync, syncVersion, syncOf(group, joined, syncVersion), new SyncGroupResponseData());
      assertEquals(0, synced.errorCode());
      assertArrayEquals(new byte[] {7}, synced.assignment());

      short beatVersion = (short) Math.min(v, ApiKeys.HEARTBEAT.latestVersion(false));
      HeartbeatRequestData beat =
          new HeartbeatRequestData()
              .setGroupId(group)
              .setMemberId(joined.memberId())
              .setGenerationId(1);
      assertEquals(0, call(heartbeat, beatVersion, beat, new HeartbeatResponseData()).errorCode());

      short leaveVersion = (short) Math.min(v, ApiKeys.LEAVE_GROUP.latestVersion(false));
      LeaveGroupRequestData leaving = new LeaveGroupRequestData().setGroupId(group);
      if (leaveVersion < 3) {
        leaving.setMemberId(joined.memberId());
      } else {
        leaving.setMembers(
            List.of(
                new MemberIdentity().setMemberId(joined.memberId()),
                new MemberIdentity().setMemberId("stranger")));
      }
      LeaveGroupResponseData left =
          call(leave, leaveVersion, leaving, new LeaveGroupResponseData());
      assertEquals(0, left.errorCode());
      if (leaveVersion >= 3) {
        assertEquals(0, left.members().get(0).errorCode());
        assertEquals(Errors.UNKNOWN_MEMBER_ID.code(), left.members().get(1).errorCode());
      } else {
        assertEquals(
            Errors.UNKNOWN_MEMBER_ID.code(),
            call(leave, leaveVersion, leaving, new LeaveGroupResponseData()).errorCode());
      }
      assertEquals(
          Errors.UNKNOWN_MEMBER_ID.code(),
          call(heartbeat, beatVersion, beat, new HeartbeatResponseData()).errorCode());
    }
  }

  private JoinGroupResponseData joined(String group, short version) {
    JoinGroupResponseData joined =
        call(join, version, joinOf(group, ""), new JoinGroupResponseData());
    if (version >= 4) {
      assertEquals(Errors.MEMBER_ID_REQUIRED.code(), joined.errorCode());
      joined = call(join, version, joinOf(group, joined.memberId()), new JoinGroupResponseData());
    }
    assertEquals(0, joined.errorCode());
    return joined;
  }

  private static JoinGroupRequestData joinOf(String group, String memberId) {
    JoinGroupRequestData request =
        new JoinGroupRequestData()
            .setGroupId(group)
            .setMemberId(memberId)
            .setSessionTimeoutMs(10_000)
            .setRebalanceTimeoutMs(10_000)
            .setProtocolType("consumer");
    request
        .protocols()
        .add(new JoinGroupRequestProtocol().setName("range").setMetadata(new byte[] {1}));
    return request;
  }

  private static SyncGroupRequestData syncOf(
      String group, JoinGroupResponseData joined, short version) {
    return new SyncGroupRequestData()
        .setGroupId(group)
        .setMemberId(joined.memberId())
        .setGenerationId(joined.generationId())
        .setProtocolType(version >= 5 ? "consumer" : null)
        .setProtocolName(version >= 5 ? "range" : null)
        .setAssignments(
            List.of(
                new SyncGroupRequestAssignment()
                    .setMemberId(joined.memberId())
                    .setAssignment(new byte[] {7})));
  }

  @Test
  public void aSyncDuringALoadIsToldToJoinAgain() {
    try (CoordinatorWorld loading = new CoordinatorWorld(GroupConfigs.DEFAULTS)) {
      loading.lead(1, 1);
      CoordinatorWorld.await(() -> loading.groups().list(0) != null);
      loading.follow(2);
      loading.file(0).write("uncommitted", 0);
      loading.lead(1, 3);
      // Until the partition is hosted again, the answer is NOT_COORDINATOR.
      GroupResponse stillLoading = new GroupResponse.Rejected(Errors.COORDINATOR_LOAD_IN_PROGRESS);
      CoordinatorWorld.await(
          () ->
              stillLoading.equals(
                  loading
                      .groups()
                      .ask("g", new GroupRequest.Describe())
                      .toCompletableFuture()
                      .join()));

      SyncGroupResponseData synced =
          call(
              new SyncGroupHandler(loading.groups()),
              (short) 5,
              syncOf("g", new JoinGroupResponseData().setMemberId("m"), (short) 5),
              new SyncGroupResponseData());

      assertEquals(Errors.REBALANCE_IN_PROGRESS.code(), synced.errorCode());
    }
  }

  @Test
  public void invalidJoinsAreRejected() {
    JoinGroupRequestData impatient = joinOf("bounded", "").setSessionTimeoutMs(1);
    assertEquals(
        Errors.INVALID_SESSION_TIMEOUT.code(),
        call(join, (short) 9, impatient, new JoinGroupResponseData()).errorCode());
    assertEquals(
        Errors.INVALID_GROUP_ID.code(),
        call(join, (short) 9, joinOf("", ""), new JoinGroupResponseData()).errorCode());
    JoinGroupRequestData wordy =
        joinOf("bounded", "").setGroupInstanceId("x".repeat(Short.MAX_VALUE));
    assertEquals(
        Errors.INVALID_REQUEST.code(),
        call(join, (short) 9, wordy, new JoinGroupResponseData()).errorCode());
  }

  @Test
  public void offsetsAreCommittedInEveryVersionAndFetchedInEveryVersion() {
    for (short v = ApiKeys.OFFSET_COMMIT.oldestVersion();
        v <= ApiKeys.OFFSET_COMMIT.latestVersion(false);
        v++) {
      OffsetCommitRequestData request =
          new OffsetCommitRequestData().setGroupId("offsets").setTopics(List.of(toCommit(v)));
      OffsetCommitResponseData committed = call(commit, v, request, new OffsetCommitResponseData());
      assertEquals(0, committed.topics().get(0).partitions().get(0).errorCode());
      assertEquals(
          Errors.UNKNOWN_TOPIC_OR_PARTITION.code(),
          committed.topics().get(0).partitions().get(1).errorCode());
    }
    for (short v = ApiKeys.OFFSET_FETCH.oldestVersion();
        v <= ApiKeys.OFFSET_FETCH.latestVersion(false);
        v++) {
      fetched(v);
    }
  }

  private OffsetCommitRequestTopic toCommit(short version) {
    return new OffsetCommitRequestTopic()
        .setName("t")
        .setTopicId(version >= 10 ? topicId : Uuid.ZERO_UUID)
        .setPartitions(
            List.of(
                new OffsetCommitRequestPartition()
                    .setPartitionIndex(0)
                    .setCommittedOffset(99)
                    .setCommittedLeaderEpoch(4)
                    .setCommittedMetadata("m"),
                new OffsetCommitRequestPartition().setPartitionIndex(9).setCommittedOffset(1)));
  }

  private void fetched(short version) {
    OffsetFetchRequestData request = new OffsetFetchRequestData();
    if (version < 8) {
      request
          .setGroupId("offsets")
          .setTopics(
              List.of(
                  new OffsetFetchRequestTopic().setName("t").setPartitionIndexes(List.of(0, 5))));
    } else {
      OffsetFetchRequestTopics topic =
          new OffsetFetchRequestTopics()
              .setName(version >= 10 ? "" : "t")
              .setTopicId(version >= 10 ? topicId : Uuid.ZERO_UUID)
              .setPartitionIndexes(List.of(0, 5));
      request.setGroups(
          List.of(
              new OffsetFetchRequestGroup().setGroupId("offsets").setTopics(List.of(topic)),
              new OffsetFetchRequestGroup().setGroupId("offsets").setTopics(null)));
    }
    OffsetFetchResponseData response = call(fetch, version, request, new OffsetFetchResponseData());
    List<Long> offsets = new ArrayList<>();
    if (version < 8) {
      response.topics().get(0).partitions().forEach(p -> offsets.add(p.committedOffset()));
    } else {
      response
          .groups()
          .get(0)
          .topics()
          .get(0)
          .partitions()
          .forEach(p -> offsets.add(p.committedOffset()));
      assertEquals(1, response.groups().get(1).topics().size());
    }
    assertEquals(List.of(99L, -1L), offsets);
  }

  @Test
  public void aNewTopicDoesNotGetTheOffsetsOfAnEarlierOne() {
    call(
        commit,
        (short) 9,
        new OffsetCommitRequestData().setGroupId("early").setTopics(List.of(toCommit((short) 9))),
        new OffsetCommitResponseData());
    ImageBox recreated =
        new ImageBox()
            .apply(new TopicEvent.TopicCreated(Uuid.randomUuid(), "t", List.of(ANYWHERE)));
    OffsetFetchRequestTopic topic =
        new OffsetFetchRequestTopic().setName("t").setPartitionIndexes(List.of(0));
    OffsetFetchRequestData request =
        new OffsetFetchRequestData().setGroupId("early").setTopics(List.of(topic));
    assertEquals(99, offset(fetch, request));
    assertEquals(-1, offset(new OffsetFetchHandler(groups, recreated), request));
  }

  private static long offset(OffsetFetchHandler handler, OffsetFetchRequestData request) {
    return call(handler, (short) 7, request, new OffsetFetchResponseData())
        .topics()
        .get(0)
        .partitions()
        .get(0)
        .committedOffset();
  }

  @Test
  public void unknownTopicIdsGetTheirOwnError() {
    Uuid unknown = Uuid.randomUuid();
    OffsetCommitRequestTopic topic = toCommit((short) 10).setTopicId(unknown);
    OffsetCommitResponseData committed =
        call(
            commit,
            (short) 10,
            new OffsetCommitRequestData().setGroupId("offsets").setTopics(List.of(topic)),
            new OffsetCommitResponseData());
    assertEquals(
        Errors.UNKNOWN_TOPIC_ID.code(), committed.topics().get(0).partitions().get(0).errorCode());
    assertEquals(unknown, committed.topics().get(0).topicId());
  }

  @Test
  public void groupsAreDescribedListedAndDeletedInEveryVersion() {
    joined("admin", (short) 5);
    DescribeGroupsHandler describe = new DescribeGroupsHandler(groups);
    for (short v = ApiKeys.DESCRIBE_GROUPS.oldestVersion();
        v <= ApiKeys.DESCRIBE_GROUPS.latestVersion(false);
        v++) {
      DescribeGroupsResponseData described =
          call(
              describe,
              v,
              new DescribeGroupsRequestData()
                  .setGroups(List.of("admin", "none"))
                  .setIncludeAuthorizedOperations(v >= 3),
              new DescribeGroupsResponseData());
      assertEquals("CompletingRebalance", described.groups().get(0).groupState());
      assertEquals(1, described.groups().get(0).members().size());
      DescribedGroup none = described.groups().get(1);
      assertEquals("Dead", none.groupState());
      assertEquals(v >= 6 ? Errors.GROUP_ID_NOT_FOUND.code() : 0, none.errorCode());
    }
    ListGroupsHandler list = new ListGroupsHandler(groups);
    for (short v = ApiKeys.LIST_GROUPS.oldestVersion();
        v <= ApiKeys.LIST_GROUPS.latestVersion(false);
        v++) {
      ListGroupsRequestData request = new ListGroupsRequestData();
      if (v >= 4) {
        request.setStatesFilter(List.of("completingrebalance"));
      }
      if (v >= 5) {
        request.setTypesFilter(List.of("Classic"));
      }
      ListGroupsResponseData listed = call(list, v, request, new ListGroupsResponseData());
      assertTrue(listed.groups().stream().anyMatch(group -> group.groupId().equals("admin")));
    }
    DeleteGroupsHandler delete =
        new DeleteGroupsHandler(groups, id -> CompletableFuture.completedFuture(Errors.NONE));
    for (short v = ApiKeys.DELETE_GROUPS.oldestVersion();
        v <= ApiKeys.DELETE_GROUPS.latestVersion(false);
        v++) {
      DeleteGroupsResponseData deleted =
          call(
              delete,
              v,
              new DeleteGroupsRequestData().setGroupsNames(List.of("admin", "none")),
              new DeleteGroupsResponseData());
      assertEquals(Errors.NON_EMPTY_GROUP.code(), deleted.results().find("admin").errorCode());
      assertEquals(Errors.GROUP_ID_NOT_FOUND.code(), deleted.results().find("none").errorCode());
    }
  }

  @Test
  public void offsetsAreDeleted() {
    call(
        commit,
        (short) 9,
        new OffsetCommitRequestData().setGroupId("gone").setTopics(List.of(toCommit((short) 9))),
        new OffsetCommitResponseData());
    OffsetDeleteRequestTopicCollection topics = new OffsetDeleteRequestTopicCollection();
    topics.add(
        new OffsetDeleteRequestTopic()
            .setName("t")
            .setPartitions(
                List.of(
                    new OffsetDeleteRequestPartition().setPartitionIndex(0),
                    new OffsetDeleteRequestPartition().setPartitionIndex(7))));
    OffsetDeleteResponseData deleted =
        call(
            new OffsetDeleteHandler(groups, world.images()),
            (short) 0,
            new OffsetDeleteRequestData().setGroupId("gone").setTopics(topics),
            new OffsetDeleteResponseData());
    assertEquals(0, deleted.errorCode());
    assertEquals(0, deleted.topics().find("t").partitions().find(0).errorCode());
    assertEquals(
        Errors.UNKNOWN_TOPIC_OR_PARTITION.code(),
        deleted.topics().find("t").partitions().find(7).errorCode());
  }

  @Test
  public void coordinatorsAreFoundInEveryVersion() {
    Set<Integer> refusing = new HashSet<>();
    FindCoordinatorHandler find =
        new FindCoordinatorHandler(
            world.images(),
            new CoordinatorTopic(
                new milena.metadata.NewTopic(
                    Topic.GROUP_METADATA_TOPIC_NAME, 2, (short) 1, List.of(), java.util.Map.of()),
                null,
                null,
                null),
            null,
            null,
            refusing::contains);
    for (short v = ApiKeys.FIND_COORDINATOR.oldestVersion();
        v <= ApiKeys.FIND_COORDINATOR.latestVersion(false);
        v++) {
      FindCoordinatorRequestData request = new FindCoordinatorRequestData();
      if (v < 4) {
        request.setKey("g");
      } else {
        request.setCoordinatorKeys(List.of("g", "h"));
      }
      FindCoordinatorResponseData found = call(find, v, request, new FindCoordinatorResponseData());
      assertEquals(v < 4 ? 0 : 2, found.coordinators().size());
      assertEquals(
          CoordinatorWorld.NODE, v < 4 ? found.nodeId() : found.coordinators().get(1).nodeId());
      assertEquals(9092, v < 4 ? found.port() : found.coordinators().get(0).port());
    }
    assertEquals(0, GroupCoordinators.partitionFor("polygenelubricants", 50) % 1);
    refusing.add(CoordinatorWorld.NODE);
    assertEquals(
        Errors.COORDINATOR_NOT_AVAILABLE.code(),
        call(
                find,
                0,
                new FindCoordinatorRequestData().setKey("g"),
                new FindCoordinatorResponseData())
            .errorCode());
  }
}
