package milena.broker.coordinator;

import static org.junit.Assert.assertEquals;

import java.util.List;
import java.util.concurrent.TimeUnit;
import milena.common.ProducerIdAndEpoch;
import milena.common.config.GroupsConfig.ClassicConfig;
import milena.group.GroupConfigs;
import milena.group.message.GroupRequest.CommitInTransaction;
import milena.group.message.GroupRequest.CommitOffsets;
import milena.group.message.GroupRequest.CommitOffsets.OffsetToCommit;
import milena.group.message.GroupRequest.FetchOffsets;
import milena.group.message.GroupRequest.FetchOffsets.OffsetQuery;
import milena.group.message.GroupResponse.OffsetsCommitted;
import milena.group.message.GroupResponse.OffsetsFetched;
import milena.group.message.GroupResponse.OffsetsFetched.FetchedOffset;
import milena.record.ControlRecord;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.After;
import org.junit.Before;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Offsets of several groups in one producer's transaction, and the marker that ends it. */
public class TransactionalOffsetsTest extends JUnitSuite {
  private static final ProducerIdAndEpoch PRODUCER = new ProducerIdAndEpoch(7, (short) 0);

  private final CoordinatorWorld world =
      new CoordinatorWorld(
          GroupConfigs.of(
              new ClassicConfig(0, 1_000, 100_000, 1_000, 300_000),
              GroupConfigs.DEFAULTS.offsets()));

  @Before
  public void lead() {
    world.makeTopic("t");
    world.lead(1, 1);
  }

  @After
  public void stop() {
    world.close();
  }

  @Test
  public void aMarkerIsCompletedWhenAllGroupsHaveTheirOffsets() throws Exception {
    for (int i = 0; i < 5; i++) {
      commit("g" + i, 10 + i);
      assertEquals(Errors.UNSTABLE_OFFSET_COMMIT, fetch("g" + i, true).error());
      assertEquals(-1, fetch("g" + i, false).offset());
    }
    assertEquals(Errors.NONE, end(true));
    for (int i = 0; i < 5; i++) {
      assertEquals(10 + i, fetch("g" + i, true).offset());
    }
  }

  @Test
  public void anAbortDropsTheOffsets() throws Exception {
    commit("g", 10);
    assertEquals(Errors.NONE, end(false));
    assertEquals(-1, fetch("g", true).offset());
  }

  @Test
  public void theNextCoordinatorKnowsThePendingOffsets() throws Exception {
    commit("g", 10);
    move(2);
    assertEquals(Errors.UNSTABLE_OFFSET_COMMIT, fetch("g", true).error());
    assertEquals(Errors.NONE, end(true));
    assertEquals(10, fetch("g", true).offset());
    move(4);
    assertEquals(10, fetch("g", true).offset());
  }

  @Test
  public void aPartitionThatIsBeingLoadedRejectsMarkers() throws Exception {
    world.follow(2);
    assertEquals(Errors.NOT_LEADER_OR_FOLLOWER, end(true));
  }

  /** Another node leads in this epoch, and this one in the next. */
  private void move(int epoch) {
    world.follow(epoch);
    world.lead(1, epoch + 1);
  }

  private void commit(String group, long offset) {
    CommitOffsets commit =
        new CommitOffsets(
            "",
            null,
            -1,
            -1,
            List.of(new OffsetToCommit(Uuid.ZERO_UUID, "t", 0, offset, -1, "")),
            false);
    assertEquals(
        List.of(Errors.NONE),
        world
            .ask(
                group,
                new CommitInTransaction(
                    PRODUCER.producerId(), PRODUCER.producerEpoch(), null, commit),
                OffsetsCommitted.class)
            .partitions());
  }

  private FetchedOffset fetch(String group, boolean requireStable) {
    FetchOffsets fetch =
        new FetchOffsets(List.of(new OffsetQuery(Uuid.ZERO_UUID, "t", 0)), requireStable, null, -1);
    return world.ask(group, fetch, OffsetsFetched.class).offsets().get(0);
  }

  private Errors end(boolean commit) throws Exception {
    return world
        .groups()
        .writeMarker(0, new ControlRecord(commit, 1), PRODUCER, 2)
        .toCompletableFuture()
        .get(30, TimeUnit.SECONDS);
  }
}
