package milena.group;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertNotEquals;
import static org.junit.Assert.assertTrue;

import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import milena.common.config.GroupDefaults;
import milena.group.message.GroupEvent;
import milena.group.modern.AssignorFailure;
import milena.group.modern.Assignors;
import milena.group.modern.ModernEvent.EpochStored;
import milena.group.record.GroupRecords;
import milena.group.streams.DescriptionRequest.Find;
import milena.group.streams.DescriptionRequest.Found;
import milena.group.streams.DescriptionRequest.Gone;
import milena.group.streams.DescriptionRequest.Stored;
import milena.group.streams.DescriptionRequest.ToStore;
import milena.group.streams.DescriptionRequest.Update;
import milena.group.streams.DescriptionStore;
import milena.group.streams.DescriptionStore.Failure;
import milena.group.streams.StreamsInputs;
import milena.group.streams.StreamsMember.Endpoint;
import milena.group.streams.StreamsRequest;
import milena.group.streams.StreamsResponse.Heartbeat;
import milena.group.streams.Task;
import milena.group.streams.TaskAssignor;
import milena.group.streams.TaskOffsets;
import milena.group.streams.Topology;
import milena.group.streams.Topology.Subtopology;
import org.junit.Assert;
import org.junit.Before;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** When a streams group asks for its topology's description, and which assignor it uses. */
public class StreamsPluginsTest extends JUnitSuite {
  private final GroupDriver driver = GroupDriver.withoutDelay();
  private int memberEpoch;

  @Before
  public void configure() {
    driver.settings.put("streams.session.timeout.ms", Integer.MAX_VALUE);
    driver.settings.put("streams.heartbeat.interval.ms", 5_000);
    driver.settings.put("streams.assignment.interval.ms", 0);
    driver.settings.put("streams.num.standby.replicas", 0);
    driver.settings.put("streams.initial.rebalance.delay.ms", 0);
    driver.topics.with("lines", 2);
  }

  private static Topology topology(int epoch) {
    return new Topology(
        epoch,
        List.of(
            new Subtopology(
                "0",
                new TreeSet<>(Set.of("lines")),
                new TreeSet<>(),
                List.of(),
                List.of(),
                Set.of())));
  }

  private Heartbeat send(int version, String id, int epoch, Topology topology) {
    var request =
        new StreamsRequest.Heartbeat(
            version,
            id,
            epoch,
            null,
            0,
            null,
            "client",
            "host",
            60_000,
            topology,
            null,
            new TaskOffsets(null, null),
            id,
            id.equals("one") ? new Endpoint("host", 80) : null,
            null,
            false);
    Heartbeat response = (Heartbeat) driver.ask(request);
    memberEpoch = id.equals("one") ? response.epoch() : memberEpoch;
    return response;
  }

  private Heartbeat join(int topologyEpoch) {
    return send(1, "one", 0, topology(topologyEpoch));
  }

  private boolean isRequestedAfter(long ms) {
    driver.pass(ms);
    return send(1, "one", memberEpoch, null).asksForDescription();
  }

  private void use(TaskAssignor assignor, Optional<DescriptionStore> store) {
    GroupPlugins usual = GroupPlugins.BUILT_IN;
    driver.plugins =
        new GroupPlugins(
            usual.consumer(), usual.share(), new Assignors<>(Map.of("own", assignor)), true, store);
    driver.restart();
  }

