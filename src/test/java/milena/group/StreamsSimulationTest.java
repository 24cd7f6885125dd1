package milena.group;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertNull;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import milena.group.message.GroupRequest.Describe;
import milena.group.message.GroupResponse;
import milena.group.message.GroupResponse.Rejected;
import milena.group.message.GroupType;
import milena.group.modern.ModernDescription.DescribedMember;
import milena.group.streams.StreamsRequest;
import milena.group.streams.StreamsResponse.Described;
import milena.group.streams.StreamsResponse.Heartbeat;
import milena.group.streams.Task;
import milena.group.streams.Task.Role;
import milena.group.streams.TaskOffsets;
import milena.group.streams.Topology;
import milena.group.streams.Topology.InternalTopic;
import milena.group.streams.Topology.Subtopology;
import milena.testing.SeedRule;
import org.junit.Rule;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/**
 * Members of an application come, go, die and miss answers, while coordinators change. No task is
 * ever processed by two, and in the end each is processed by one.
 */
public class StreamsSimulationTest extends JUnitSuite {
  private static final int PARTITIONS = 4;
  private static final int REBALANCE_MS = 60_000;
  private static final int RUNS = 40;
  private static final int STEPS = 150;

  private static final Topology TOPOLOGY =
      new Topology(
          0,
          List.of(
              new Subtopology(
                  "0",
                  new TreeSet<>(Set.of("in")),
                  new TreeSet<>(),
                  List.of(),
                  List.of(new InternalTopic("store", 0, (short) 0, new TreeMap<>())),
                  Set.of())));

  @Rule public final SeedRule seed = new SeedRule();

  /** A thread of an instance, which behaves as Kafka's client does. */
  private static final class Thread {
    final String id;
    final String process;
    final String instanceId;
    int epoch;
    Set<Task> told = Set.of();
    Set<Task> has = Set.of();

    /** Null after an error: the next heartbeat says everything. */
    Set<Task> said;

    Thread(String id, String process, String instanceId) {
      this.id = id;
      this.process = process;
      this.instanceId = instanceId;
    }
  }

  private Random random;
  private GroupDriver driver;
  private final Map<String, Thread> alive = new TreeMap<>();
  private int nextId;

  @Test
  public void noTaskIsProcessedTwice() {
    random = seed.random();
    for (int run = 0; run < RUNS; run++) {
      begin();
      for (int step = 0; step < STEPS; step++) {
        step();
        check();
      }
      end();
    }
  }

  private void begin() {
    alive.clear();
    driver = GroupDriver.withoutDelay();
    driver.topics.with("in", PARTITIONS).with("store", PARTITIONS);
    driver.settings.put("streams.session.timeout.ms", 45_000);
    driver.settings.put("streams.heartbeat.interval.ms", 5_000);
    driver.settings.put("streams.assignment.interval.ms", random.nextInt(3) * 1_000);
    driver.settings.put("streams.num.standby.replicas", random.nextInt(3));
    driver.settings.put("streams.initial.rebalance.delay.ms", random.nextInt(2) * 3_000);
  }

  private void step() {
    int dice = random.nextInt(40);
    if (dice < 3 && alive.size() < 6) {
      String id = "m" + nextId++;
      String instanceId = random.nextBoolean() ? null : "i" + random.nextInt(3);
      alive.put(id, new Thread(id, "p" + random.nextInt(3), instanceId));
    } else if (dice == 3 && !alive.isEmpty()) {
      alive.remove(any().id); // it dies
    } else if (dice == 4 && !alive.isEmpty()) {
      Thread leaver = any();
      alive.remove(leaver.id);
      leaver.epoch =
          leaver.instanceId == null
              ? StreamsRequest.Heartbeat.LEAVES
              : StreamsRequest.Heartbeat.LEAVES_FOR_A_WHILE;
      beat(leaver, true);
    } else if (dice == 5) {
      driver.restart();
    } else if (dice == 6) {
      driver.settings.put("streams.num.standby.replicas", random.nextInt(3));
    } else if (dice == 7) {
      driver.pass(3_000);
      List.copyOf(alive.values()).forEach(each -> beat(each, false));
    } else if (!alive.isEmpty()) {
      beat(any(), random.nextInt(8) == 0);
    }
  }

  private Thread any() {
    return List.copyOf(alive.values()).get(random.nextInt(alive.size()));
  }

  private void beat(Thread member, boolean isResponseLost) {
    boolean joins = member.epoch == 0;
    boolean isNew = !member.has.equals(member.said);
    Task onDisk = Task.active("0", random.nextInt(PARTITIONS + 1));
    GroupResponse response =
        driver.respond(
            driver.send(
                new StreamsRequest.Heartbeat(
                    1,
                    member.id,
                    member.epoch,
                    member.instanceId,
                    0,
                    null,
                    "client",
                    "/127.0.0.1",
                    joins ? REBALANCE_MS : -1,
                    joins ? TOPOLOGY : null,
                    joins || isNew ? member.has : null,
                    new TaskOffsets(new TreeMap<>(Map.of(onDisk, random.nextLong(3))), null),
                    joins ? member.process : null,
                    null,
                    null,
                    false)),
            GroupResponse.class);
    if (isResponseLost) {
      member.said = null;
    } else if (response instanceof Rejected) {
      forget(member);
    } else {
      Heartbeat heartbeat = (Heartbeat) response;
      member.said = member.has;
      member.epoch = heartbeat.epoch();
      member.told = heartbeat.assigned() == null ? member.told : heartbeat.assigned();
      if (random.nextInt(4) > 0) { // closing a task may take a while
        member.has = member.told;
      }
    }
  }

  private void check() {
    Map<Task, String> active = new HashMap<>();
    Map<String, Set<Task>> processes = new HashMap<>();
    for (Thread member : alive.values()) {
      for (Task task : member.has) {
        if (task.role() == Role.ACTIVE) {
          assertNull(task + " is processed twice", active.put(task, member.id));
        }
        assertEquals(
            member.process + " has " + task + " twice",
            true,
            processes
                .computeIfAbsent(member.process, id -> new HashSet<>())
                .add(task.as(Role.ACTIVE)));
      }
    }
  }

  /** Everybody goes on in peace. */
  private void end() {
    if (alive.isEmpty()) {
      alive.put("last", new Thread("last", "p0", null));
    }
    for (int i = 0; i < 30; i++) {
      driver.pass(5_000);
      endRemoved();
      for (Thread member : alive.values()) {
        beat(member, false);
        member.has = member.told;
        check();
      }
    }
    assertEquals("Stable", describe().description().state());
    Set<Task> active = new HashSet<>();
    alive.values().forEach(member -> active.addAll(member.has));
    active.removeIf(task -> task.role() == Role.STANDBY);
    assertEquals(PARTITIONS, active.size());
  }

  /**
   * A member that missed that it had got a task never says that it has let go of it. It is removed
   * in the end, and stops when it can't poll for as long.
   */
  private void endRemoved() {
    Set<String> members =
        describe().description().members().stream()
            .map(DescribedMember::memberId)
            .collect(Collectors.toSet());
    for (Thread member : alive.values()) {
      if (!members.contains(member.id)) {
        forget(member);
      }
    }
  }

  private static void forget(Thread member) {
    member.epoch = 0;
    member.told = Set.of();
    member.has = Set.of();
    member.said = null;
  }

  private Described describe() {
    return (Described)
        driver.respond(driver.send(new Describe(GroupType.STREAMS)), GroupResponse.class);
  }
}
