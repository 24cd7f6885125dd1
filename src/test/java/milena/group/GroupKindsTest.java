package milena.group;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.util.List;
import java.util.Set;
import milena.group.consumer.ConsumerRequest;
import milena.group.consumer.ConsumerResponse;
import milena.group.message.GroupRequest;
import milena.group.message.GroupRequest.Delete;
import milena.group.message.GroupRequest.Describe;
import milena.group.message.GroupResponse;
import milena.group.message.GroupResponse.Deleted;
import milena.group.message.GroupResponse.Described;
import milena.group.message.GroupResponse.Rejected;
import milena.group.message.GroupType;
import org.apache.kafka.common.protocol.Errors;
import org.junit.Before;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** A group has members of one kind at a time, and its offsets stay when that changes. */
public class GroupKindsTest extends JUnitSuite {
  private final GroupDriver g = GroupDriver.withoutDelay();

  @Before
  public void knowTheTopic() {
    g.topics.with("t", 2);
    g.settings.put("consumer.session.timeout.ms", 45_000);
    g.settings.put("consumer.heartbeat.interval.ms", 5_000);
    g.settings.put("consumer.assignment.interval.ms", 0);
  }

  private static GroupRequest beat(String member, int epoch) {
    boolean joins = epoch == ConsumerRequest.Heartbeat.JOINS;
    return new ConsumerRequest.Heartbeat(
        member,
        epoch,
        null,
        null,
        "c",
        "h",
        joins ? 60_000 : -1,
        joins ? List.of("t") : null,
        null,
        null,
        joins ? Set.of() : null);
  }

  private <R extends GroupResponse> R ask(GroupRequest request, Class<R> type) {
    return g.respond(g.send(request), type);
  }

  private GroupType type() {
    return g.group().view().type();
  }

  @Test
  public void anEmptyClassicGroupBecomesAConsumerGroupAndBack() {
    g.commit("", -1, "t", 7);
    g.leave(g.stableAlone().memberId());
    ConsumerResponse.Heartbeat joined = ask(beat("new", 0), ConsumerResponse.Heartbeat.class);
    assertEquals(2, joined.assignment().size());
    assertEquals(GroupType.CONSUMER, type());
    g.restart();
    assertEquals(GroupType.CONSUMER, type());
    assertEquals("Stable", g.group().view().state());
    ask(beat("new", ConsumerRequest.Heartbeat.LEAVES), ConsumerResponse.Heartbeat.class);
    g.stableAlone();
    assertEquals(GroupType.CLASSIC, type());
    g.restart();
    assertEquals(GroupType.CLASSIC, type());
    assertEquals(7, g.committed("t"));
  }

  @Test
  public void eachKindHidesFromTheRequestsOfOthers() {
    assertEquals(
        Errors.GROUP_ID_NOT_FOUND, ask(new Describe(GroupType.CONSUMER), Rejected.class).error());
    ask(beat("m", 0), ConsumerResponse.Heartbeat.class);
    assertEquals(Errors.GROUP_ID_NOT_FOUND, ask(new Describe(), Described.class).error());
  }

  @Test
  public void aDeletedGroupLeavesNothing() {
    ask(beat("m", 0), ConsumerResponse.Heartbeat.class);
    assertEquals(Errors.NON_EMPTY_GROUP, ask(new Delete(), Deleted.class).error());
    ask(beat("m", ConsumerRequest.Heartbeat.LEAVES), ConsumerResponse.Heartbeat.class);
    assertTrue(g.group().exists());
    assertEquals(Errors.NONE, ask(new Delete(), Deleted.class).error());
    assertFalse(g.group().exists());
    g.restart();
    assertFalse(g.group().exists());
  }
}
