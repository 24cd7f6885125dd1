package milena.kafka.api.share.state;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import milena.common.TopicIdPartition;
import milena.kafka.api.share.state.ShareStateMessages.Request;
import milena.node.MilenaNode;
import milena.share.state.DeliveryState;
import milena.share.state.SharePartitionKey;
import milena.share.state.ShareStateRequest;
import milena.share.state.ShareStateRequest.Initialize;
import milena.share.state.ShareStateRequest.Read;
import milena.share.state.ShareStateRequest.Write;
import milena.share.state.ShareStateResponse;
import milena.share.state.ShareStateResponse.Done;
import milena.share.state.ShareStateResponse.Rejected;
import milena.share.state.ShareStateResponse.State;
import milena.share.state.StateBatch;
import milena.testing.WireClient;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** The states of share groups outlive a crash, and their log doesn't grow for ever. */
public class ShareStateLogIT extends JUnitSuite {
  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  @Test
  public void oldRecordsAreDeletedAndStatesStay() throws Exception {
    MilenaNode.Builder builder =
        MilenaNode.builder()
            .dataDir(folder.getRoot().toPath())
            .config("share.coordinator.state.topic.num.partitions", "1")
            .config("share.coordinator.snapshot.update.records.per.snapshot", "20")
            .config("share.coordinator.state.topic.prune.interval.ms", "50");
    SharePartitionKey busy;
    SharePartitionKey idle;
    try (MilenaNode node = builder.start();
        Admin admin = admin(node);
        WireClient client = client(node)) {
      Uuid topic = admin.createTopics(List.of(new NewTopic("t", 2, (short) 1))).topicId("t").get();
      busy = new SharePartitionKey("g", new TopicIdPartition(topic, 0));
      idle = new SharePartitionKey("g", new TopicIdPartition(topic, 1));
      find(client, busy);
      assertEquals(new Done(), ask(client, idle, new Initialize(1, 7)));
      assertEquals(new Done(), ask(client, busy, new Initialize(1, 0)));
      long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
      int accepted = 0;
      while (startOfLog(admin) < 100) {
        assertTrue("in time", System.nanoTime() < until);
        for (int k = 0; k < 20; k++) {
          assertEquals(new Done(), ask(client, busy, accept(++accepted)));
        }
      }
      assertEquals(new Done(), ask(client, busy, new Write(1, 0, accepted, List.of())));
      node.kill();
      assertStates(builder, busy, accepted, idle);
    }
  }

  private static void assertStates(
      MilenaNode.Builder builder, SharePartitionKey busy, int accepted, SharePartitionKey idle)
      throws Exception {
    try (MilenaNode node = builder.start();
        WireClient client = client(node)) {
      find(client, busy);
      StateBatch last = new StateBatch(accepted, accepted, DeliveryState.ACKNOWLEDGED, (short) 1);
      assertEquals(new State(1, accepted, List.of(last)), ask(client, busy, new Read(1)));
      assertEquals(new State(1, 7, List.of()), ask(client, idle, new Read(1)));
    }
  }

  /** The record at this offset was accepted. */
  private static Write accept(int offset) {
    return new Write(
        1, 0, -1, List.of(new StateBatch(offset, offset, DeliveryState.ACKNOWLEDGED, (short) 1)));
  }

  private static Admin admin(MilenaNode node) {
    return Admin.create(Map.of("bootstrap.servers", node.bootstrapServers()));
  }

  private static WireClient client(MilenaNode node) throws Exception {
    String address = node.bootstrapServers();
    return new WireClient(new InetSocketAddress(Utils.getHost(address), Utils.getPort(address)));
  }

  private static long startOfLog(Admin admin) throws Exception {
    TopicPartition states = new TopicPartition(Topic.SHARE_GROUP_STATE_TOPIC_NAME, 0);
    return admin
        .listOffsets(Map.of(states, OffsetSpec.earliest()))
        .partitionResult(states)
        .get()
        .offset();
  }

  /** Creates the coordinator's topic if necessary. */
  private static void find(WireClient client, SharePartitionKey key) throws Exception {
    var request =
        new FindCoordinatorRequestData()
            .setKeyType((byte) 2)
            .setCoordinatorKeys(List.of(key.coordinatorKey()));
    var found = client.call(FindCoordinatorResponseData.class, request, 6).coordinators().get(0);
    assertEquals(found.errorMessage(), 0, found.errorCode());
  }

  private static ShareStateResponse ask(
      WireClient client, SharePartitionKey key, ShareStateRequest request) throws Exception {
    while (true) {
      ShareStateResponse response = askOnce(client, key, request);
      if (!response.equals(new Rejected(Errors.COORDINATOR_LOAD_IN_PROGRESS))
          && !response.equals(new Rejected(Errors.NOT_COORDINATOR))) {
        return response;
      }
    }
  }

  private static ShareStateResponse askOnce(
      WireClient client, SharePartitionKey key, ShareStateRequest request) throws Exception {
    Request query = new Request(key, request);
    ApiMessage response =
        client.call(
            query.api().messageType.newResponse().getClass(),
            ShareStateMessages.request(List.of(query)),
            query.api().latestVersion());
    return ShareStateMessages.responses(response).get(0);
  }
}
