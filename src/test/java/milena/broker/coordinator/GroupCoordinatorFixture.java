package milena.broker.coordinator;

import static milena.broker.coordinator.CoordinatorWorld.await;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import milena.common.config.GroupsConfig.ClassicConfig;
import milena.group.GroupConfigs;
import milena.group.consumer.ConsumerRequest;
import milena.group.message.GroupRequest;
import milena.group.message.GroupRequest.CommitOffsets;
import milena.group.message.GroupRequest.CommitOffsets.OffsetToCommit;
import milena.group.message.GroupRequest.FetchOffsets;
import milena.group.message.GroupRequest.FetchOffsets.OffsetQuery;
import milena.group.message.GroupResponse;
import milena.group.message.GroupResponse.OffsetsCommitted;
import milena.group.message.GroupResponse.OffsetsFetched;
import milena.group.message.GroupResponse.Rejected;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.After;
import org.junit.Before;
import org.scalatestplus.junit.JUnitSuite;

/** Provides the group coordinator of one node, with the topics "t" and "u". */
public abstract class GroupCoordinatorFixture extends JUnitSuite {
  static final Rejected ASK_AGAIN = new Rejected(Errors.COORDINATOR_NOT_AVAILABLE);
  static final OffsetsCommitted COMMITTED = new OffsetsCommitted(Errors.NONE, List.of(Errors.NONE));

  final CoordinatorWorld world =
      new CoordinatorWorld(
          GroupConfigs.of(
              new ClassicConfig(0, 1_000, 100_000, 1_000, 300_000),
              GroupConfigs.DEFAULTS.offsets()));

  /**
   * Most commits here name no topic id, as in old records of the log. A coordinator removes such
   * offsets if it lacked their topic when it was loaded, so the topics come first.
   */
  @Before
  public void makeTopics() {
    world.makeTopic("t");
    world.makeTopic("u");
  }

  @After
  public void stop() {
    world.close();
  }

  /** Sends a request, and returns when its write is in the log, where it stays uncommitted. */
  CompletableFuture<GroupResponse> held(String group, GroupRequest request) {
    await(() -> world.groups().list(0) != null);
    world.holdWrites();
    int before = world.appends.size();
    CompletableFuture<GroupResponse> response = send(group, request);
    await(() -> world.appends.size() > before);
    return response;
  }

  CompletableFuture<GroupResponse> send(String group, GroupRequest request) {
    return world.groups().ask(group, request).toCompletableFuture();
  }

  static GroupResponse get(CompletableFuture<GroupResponse> response) throws Exception {
    return response.get(30, TimeUnit.SECONDS);
  }

  static GroupRequest joinOf(String memberId) {
    return new ConsumerRequest.Heartbeat(
        memberId, 0, null, null, "c", "h", 60_000, List.of("t"), null, null, Set.of());
  }

  Errors commit(String group, String topic, long offset) {
    OffsetsCommitted committed = world.ask(group, commitOf(topic, offset), OffsetsCommitted.class);
    return committed.error() == Errors.NONE ? committed.partitions().get(0) : committed.error();
  }

  static CommitOffsets commitOf(String topic, long offset) {
    return commitOf(Uuid.ZERO_UUID, topic, offset);
  }

  static CommitOffsets commitOf(Uuid topicId, String topic, long offset) {
    return new CommitOffsets(
        "", null, -1, -1, List.of(new OffsetToCommit(topicId, topic, 0, offset, -1, "")), true);
  }

  long fetch(String group, String topic) {
    return world.ask(group, fetchOf(topic), OffsetsFetched.class).offsets().get(0).offset();
  }

  static FetchOffsets fetchOf(String topic) {
    return new FetchOffsets(List.of(new OffsetQuery(Uuid.ZERO_UUID, topic, 0)), false, null, -1);
  }
}
