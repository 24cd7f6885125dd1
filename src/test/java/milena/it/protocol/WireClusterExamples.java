package milena.it.protocol;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import milena.it.fixture.BrokerRule;
import milena.it.fixture.TestBroker;
import org.apache.kafka.common.message.*;
import org.apache.kafka.common.message.AddRaftVoterRequestData;
import org.apache.kafka.common.message.AddRaftVoterResponseData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ElectLeadersResponseData;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.RemoveRaftVoterRequestData;
import org.apache.kafka.common.message.RemoveRaftVoterResponseData;
import org.apache.kafka.common.message.UnregisterBrokerRequestData;
import org.apache.kafka.common.message.UnregisterBrokerResponseData;
import org.apache.kafka.common.message.UpdateFeaturesRequestData;
import org.apache.kafka.common.message.UpdateFeaturesResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/** These {@link WireExamples} cover brokers, the quorum, features and log directories. */
final class WireClusterExamples {
  private WireClusterExamples() {}

  static Map<ApiKeys, WireExamples.Example> all(BrokerRule kafka, String topic) {
    Map<ApiKeys, WireExamples.Example> examples = new EnumMap<>(ApiKeys.class);
    examples.put(
        ApiKeys.API_VERSIONS,
        (client, version) -> {
          var request = new ApiVersionsRequestData();
          if (version >= 3) {
            request.setClientSoftwareName("wire").setClientSoftwareVersion("1");
          }
          var response = client.call(ApiVersionsResponseData.class, request, version);
          assertTrue(response.apiKeys().size() > 20);
          return response;
        });
    examples.put(
        ApiKeys.DESCRIBE_CLUSTER,
        (client, version) -> {
          var response =
              client.call(
                  DescribeClusterResponseData.class, new DescribeClusterRequestData(), version);
          assertEquals(1, response.brokers().size());
          assertFalse(response.clusterId().isEmpty());
          return response;
        });
    examples.put(
        ApiKeys.DESCRIBE_QUORUM,
        (client, version) -> {
          var log =
              new DescribeQuorumRequestData.TopicData()
                  .setTopicName("__cluster_metadata")
                  .setPartitions(List.of(new DescribeQuorumRequestData.PartitionData()));
          var response =
              client.call(
                  DescribeQuorumResponseData.class,
                  new DescribeQuorumRequestData().setTopics(List.of(log)),
                  version);
          assertEquals(1, response.topics().get(0).partitions().get(0).leaderId());
          return response;
        });
    examples.put(
        ApiKeys.ELECT_LEADERS,
        (client, version) -> {
          var request = new ElectLeadersRequestData().setTopicPartitions(null);
          var response = client.call(ElectLeadersResponseData.class, request, version);
          response
              .replicaElectionResults()
              .forEach(t -> assertEquals(0, t.partitionResult().size()));
          return response;
        });
    examples.put(
        ApiKeys.ALTER_PARTITION_REASSIGNMENTS,
        (client, version) -> {
          var partition =
              new AlterPartitionReassignmentsRequestData.ReassignablePartition()
                  .setPartitionIndex(0)
                  .setReplicas(List.of(1));
          var data =
              new AlterPartitionReassignmentsRequestData.ReassignableTopic()
                  .setName(topic)
                  .setPartitions(List.of(partition));
          var request = new AlterPartitionReassignmentsRequestData().setTopics(List.of(data));
          var response =
              client.call(AlterPartitionReassignmentsResponseData.class, request, version);
          assertEquals(1, response.responses().get(0).partitions().size());
          return response;
        });
    examples.put(
        ApiKeys.LIST_PARTITION_REASSIGNMENTS,
        (client, version) -> {
          var response =
              client.call(
                  ListPartitionReassignmentsResponseData.class,
                  new ListPartitionReassignmentsRequestData(),
                  version);
          assertEquals(0, response.topics().size());
          return response;
        });
    examples.put(
        ApiKeys.UNREGISTER_BROKER,
        (client, version) -> {
          var request = new UnregisterBrokerRequestData().setBrokerId(77);
          var response = client.call(UnregisterBrokerResponseData.class, request, version);
          assertEquals(Errors.BROKER_ID_NOT_REGISTERED.code(), response.errorCode());
          return new UnregisterBrokerResponseData();
        });
    examples.put(
        ApiKeys.UNREGISTER_CONTROLLER,
        (client, version) -> {
          var request = new UnregisterControllerRequestData().setControllerId(77);
          var response = client.call(UnregisterControllerResponseData.class, request, version);
          assertEquals(Errors.CONTROLLER_ID_NOT_REGISTERED.code(), response.errorCode());
          return new UnregisterControllerResponseData();
        });
    examples.put(
        ApiKeys.ADD_RAFT_VOTER,
        (client, version) -> {
          var request =
              new AddRaftVoterRequestData().setClusterId(null).setVoterId(1).setTimeoutMs(10_000);
          var response = client.call(AddRaftVoterResponseData.class, request, version);
          assertEquals(Errors.DUPLICATE_VOTER.code(), response.errorCode());
          return new AddRaftVoterResponseData();
        });
    examples.put(
        ApiKeys.REMOVE_RAFT_VOTER,
        (client, version) -> {
          var request = new RemoveRaftVoterRequestData().setClusterId(null).setVoterId(77);
          var response = client.call(RemoveRaftVoterResponseData.class, request, version);
          assertEquals(Errors.VOTER_NOT_FOUND.code(), response.errorCode());
          return new RemoveRaftVoterResponseData();
        });
    if (TestBroker.isApacheKafka()) { // its quorum is a static one here
      examples.keySet().removeAll(List.of(ApiKeys.ADD_RAFT_VOTER, ApiKeys.REMOVE_RAFT_VOTER));
    }
    examples.put(
        ApiKeys.UPDATE_FEATURES,
        (client, version) -> {
          var versions =
              client.call(
                  ApiVersionsResponseData.class,
                  new ApiVersionsRequestData()
                      .setClientSoftwareName("wire")
                      .setClientSoftwareVersion("1"),
                  4);
          var updates = new UpdateFeaturesRequestData.FeatureUpdateKeyCollection();
          updates.add(
              new UpdateFeaturesRequestData.FeatureUpdateKey()
                  .setFeature("metadata.version")
                  .setMaxVersionLevel(
                      versions.finalizedFeatures().find("metadata.version").maxVersionLevel()));
          var request = new UpdateFeaturesRequestData().setFeatureUpdates(updates);
          return client.call(UpdateFeaturesResponseData.class, request, version);
        });
    examples.put(
        ApiKeys.DESCRIBE_LOG_DIRS,
        (client, version) -> {
          var response =
              client.call(
                  DescribeLogDirsResponseData.class,
                  new DescribeLogDirsRequestData().setTopics(null),
                  version);
          assertEquals(kafka.broker().logDir().toString(), response.results().get(0).logDir());
          return response;
        });
    examples.put(
        ApiKeys.ALTER_REPLICA_LOG_DIRS,
        (client, version) -> {
          var here =
              new AlterReplicaLogDirsRequestData.AlterReplicaLogDir()
                  .setPath(kafka.broker().logDir().toString());
          here.topics()
              .add(
                  new AlterReplicaLogDirsRequestData.AlterReplicaLogDirTopic()
                      .setName(topic)
                      .setPartitions(List.of(0)));
          var request = new AlterReplicaLogDirsRequestData();
          request.dirs().add(here);
          var response = client.call(AlterReplicaLogDirsResponseData.class, request, version);
          assertEquals(0, response.results().get(0).partitions().get(0).partitionIndex());
          return response;
        });
    return examples;
  }
}
