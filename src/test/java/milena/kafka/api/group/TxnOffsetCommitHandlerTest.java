package milena.kafka.api.group;

import static milena.kafka.api.EncodedCalls.call;
import static org.junit.Assert.assertEquals;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import milena.broker.coordinator.CoordinatorWorld;
import milena.broker.group.GroupCoordinators;
import milena.broker.partition.PartitionRegistry;
import milena.common.ProducerIdAndEpoch;
import milena.group.GroupConfigs;
import milena.group.message.GroupRequest.FetchOffsets;
import milena.group.message.GroupRequest.FetchOffsets.OffsetQuery;
import milena.group.message.GroupResponse.OffsetsFetched;
import milena.kafka.transaction.TransactionVerifier;
import milena.record.ControlRecord;
import milena.record.VerificationGuard;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.AfterClass;
import org.junit.Before;
import org.junit.BeforeClass;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** TxnOffsetCommit in every version, up to the offsets that consumers then fetch. */
public class TxnOffsetCommitHandlerTest extends JUnitSuite {
  private static final ProducerIdAndEpoch PRODUCER = new ProducerIdAndEpoch(7, (short) 3);
  private static final TopicPartition OFFSETS =
      new TopicPartition(Topic.GROUP_METADATA_TOPIC_NAME, 0);

  private static CoordinatorWorld world;
  private static GroupCoordinators groups;
  private static Uuid topicId;

  private final List<String> requested = new ArrayList<>();
  private Errors verified = Errors.NONE;
  private final TxnOffsetCommitHandler commit = handler(world.replicas());

  private TxnOffsetCommitHandler handler(PartitionRegistry replicas) {
    return new TxnOffsetCommitHandler(groups, world.images(), replicas, this::verify);
  }

  private CompletionStage<Map<TopicPartition, Errors>> verify(
      String id,
      ProducerIdAndEpoch producer,
      Collection<TopicPartition> partitions,
      TransactionVerifier.Mode mode) {
    assertEquals("id", id);
    assertEquals(PRODUCER, producer);
    assertEquals(List.of(OFFSETS), List.copyOf(partitions));
    requested.add(mode.name());
    return CompletableFuture.completedFuture(Map.of(OFFSETS, verified));
  }

  @BeforeClass
  public static void start() {
    world = new CoordinatorWorld(GroupConfigs.DEFAULTS);
    world.lead(1, 1);
    topicId = world.makeTopic("t");
    groups = world.groups();
    CoordinatorWorld.await(() -> fetch("g", 9, false).error() == Errors.NONE);
  }

  @Before
  public void needsVerification() {
    world.file(0).guardedBy(new VerificationGuard());
  }

  @AfterClass
  public static void stop() {
    world.close();
  }

  @Test
  public void offsetsCountAfterTheMarkerInEveryVersion() throws Exception {
    for (short v = ApiKeys.TXN_OFFSET_COMMIT.oldestVersion();
        v <= ApiKeys.TXN_OFFSET_COMMIT.latestVersion(false);
        v++) {
      String group = "g" + v;
      assertEquals(
          List.of(Errors.NONE, Errors.UNKNOWN_TOPIC_OR_PARTITION), commit(commit, group, v));
      assertEquals(List.of(v >= 5 ? "ADD" : "VERIFY"), requested);
      requested.clear();
      for (int fetchVersion = 7; fetchVersion <= 9; fetchVersion++) {
        Fetched unstable = new Fetched(Errors.UNSTABLE_OFFSET_COMMIT, -1);
        assertEquals(unstable, fetch(group, fetchVersion, true));
        assertEquals(new Fetched(Errors.NONE, -1), fetch(group, fetchVersion, false));
      }
      assertEquals(
          Errors.NONE,
          world
              .groups()
              .writeMarker(0, new ControlRecord(true, 1), PRODUCER, v >= 5 ? 2 : 0)
              .toCompletableFuture()
              .get(30, TimeUnit.SECONDS));
      assertEquals(new Fetched(Errors.NONE, 42), fetch(group, 9, true));
    }
  }

  @Test
  public void anOffsetCountsOnlyForTheTopicWithItsId() throws Exception {
    assertEquals(Errors.NONE, commit(commit, "by-id", 6).get(0));
    groups
        .writeMarker(0, new ControlRecord(true, 1), PRODUCER, 2)
        .toCompletableFuture()
        .get(30, TimeUnit.SECONDS);
    var queries =
        List.of(new OffsetQuery(topicId, "t", 0), new OffsetQuery(new Uuid(9, 9), "t", 0));
    CompletionStage<List<Long>> offsets =
        groups.ask(
            "by-id",
            new FetchOffsets(queries, true, null, -1),
            OffsetsFetched.class,
            fetched -> fetched.offsets().stream().map(each -> each.offset()).toList(),
            rejection -> List.of());
    assertEquals(List.of(42L, -1L), offsets.toCompletableFuture().get(30, TimeUnit.SECONDS));
  }

  @Test
  public void anOpenTransactionNeedsNoVerification() {
    world.file(0).guardedBy(null);
    verified = Errors.TRANSACTION_ABORTABLE;
    assertEquals(Errors.NONE, commit(commit, "open", 5).get(0));
    assertEquals(List.of(), requested);
  }

