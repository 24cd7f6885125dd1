package milena.group;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import milena.common.TopicIdPartition;
import milena.group.consumer.ConsumerMember;
import milena.group.consumer.ConsumerResponse.Described;
import milena.group.message.GroupRequest;
import milena.group.message.GroupRequest.Describe;
import milena.group.message.GroupResponse;
import milena.group.message.GroupTopics.GroupTopic;
import milena.group.message.GroupType;
import milena.group.modern.ModernDescription.DescribedMember;
import milena.testing.SeedRule;
import milena.testing.Slow;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/**
 * Consumers join, leave, die, hang, lose answers, change subscriptions and return, while topics
 * grow and the coordinator moves, finds only some of its older records, or can't store a change. No
 * partition ever has two owners. After the faults, the group comes to rest with everything assigned
 * and balanced.
 */
@Category(Slow.class)
public class ConsumerSimulationTest extends JUnitSuite {
  private static final int ROUNDS = 150;
  private static final int STEPS = 600;

  @Rule public final SeedRule seeds = new SeedRule();

  private Random random;
  private GroupDriver driver;
  private final List<SimulatedMember> consumers = new ArrayList<>();

  @Test
  public void consumersWithTheNewProtocol() {
    run(false);
  }

  /** The group changes between the protocols as its members come and go. */
  @Test
  public void consumersWithBothProtocols() {
    run(true);
  }

  private void run(boolean isMixed) {
    Random rounds = seeds.random();
    for (int round = 0; round < ROUNDS; round++) {
      long seed = rounds.nextLong();
      try {
        simulate(seed, isMixed);
      } catch (RuntimeException | AssertionError e) {
        throw new AssertionError("Round " + round + " with seed " + seed, e);
      }
    }
  }

  private void simulate(long seed, boolean isMixed) {
    random = new Random(seed);
    driver = GroupDriver.withoutDelay();
    driver.settings.putAll(ConsumerScript.SETTINGS);
    driver.settings.put("consumer.assignment.interval.ms", random.nextBoolean() ? 0 : 1000);
    driver.topics.with("t", 1 + random.nextInt(8)).with("u", 1 + random.nextInt(8));
    consumers.clear();
    for (int i = 0; i < 1 + random.nextInt(6); i++) {
      String instanceId = !isMixed && random.nextInt(3) == 0 ? "i" + i : null;
      consumers.add(
          isMixed && random.nextBoolean()
              ? new SimulatedClassicConsumer(driver, random, "c" + i, random.nextBoolean())
              : new SimulatedConsumer(driver, random, "c" + i, instanceId));
    }
    for (int step = 0; step < STEPS; step++) {
      driver.pass(random.nextInt(2000));
      if (random.nextInt(50) == 0) {
        disturb();
      }
      boolean mayReject = driver.rejectNext;
      consumers.get(random.nextInt(consumers.size())).step(true);
      if (mayReject && !driver.rejectNext) {
        consumers.forEach(SimulatedMember::lostTheCoordinator);
      }
      checkOwners();
    }
    comeToRest();
  }

  private void disturb() {
    switch (random.nextInt(4)) {
      case 0 -> {
        driver.restart();
        consumers.forEach(SimulatedMember::lostTheCoordinator);
      }
      case 1 -> {
        String before = state();
        driver.compact(random);
        driver.restart();
        assertEquals("any older records may be missing", before, state());
        consumers.forEach(SimulatedMember::lostTheCoordinator);
      }
      case 2 -> driver.rejectNext = true;
      default -> {
        GroupTopic topic = driver.topics.find(random.nextBoolean() ? "t" : "u");
        driver.topics.with(topic.name(), topic.partitions() + 1);
      }
    }
  }

  private String state() {
    return driver
        .respond(driver.send(new Describe(GroupType.CONSUMER)), GroupResponse.class)
        .toString();
  }

  private void checkOwners() {
    Set<String> members = new HashSet<>();
    GroupResponse classic =
        driver.respond(driver.send(new GroupRequest.Describe()), GroupResponse.class);
    ((GroupResponse.Described) classic).members().forEach(each -> members.add(each.memberId()));
    GroupResponse response =
        driver.respond(driver.send(new Describe(GroupType.CONSUMER)), GroupResponse.class);
    Map<TopicIdPartition, String> assigned = new HashMap<>();
    List<DescribedMember<ConsumerMember, TopicIdPartition>> described =
        response instanceof Described group ? group.description().members() : List.of();
    for (DescribedMember<ConsumerMember, TopicIdPartition> member : described) {
      members.add(member.memberId());
      for (TopicIdPartition partition : member.assignment().held()) {
        String other = assigned.put(partition, member.memberId());
        assertEquals(partition + " is assigned to " + member.memberId() + " too", null, other);
      }
    }
    Map<TopicIdPartition, String> owned = new HashMap<>();
    for (SimulatedMember consumer : consumers) {
      if (members.contains(consumer.memberId())) { // others have lost their session
        for (TopicIdPartition partition : consumer.owned()) {
          String other = owned.put(partition, consumer.memberId());
          assertEquals(partition + " is read by " + consumer.memberId() + " too", null, other);
        }
      }
    }
  }

  private void comeToRest() {
    driver.rejectNext = false;
    for (int round = 0; round < 40; round++) {
      driver.pass(3000);
      for (SimulatedMember consumer : consumers) {
        consumer.step(false);
        checkOwners();
      }
    }
    assertEquals("Stable", driver.group().view().state());
    Set<TopicIdPartition> all = new HashSet<>();
    int most = 0;
    int least = Integer.MAX_VALUE;
    for (SimulatedMember consumer : consumers) {
      all.addAll(consumer.owned());
      most = Math.max(most, consumer.owned().size());
      least = Math.min(least, consumer.owned().size());
    }
    int partitions = driver.topics.find("t").partitions() + driver.topics.find("u").partitions();
    assertEquals("every partition is read", partitions, all.size());
    assertTrue("balanced: " + least + " to " + most, most - least <= 1);
  }
}
