package milena.it.protocol;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import milena.it.fixture.BrokerRule;
import milena.it.fixture.TestBroker;
import milena.testing.WireClient;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.*;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/** The part of {@link WireExamples} that is about share groups. */
final class WireShareExamples {
  private final String topic;
  private final Uuid topicId;
  private final Map<ApiKeys, WireExamples.Example> examples = new EnumMap<>(ApiKeys.class);

  WireShareExamples(String topic, Uuid topicId) {
    this.topic = topic;
    this.topicId = topicId;
    groups();
    examples.put(
        ApiKeys.INITIALIZE_SHARE_GROUP_STATE,
        (client, version) -> initialize(client, BrokerRule.fresh("share")));
    examples.put(ApiKeys.READ_SHARE_GROUP_STATE, this::read);
    examples.put(ApiKeys.WRITE_SHARE_GROUP_STATE, this::write);
    examples.put(ApiKeys.DELETE_SHARE_GROUP_STATE, this::delete);
    examples.put(ApiKeys.READ_SHARE_GROUP_STATE_SUMMARY, this::summary);
  }

  private void groups() {
    examples.put(
        ApiKeys.SHARE_GROUP_HEARTBEAT,
        (client, version) -> join(client, BrokerRule.fresh("share")));
    examples.put(
        ApiKeys.SHARE_FETCH,
        (client, version) -> fetch(client, BrokerRule.fresh("share"), version));
    examples.put(
        ApiKeys.SHARE_ACKNOWLEDGE,
        (client, version) -> {
          String group = BrokerRule.fresh("share");
          fetch(client, group, 2);
          var accepted =
              new ShareAcknowledgeRequestData.AcknowledgementBatch()
                  .setFirstOffset(3)
                  .setLastOffset(4)
                  .setAcknowledgeTypes(List.of((byte) 1));
          var partition =
              new ShareAcknowledgeRequestData.AcknowledgePartition()
                  .setAcknowledgementBatches(List.of(accepted));
          var named = new ShareAcknowledgeRequestData.AcknowledgeTopic().setTopicId(topicId);
          named.partitions().add(partition);
          var request =
              new ShareAcknowledgeRequestData()
                  .setGroupId(group)
                  .setMemberId("a")
                  .setShareSessionEpoch(1);
          request.topics().add(named);
          return client.call(ShareAcknowledgeResponseData.class, request, version);
        });
    examples.put(
        ApiKeys.SHARE_GROUP_DESCRIBE,
        (client, version) -> {
          String group = BrokerRule.fresh("share");
          join(client, group);
          var request = new ShareGroupDescribeRequestData().setGroupIds(List.of(group));
          var response = client.call(ShareGroupDescribeResponseData.class, request, version);
          assertEquals("Stable", response.groups().get(0).groupState());
          return response;
        });
    examples.put(
        ApiKeys.ALTER_SHARE_GROUP_OFFSETS,
        (client, version) -> alter(client, BrokerRule.fresh("share")));
    examples.put(
        ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS,
        (client, version) -> {
          String group = BrokerRule.fresh("share");
          alter(client, group);
          var all =
              new DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup()
                  .setGroupId(group)
                  .setTopics(null);
          var request = new DescribeShareGroupOffsetsRequestData().setGroups(List.of(all));
          var response = client.call(DescribeShareGroupOffsetsResponseData.class, request, version);
          var partition = response.groups().get(0).topics().get(0).partitions().get(0);
          assertEquals(3, partition.startOffset());
          assertTrue("lag " + partition.lag(), version < 1 || partition.lag() >= 2);
          return response;
        });
    examples.put(
        ApiKeys.DELETE_SHARE_GROUP_OFFSETS,
        (client, version) -> {
          String group = BrokerRule.fresh("share");
          alter(client, group);
          var named =
              new DeleteShareGroupOffsetsRequestData.DeleteShareGroupOffsetsRequestTopic()
                  .setTopicName(topic);
          var request =
              new DeleteShareGroupOffsetsRequestData().setGroupId(group).setTopics(List.of(named));
          var response = client.call(DeleteShareGroupOffsetsResponseData.class, request, version);
          assertEquals(topic, response.responses().get(0).topicName());
          return response;
        });
  }

  private ShareGroupHeartbeatResponseData join(WireClient client, String group) throws IOException {
    initialize(client, BrokerRule.fresh("share")); // the coordinator's topic may take long
    find(client, (byte) 0, group);
    var request =
        new ShareGroupHeartbeatRequestData()
            .setGroupId(group)
            .setMemberId("a")
            .setSubscribedTopicNames(List.of(topic));
    var response = client.call(ShareGroupHeartbeatResponseData.class, request, 1);
    assertEquals(2, response.memberEpoch());
    assertTrue(
        "Milena's first answer has the partitions",
        TestBroker.isApacheKafka() || response.assignment().topicPartitions().size() == 1);
    return response;
  }

  /** Lets the group begin at offset 3 of 5. */
  private AlterShareGroupOffsetsResponseData alter(WireClient client, String group)
      throws IOException {
    find(client, (byte) 0, group);
    var partitions =
        new AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestPartition()
            .setStartOffset(3);
    var topics =
        new AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopicCollection();
    topics.add(
        new AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic()
            .setTopicName(topic)
            .setPartitions(List.of(partitions)));
    var request = new AlterShareGroupOffsetsRequestData().setGroupId(group).setTopics(topics);
    return client.call(AlterShareGroupOffsetsResponseData.class, request, 0);
  }