  @Test
  public void errorsAreConvertedToTheClientsVersion() {
    rejected(Errors.TRANSACTION_ABORTABLE, 3, Errors.INVALID_TXN_STATE);
    rejected(Errors.TRANSACTION_ABORTABLE, 4, Errors.TRANSACTION_ABORTABLE);
    rejected(Errors.NETWORK_EXCEPTION, 1, Errors.COORDINATOR_NOT_AVAILABLE);
    rejected(Errors.NETWORK_EXCEPTION, 2, Errors.COORDINATOR_LOAD_IN_PROGRESS);
    rejected(Errors.COORDINATOR_LOAD_IN_PROGRESS, 1, Errors.COORDINATOR_NOT_AVAILABLE);
    rejected(Errors.CONCURRENT_TRANSACTIONS, 5, Errors.CONCURRENT_TRANSACTIONS);
    rejected(Errors.INVALID_PRODUCER_EPOCH, 5, Errors.INVALID_PRODUCER_EPOCH);
    assertEquals("nothing is pending", Errors.NONE, fetch("refused", 9, true).error());
  }

  private void rejected(Errors byCoordinator, int version, Errors told) {
    verified = byCoordinator;
    assertEquals(
        List.of(told, Errors.UNKNOWN_TOPIC_OR_PARTITION), commit(commit, "refused", version));
  }

  @Test
  public void onlyTheGroupsCoordinatorTakesOffsets() {
    assertEquals(Errors.INVALID_GROUP_ID, commit(commit, "", 5).get(0));
    assertEquals(Errors.NOT_COORDINATOR, commit(handler(new PartitionRegistry()), "g", 5).get(0));
    assertEquals("asks nobody", List.of(), requested);
  }

  @Test
  public void anUnknownTopicIsToldAsTheRequestNamesIt() {
    TxnOffsetCommitRequestData request = request("g");
    request.topics().get(0).setName("other").setTopicId(new Uuid(9, 9));
    assertEquals(Errors.UNKNOWN_TOPIC_OR_PARTITION, commit(commit, request, 5).get(0));
    assertEquals(Errors.UNKNOWN_TOPIC_ID, commit(commit, request, 6).get(0));
    var response = call(commit, 6, request, new TxnOffsetCommitResponseData());
    assertEquals(new Uuid(9, 9), response.topics().get(0).topicId());
  }

  @Test
  public void version6TellsAMissingGroupFromAnOldEpoch() {
    var missing = request("missing").setMemberId("m").setGenerationIdOrMemberEpoch(1);
    assertEquals(Errors.ILLEGAL_GENERATION, commit(commit, missing, 5).get(0));
    assertEquals(Errors.GROUP_ID_NOT_FOUND, commit(commit, missing, 6).get(0));
    rejected(Errors.STALE_MEMBER_EPOCH, 5, Errors.ILLEGAL_GENERATION);
    rejected(Errors.STALE_MEMBER_EPOCH, 6, Errors.STALE_MEMBER_EPOCH);
  }

  /** Commits offset 42 of an existing partition, and one of an unknown partition. */
  private static List<Errors> commit(TxnOffsetCommitHandler handler, String group, int version) {
    return commit(handler, request(group), version);
  }

  private static TxnOffsetCommitRequestData request(String group) {
    TxnOffsetCommitRequestTopic topic =
        new TxnOffsetCommitRequestTopic()
            .setName("t")
            .setTopicId(topicId)
            .setPartitions(
                List.of(
                    new TxnOffsetCommitRequestPartition()
                        .setPartitionIndex(0)
                        .setCommittedOffset(42)
                        .setCommittedMetadata(""),
                    new TxnOffsetCommitRequestPartition()
                        .setPartitionIndex(9)
                        .setCommittedMetadata("")));
    return new TxnOffsetCommitRequestData()
        .setTransactionalId("id")
        .setGroupId(group)
        .setProducerId(PRODUCER.producerId())
        .setProducerEpoch(PRODUCER.producerEpoch())
        .setTopics(List.of(topic));
  }

  private static List<Errors> commit(
      TxnOffsetCommitHandler handler, TxnOffsetCommitRequestData request, int version) {
    return call(handler, version, request, new TxnOffsetCommitResponseData())
        .topics()
        .get(0)
        .partitions()
        .stream()
        .map(partition -> Errors.forCode(partition.errorCode()))
        .toList();
  }

  private record Fetched(Errors error, long offset) {}

  private static Fetched fetch(String group, int version, boolean requireStable) {
    OffsetFetchHandler handler = new OffsetFetchHandler(groups, world.images());
    OffsetFetchRequestData request = new OffsetFetchRequestData().setRequireStable(requireStable);
    if (version < 8) {
      OffsetFetchRequestTopic topic =
          new OffsetFetchRequestTopic().setName("t").setPartitionIndexes(List.of(0));
      request.setGroupId(group).setTopics(List.of(topic));
      var partition =
          call(handler, version, request, new OffsetFetchResponseData())
              .topics()
              .get(0)
              .partitions()
              .get(0);
      return new Fetched(Errors.forCode(partition.errorCode()), partition.committedOffset());
    }
    OffsetFetchRequestTopics topic =
        new OffsetFetchRequestTopics().setName("t").setPartitionIndexes(List.of(0));
    request.setGroups(
        List.of(new OffsetFetchRequestGroup().setGroupId(group).setTopics(List.of(topic))));
    var partition =
        call(handler, version, request, new OffsetFetchResponseData())
            .groups()
            .get(0)
            .topics()
            .get(0)
            .partitions()
            .get(0);
    return new Fetched(Errors.forCode(partition.errorCode()), partition.committedOffset());
  }
}
