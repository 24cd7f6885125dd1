package milena.group;

import static org.junit.Assert.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import milena.common.config.GroupsConfig;
import milena.common.config.GroupsConfig.ConsumerConfig;
import milena.common.config.GroupsConfig.MigrationPolicy;
import milena.group.message.GroupRequest.Join;
import milena.group.message.GroupRequest.Protocol;
import milena.group.message.GroupType;
import org.apache.kafka.common.message.ConsumerProtocolSubscription;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Groups change between the classic and the consumer protocol while their members work. */
public class GroupMigrationTest extends JUnitSuite {
  private final GroupDriver driver = GroupDriver.withoutDelay();
  private final ConsumerScript script = new ConsumerScript(driver).play("topic t 4", "topic u 2");
  private final List<SimulatedClassicConsumer> classic = new ArrayList<>();

  private void startClassic(int count, byte[] assignorData) {
    for (int i = 0; i < count; i++) {
      SimulatedClassicConsumer consumer =
          new SimulatedClassicConsumer(driver, new Random(i), "c" + i, i == 0);
      consumer.assignorData = assignorData;
      classic.add(consumer);
    }
    settle();
    assertEquals("Stable", driver.group().view().state());
    assertEquals(6, read());
  }

  private void settle() {
    for (int round = 0; round < 20; round++) {
      driver.pass(1000);
      classic.forEach(consumer -> consumer.step(false));
    }
  }

  /** A member with the consumer protocol joins; returns its epoch. */
  private int upgrade() {
    String[] joined = script.act("n joins t u").split(" ");
    assertEquals("none", joined[1]);
    return Integer.parseInt(joined[0]);
  }

  private int read() {
    return classic.stream().mapToInt(consumer -> consumer.owned().size()).sum();
  }

  private GroupType type() {
    return driver.group().view().type();
  }

  @Test
  public void anUpgradedGroupKeepsItsMembers() {
    startClassic(3, null);
    int epoch = upgrade();
    assertEquals(GroupType.CONSUMER, type());
    for (SimulatedClassicConsumer member : classic) {
      assertEquals(Errors.REBALANCE_IN_PROGRESS, member.heartbeat());
    }
    settle();
    assertEquals(5, read());
    driver.restart();
    assertEquals(GroupType.CONSUMER, type());
    assertEquals(1, script.act("n at " + epoch).split(" ").length - 1);
  }

  @Test
  public void aGroupStaysClassicIfItMustOrMay() {
    startClassic(2, new byte[] {1});
    script.play("n joins t u -> GROUP_ID_NOT_FOUND");
    assertEquals(GroupType.CLASSIC, type());
    for (SimulatedClassicConsumer member : classic) {
      assertEquals(Errors.NONE, member.heartbeat());
    }
  }

  @Test
  public void settingsMayForbidUpgrades() {
    GroupsConfig defaults = GroupDriver.configured(0, 99);
    ConsumerConfig disabled = new ConsumerConfig(99, 99, MigrationPolicy.DISABLED, 600_000);
    driver.restart(GroupConfigs.of(defaults.classic(), disabled, defaults.offsets()));

    startClassic(1, null);
    script.play("n joins t u -> GROUP_ID_NOT_FOUND");
    assertEquals(Errors.NONE, classic.get(0).heartbeat());
  }

  @Test
  public void classicMembersGetAllPartitionsIfTheGroupMayNotBeDowngraded() {
    GroupsConfig defaults = GroupDriver.configured(0, 99);
    ConsumerConfig upgrade = new ConsumerConfig(99, 99, MigrationPolicy.UPGRADE, 600_000);
    driver.restart(GroupConfigs.of(defaults.classic(), upgrade, defaults.offsets()));
    startClassic(2, null);
    upgrade();
    settle();

    script.play("n leaves -> -1");
    settle();
    assertEquals(List.of(GroupType.CONSUMER, 6), List.of(type(), read()));

    driver.topics.with("t", driver.topics.partitions("t") + 1);
    settle();
    assertEquals(List.of("Stable", 7), List.of(driver.group().view().state(), read()));
  }

  @Test
  public void aMemberThatReturnsAfterTheDowngradeRejoins() {
    startClassic(1, null);
    int epoch = upgrade();
    settle();
    settle();
    settle();
    assertEquals(GroupType.CLASSIC, type());

    script.play("n at " + epoch + " -> UNKNOWN_MEMBER_ID");

    upgrade();
    assertEquals(GroupType.CONSUMER, type());
  }

  /** Requests may have waited while the change was written. */
  @Test
  public void aGroupThatHasJustBecomeClassicRebalances() {
    startClassic(1, null);
    upgrade();
    settle();
    script.play("n leaves -> -1");
    assertEquals(Errors.REBALANCE_IN_PROGRESS, classic.get(0).heartbeat());
  }

  @Test
  public void aDowngradeDoesWithoutTheMetadataOfASecondProtocol() {
    script.act("n joins t u");
    byte[] subscription =
        MessageUtil.toVersionPrefixedBytes(
            (short) 0, new ConsumerProtocolSubscription().setTopics(List.of("t")));
    join("a", new Protocol("range", subscription), new Protocol("other", new byte[0]));
    join("b", new Protocol("other", subscription));

    script.play("n leaves -> -1");

    assertEquals(GroupType.CLASSIC, type());
  }

  private void join(String name, Protocol... protocols) {
    Join join =
        new Join(
            "",
            null,
            name,
            "h",
            10_000,
            10_000,
            "consumer",
            List.of(protocols),
            name,
            false,
            true,
            null);
    assertEquals(Errors.NONE, driver.joined(driver.send(join)).error());
  }

  @Test
  public void aGroupIsClassicAgainWhenOnlyClassicMembersAreLeft() {
    startClassic(2, null);
    int epoch = upgrade();
    settle();
    driver.commit("n", epoch, "t", 42);
    script.play("n leaves -> -1");
    assertEquals(GroupType.CLASSIC, type());
    driver.compact(new Random(1));
    driver.restart();
    assertEquals(GroupType.CLASSIC, type());
    assertEquals("PreparingRebalance", driver.group().view().state());
    for (SimulatedClassicConsumer member : classic) {
      assertEquals(Errors.REBALANCE_IN_PROGRESS, member.heartbeat());
    }
    settle();
    assertEquals("Stable", driver.group().view().state());
    assertEquals(6, read());
    assertEquals(42, driver.committed("t"));
  }
}
