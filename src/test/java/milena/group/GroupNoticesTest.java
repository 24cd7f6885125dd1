package milena.group;

import static org.junit.Assert.assertEquals;

import java.util.List;
import java.util.Map;
import milena.group.message.GroupNotice.GroupExpired;
import milena.group.message.GroupNotice.MemberChange;
import milena.group.message.GroupNotice.OffsetsDropped;
import milena.group.message.GroupResponse.Joined;
import org.apache.kafka.common.TopicPartition;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** A group says why it rebalances, and what it removes. */
public class GroupNoticesTest extends JUnitSuite {
  private final GroupDriver driver = GroupDriver.withoutDelay();

  private void assertNoted(String... expected) {
    assertEquals(
        List.of(expected),
        driver.notices.stream()
            .map(MemberChange.class::cast)
            .map(
                each ->
                    each.cause()
                        + (each.member() == null ? "" : " " + each.member().memberId())
                        + (each.setting() == null ? "" : " " + each.setting()))
            .toList());
    driver.notices.clear();
  }

  @Test
  public void classicMembersThatMissADeadline() {
    List<Joined> pair = driver.stablePair();
    assertNoted("JOINED client-id0", "JOINED client-id1");
    int again = driver.send(driver.join(pair.get(0).memberId(), null));
    for (int ms = 0; ms < GroupDriver.REBALANCE_MS; ms += 5_000) {
      driver.heartbeat(pair.get(1));
      driver.pass(5_000);
    }
    assertNoted("REJOINED client-id0", "REBALANCE_TIMEOUT client-id1 max.poll.interval.ms=60000");
    driver.sync(driver.joined(again), Map.of());
    driver.pass(GroupDriver.SESSION_MS);
    assertNoted("SESSION_TIMEOUT client-id0 session.timeout.ms=10000");
  }

  @Test
  public void membersOfAConsumerGroup() {
    ConsumerScript group = new ConsumerScript(driver);
    group.play(
        "topic t 4",
        "a joins t -> 2 t0 t1 t2 t3",
        "b joins t -> 3 none",
        "a at 2    -> 2 t0 t1",
        "pass 30000",
        "a at 2    -> 2",
        "b at 3    -> 3",
        "pass 30000");
    assertNoted("JOINED a", "JOINED b", "REBALANCE_TIMEOUT a max.poll.interval.ms=60000");
    group.play(
        "b at 3    -> 4 t0 t1 t2 t3", "topic t 5", "b at 4    -> 5 t0 t1 t2 t3 t4", "pass 45000");
    assertNoted("TOPICS_CHANGED", "SESSION_TIMEOUT b group.consumer.session.timeout.ms=45000");
  }

  @Test
  public void expiredOffsetsAndTheirGroup() {
    driver.commit("", -1, "t", 7);
    driver.pass(2 * 3_600_000);
    assertEquals(
        List.of(new TopicPartition("t", 0)), ((OffsetsDropped) driver.notices.get(0)).partitions());
    assertEquals(List.of(new GroupExpired()), driver.notices.subList(1, driver.notices.size()));
  }
}
