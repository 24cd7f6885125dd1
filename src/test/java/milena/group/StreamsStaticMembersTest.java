package milena.group;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertNull;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import milena.group.streams.StreamsResponse.Heartbeat;
import org.apache.kafka.common.protocol.Errors;
import org.junit.Test;

/** Static members of a streams group keep their tasks while they are away. */
public class StreamsStaticMembersTest extends StreamsGroupFixture {

  @Test
  public void aStaticMemberReturnsToItsTasksWithoutARebalanceEvenToAFullGroup() {
    createTopics();
    driver.restart(GroupConfigs.with(Map.of("group.streams.max.size", "2")));
    Instance one = named("first", "one", "p1");
    one.join();
    Instance two = joined("two", "p2");
    settle(one, two);
    int epoch = describe().description().epoch();
    Instance next = named("first", "next", "p1");
    next.host = "/127.0.0.2";
    next.endpoint = null;
    assertEquals(Errors.UNRELEASED_INSTANCE_ID, rejected(next.joinAnyway()));

    assertEquals(-2, ((Heartbeat) one.leaveForAWhile()).epoch());
    driver.restart();
    assertNull(two.beat().assigned());
    assertEquals(Errors.GROUP_MAX_SIZE_REACHED, rejected(named("x", "x", "p3").joinAnyway()));
    assertEquals("it has no endpoint any more", 1, next.join().endpoints().size());
    assertEquals(one.tasks, next.tasks);
    assertEquals(epoch, describe().description().epoch());
    assertEquals(Errors.FENCED_INSTANCE_ID, rejected(one.beatAt(epoch)));
    assertEquals(Errors.FENCED_INSTANCE_ID, rejected(one.leaveForAWhile()));
    assertEquals(Errors.UNKNOWN_MEMBER_ID, rejected(named("x", "two", "p2").beatAt(epoch)));
  }

  @Test
  public void aStaticMemberThatRunsElsewhereBeginsAGroupEpoch() {
    createTopics();
    Instance one = named("first", "one", "p1");
    one.join();
    List<Instance> later =
        List.of(named("first", "a", "p2"), named("first", "b", "p2"), named("first", "c", "p2"));
    later.get(1).rackId = "east";
    later.get(2).tags = new TreeMap<>(Map.of("zone", "east"));
    for (Instance next : later) {
      one.leaveForAWhile();
      next.join();
      assertEquals(one.epoch + 1, next.epoch);
      assertEquals(all(), next.tasks);
      one = next;
    }
  }

  @Test
  public void aStaticMemberThatStaysAwayLosesItsTasks() {
    createTopics();
    Instance one = named("first", "one", "p1");
    one.join();
    Instance two = joined("two", "p2");
    one.beat();
    one.leaveForAWhile();
    two.beat();
    assertEquals("what was to be revoked is free", 2, two.tasks.size());
    driver.pass(44_000);
    two.beat();
    driver.pass(2_000);
    two.beat();
    assertEquals(all(), two.tasks);
  }

  @Test
  public void staticMembersThatHaveEndedTheirApplicationCanStartAgain() {
    createTopics();
    Instance one = named("first", "one", "p1");
    one.join();
    one.endApplication();
    one.leaveForAWhile();
    assertEquals(List.of(), statuses(named("first", "next", "p1").join()));
  }
}
