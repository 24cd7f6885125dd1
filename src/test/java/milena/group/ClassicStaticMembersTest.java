package milena.group;

import static org.junit.Assert.assertArrayEquals;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertNotEquals;
import static org.junit.Assert.assertTrue;

import java.util.List;
import java.util.Map;
import milena.group.message.GroupRequest.Heartbeat;
import milena.group.message.GroupRequest.Join;
import milena.group.message.GroupRequest.Leave;
import milena.group.message.GroupRequest.Leave.Leaver;
import milena.group.message.GroupResponse.HeartbeatAccepted;
import milena.group.message.GroupResponse.Joined;
import milena.group.message.GroupResponse.Left;
import org.apache.kafka.common.protocol.Errors;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Static members of a classic group (KIP-345) restart, rejoin and are fenced. */
public class ClassicStaticMembersTest extends JUnitSuite {
  private final GroupDriver g = GroupDriver.withoutDelay();

  private String state() {
    return g.group().view().state();
  }

  @Test
  public void static_aRestartTakesOverWithoutARebalance() {
    Joined first = g.joined(g.send(g.join("", "i1")));
    g.sync(first, Map.of(first.memberId(), new byte[] {7}));
    Joined reborn = g.joined(g.send(g.join("", "i1")));
    assertEquals("Stable", state());
    assertEquals(first.generation(), reborn.generation());
    assertNotEquals(first.memberId(), reborn.memberId());
    assertEquals(reborn.memberId(), reborn.leader());
    assertTrue(reborn.skipAssignment());
    assertEquals(1, reborn.members().size());
    assertArrayEquals(new byte[] {7}, g.synced(g.sync(reborn, Map.of())).assignment());
    assertEquals(
        Errors.FENCED_INSTANCE_ID,
        g.respond(
                g.send(new Heartbeat(first.memberId(), "i1", first.generation())),
                HeartbeatAccepted.class)
            .error());
    g.restart();
    assertEquals("its new id is stored", Errors.NONE, g.heartbeat(reborn));
  }

  @Test
  public void static_anOldClientIsNotToldThatItLeads() {
    Joined first = g.joined(g.send(g.join("", "i1")));
    g.sync(first, Map.of());
    Join join = g.join("", "i1");
    Joined reborn =
        g.joined(
            g.send(
                new Join(
                    "",
                    "i1",
                    join.clientId(),
                    join.clientHost(),
                    join.sessionTimeoutMs(),
                    join.rebalanceTimeoutMs(),
                    join.protocolType(),
                    join.protocols(),
                    "fresh",
                    true,
                    false,
                    null)));
    assertEquals(first.memberId(), reborn.leader());
    assertEquals(List.of(), reborn.members());
    assertFalse(reborn.skipAssignment());
  }

  @Test
  public void static_aRestartWithAnotherProtocolRebalances() {
    Joined first = g.joined(g.send(g.join("", "i1", "a", "b")));
    g.sync(first, Map.of());
    Joined reborn = g.joined(g.send(g.join("", "i1", "b", "a")));
    assertEquals(first.generation() + 1, reborn.generation());
    assertEquals("b", reborn.protocolName());
  }

  @Test
  public void static_aReplacedInstanceIsFencedWhileItWaits() {
    GroupDriver patient = new GroupDriver(GroupDriver.configured(3_000, 10));
    int first = patient.send(patient.join("", "i1"));
    int second = patient.send(patient.join("", "i1"));
    assertEquals(Errors.FENCED_INSTANCE_ID, patient.joined(first).error());
    patient.pass(3_000);
    assertEquals(Errors.NONE, patient.joined(second).error());
    Joined third =
        patient.joined(patient.send(patient.join(patient.joined(second).memberId(), "i1")));
    assertEquals(Errors.NONE, third.error());
    assertEquals(
        Errors.FENCED_INSTANCE_ID,
        patient.joined(patient.send(patient.join("client-old", "i1"))).error());
    assertEquals(
        Errors.UNKNOWN_MEMBER_ID,
        patient.joined(patient.send(patient.join("client-old", "i2"))).error());
  }

  @Test
  public void static_aLateRejoinKeepsItsPlace() {
    Joined first = g.joined(g.send(g.join("", "i1")));
    g.sync(first, Map.of());
    int second = g.send(g.newMember());
    for (int i = 0; i < 12; i++) {
      g.pass(GroupDriver.REBALANCE_MS / 12);
      g.send(new Heartbeat(first.memberId(), "i1", first.generation()));
    }
    assertEquals(2, g.joined(second).members().size());
    assertEquals(g.joined(second).memberId(), g.joined(second).leader());
  }

  @Test
  public void static_anAdministratorRemovesByInstanceId() {
    Joined first = g.joined(g.send(g.join("", "i1")));
    g.sync(first, Map.of());
    Left left =
        g.respond(
            g.send(new Leave(List.of(new Leaver("", "i2"), new Leaver("", "i1")))), Left.class);
    assertEquals(Errors.UNKNOWN_MEMBER_ID.code(), left.members().get(0).errorCode());
    assertEquals(Errors.NONE.code(), left.members().get(1).errorCode());
    assertEquals("Empty", state());
  }

  @Test
  public void aStaticMemberRejoinsAFullGroup() {
    GroupDriver small = new GroupDriver(GroupDriver.configured(0, 1));
    Joined first = small.joined(small.send(small.join("", "i1")));
    small.sync(first, Map.of());
    assertEquals(Errors.NONE, small.joined(small.send(small.join("", "i1"))).error());
    assertEquals(
        Errors.GROUP_MAX_SIZE_REACHED, small.joined(small.send(small.join("", "i2"))).error());
  }
}