  /** Acquires records from offset 3 on, without being a member. */
  private ShareFetchResponseData fetch(WireClient client, String group, int version)
      throws IOException {
    alter(client, group);
    var named = new ShareFetchRequestData.FetchTopic().setTopicId(topicId);
    named.partitions().add(new ShareFetchRequestData.FetchPartition());
    var request =
        new ShareFetchRequestData()
            .setGroupId(group)
            .setMemberId("a")
            .setMaxWaitMs(10_000)
            .setMinBytes(1)
            .setMaxRecords(100)
            .setBatchSize(100);
    request.topics().add(named);
    var response = client.call(ShareFetchResponseData.class, request, version);
    var partition = response.responses().iterator().next().partitions().get(0);
    assertEquals(3, partition.acquiredRecords().get(0).firstOffset());
    return response;
  }

  private static void find(WireClient client, byte type, String key) throws IOException {
    var request =
        new FindCoordinatorRequestData().setKeyType(type).setCoordinatorKeys(List.of(key));
    var found = client.call(FindCoordinatorResponseData.class, request, 6);
    assertEquals(1, found.coordinators().get(0).nodeId());
  }

  Map<ApiKeys, WireExamples.Example> all() {
    return examples;
  }

  /** Creates a state that begins at offset 3, once the coordinator's topic is there. */
  private InitializeShareGroupStateResponseData initialize(WireClient client, String group)
      throws IOException {
    var partition =
        new InitializeShareGroupStateRequestData.PartitionData().setStateEpoch(1).setStartOffset(3);
    var topic =
        new InitializeShareGroupStateRequestData.InitializeStateData()
            .setTopicId(topicId)
            .setPartitions(List.of(partition));
    var request =
        new InitializeShareGroupStateRequestData().setGroupId(group).setTopics(List.of(topic));
    InitializeShareGroupStateResponseData response;
    short error;
    do {
      find(client, (byte) 2, group + ":" + topicId + ":0");
      response = client.call(InitializeShareGroupStateResponseData.class, request, 0);
      error = response.results().get(0).partitions().get(0).errorCode();
    } while (error == Errors.NOT_COORDINATOR.code()
        || error == Errors.COORDINATOR_LOAD_IN_PROGRESS.code());
    return response;
  }

  private ReadShareGroupStateResponseData read(WireClient client, int version) throws IOException {
    String group = BrokerRule.fresh("share");
    initialize(client, group);
    var topic =
        new ReadShareGroupStateRequestData.ReadStateData()
            .setTopicId(topicId)
            .setPartitions(List.of(new ReadShareGroupStateRequestData.PartitionData()));
    var request = new ReadShareGroupStateRequestData().setGroupId(group).setTopics(List.of(topic));
    var response = client.call(ReadShareGroupStateResponseData.class, request, version);
    assertEquals(3, response.results().get(0).partitions().get(0).startOffset());
    return response;
  }

  private WriteShareGroupStateResponseData write(WireClient client, int version)
      throws IOException {
    String group = BrokerRule.fresh("share");
    initialize(client, group);
    return accept(client, group, version);
  }

  /** Stores that the record at offset 4 was accepted. */
  private WriteShareGroupStateResponseData accept(WireClient client, String group, int version)
      throws IOException {
    var batch =
        new WriteShareGroupStateRequestData.StateBatch()
            .setFirstOffset(4)
            .setLastOffset(4)
            .setDeliveryState((byte) 2)
            .setDeliveryCount((short) 1);
    var partition =
        new WriteShareGroupStateRequestData.PartitionData()
            .setStateEpoch(1)
            .setStartOffset(3)
            .setDeliveryCompleteCount(1)
            .setStateBatches(List.of(batch));
    var topic =
        new WriteShareGroupStateRequestData.WriteStateData()
            .setTopicId(topicId)
            .setPartitions(List.of(partition));
    var request = new WriteShareGroupStateRequestData().setGroupId(group).setTopics(List.of(topic));
    return client.call(WriteShareGroupStateResponseData.class, request, version);
  }

  private DeleteShareGroupStateResponseData delete(WireClient client, int version)
      throws IOException {
    String group = BrokerRule.fresh("share");
    initialize(client, group);
    var topic =
        new DeleteShareGroupStateRequestData.DeleteStateData()
            .setTopicId(topicId)
            .setPartitions(List.of(new DeleteShareGroupStateRequestData.PartitionData()));
    var request =
        new DeleteShareGroupStateRequestData().setGroupId(group).setTopics(List.of(topic));
    return client.call(DeleteShareGroupStateResponseData.class, request, version);
  }

  private ReadShareGroupStateSummaryResponseData summary(WireClient client, int version)
      throws IOException {
    String group = BrokerRule.fresh("share");
    initialize(client, group);
    accept(client, group, 1);
    var topic =
        new ReadShareGroupStateSummaryRequestData.ReadStateSummaryData()
            .setTopicId(topicId)
            .setPartitions(List.of(new ReadShareGroupStateSummaryRequestData.PartitionData()));
    var request =
        new ReadShareGroupStateSummaryRequestData().setGroupId(group).setTopics(List.of(topic));
    var response = client.call(ReadShareGroupStateSummaryResponseData.class, request, version);
    var partition = response.results().get(0).partitions().get(0);
    assertEquals(3, partition.startOffset());
    assertEquals(version < 1 ? -1 : 1, partition.deliveryCompleteCount());
    return response;
  }
}