  /** The group never calls the plugin itself. */
  private void useDescriptionPlugin() {
    Object store =
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {DescriptionStore.class},
            (proxy, method, arguments) -> null);
    use(TaskAssignor.STICKY, Optional.of((DescriptionStore) store));
  }

  private void store(int topologyEpoch, Failure failure) {
    ToStore due = (ToStore) driver.ask(new Update("one", topologyEpoch));
    driver.ask(new Stored(due.topology(), failure));
  }

  @Test
  public void thePausesBetweenRequestsDoubleUpToAnHour() {
    assertTrue(join(0).asksForDescription());
    for (long seconds : new long[] {30, 60, 120, 240, 480, 960, 1_920, 3_600, 3_600}) {
      assertFalse(isRequestedAfter(seconds * 800 - 1));
      assertTrue(isRequestedAfter(seconds * 400 + 1));
    }
  }

  @Test
  public void oldAndStaleMembersAreNotAsked() {
    assertFalse(send(0, "one", 0, topology(1)).asksForDescription());
    assertFalse(send(1, "two", 0, topology(0)).asksForDescription());
    assertTrue(isRequestedAfter(0));
  }

  @Test
  public void aKeptDescriptionIsAskedForAgainByANewCoordinatorOrForANewTopology() {
    join(0);
    int events = driver.journal().size();
    store(0, null);
    assertEquals(events, driver.journal().size());
    driver.restore();
    assertEquals(new Found(0), driver.ask(new Find()));
    assertFalse(isRequestedAfter(60_000));
    driver.restart();
    assertTrue(isRequestedAfter(0));
    store(0, null);
    driver.ask(new Gone());
    assertTrue("it has made room for others", isRequestedAfter(0));
    store(0, null);
    send(1, "one", -1, null);
    assertTrue(join(1).asksForDescription());
    assertEquals(new Found(-1), driver.ask(new Find()));
  }

  @Test
  public void aDescriptionTooLargeToKeepIsRejectedForGood() {
    join(0);
    store(0, new Failure(true, "too large"));
    assertFalse(isRequestedAfter(60_000));
  }

  @Test
  public void whatThePluginHasOrRejectsIsStoredWithoutARebalance() {
    useDescriptionPlugin();
    int epoch = join(0).epoch();
    store(0, new Failure(false, "later"));
    assertFalse(isRequestedAfter(0));
    assertTrue(isRequestedAfter(36_000));
    store(0, new Failure(true, "never"));
    assertEquals(List.of(-2, 0), storedTags());
    driver.restart();
    assertFalse(isRequestedAfter(60_000));
    assertEquals(epoch, memberEpoch);

    send(1, "one", -1, null);
    assertTrue(join(1).asksForDescription());
    store(1, null);
    assertEquals(List.of(1, -1), storedTags());
    driver.restart();
    assertFalse(isRequestedAfter(60_000));
    driver.ask(new Gone());
    assertTrue("the plugin has lost it", isRequestedAfter(0));
  }

  /** Tags 2 and 3 of the last record, as they are read back. */
  private List<Integer> storedTags() {
    GroupEvent last = driver.journal().get(driver.journal().size() - 1);
    GroupEvent read =
        GroupRecords.read(GroupRecords.key("g", last), GroupRecords.value(last))
            .orElseThrow()
            .event();
    StreamsInputs inputs = (StreamsInputs) ((EpochStored) read).value().inputs();
    return List.of(inputs.storedDescription(), inputs.rejectedDescription());
  }

  @Test
  public void aGroupWhoseAssignorIsGoneUsesTheDefault() {
    use(application -> Map.of("one", Set.of(Task.active("0", 1))), Optional.empty());
    driver.settings.put(GroupDefaults.STREAMS_ASSIGNOR, "gone");
    assertEquals(Set.of(Task.active("0", 1)), join(0).assigned());
  }

  @Test
  public void endpointsGetAnotherEpochWhenPartitionZeroMoves() {
    Set<Task> both = Set.of(Task.active("0", 0), Task.active("0", 1));
    use(
        application ->
            Map.of("one", application.members().size() == 1 ? both : Set.of(Task.active("0", 1))),
        Optional.empty());
    int before = join(0).endpointEpoch();
    send(1, "two", 0, topology(0));
    assertNotEquals(before, send(1, "one", memberEpoch, null).endpointEpoch());
  }

  @Test
  public void aDeadMemberThatMakesTheAssignorFailIsRemovedInTime() {
    use(
        application -> {
          if (application.members().containsKey("odd")) {
            throw new AssignorFailure("own", new IllegalStateException());
          }
          return Map.of();
        },
        Optional.empty());
    driver.settings.put("streams.session.timeout.ms", 45_000);
    driver.settings.put("streams.assignment.interval.ms", 1_000);
    join(0);
    send(1, "odd", 0, topology(0));
    for (int i = 0; i < 4; i++) {
      Assert.assertThrows(AssignorFailure.class, () -> isRequestedAfter(10_000));
      driver.restore();
    }
    driver.pass(10_000);
    assertEquals(4, send(1, "one", memberEpoch, null).epoch());
  }

  @Test
  public void aMemberHearsThatTheFirstTargetHasFailed() {
    use(
        application -> {
          throw new AssignorFailure("own", new IllegalStateException());
        },
        Optional.empty());
    driver.settings.put("streams.initial.rebalance.delay.ms", 3_000);
    join(0);
    driver.pass(3_000);
    Assert.assertThrows(AssignorFailure.class, () -> isRequestedAfter(0));
  }
}
