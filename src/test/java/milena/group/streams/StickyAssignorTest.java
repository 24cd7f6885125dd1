package milena.group.streams;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import milena.group.KnownTopics;
import milena.group.streams.StickyAssignor.Candidate;
import milena.group.streams.Task.Role;
import milena.group.streams.Topology.InternalTopic;
import milena.group.streams.Topology.Subtopology;
import milena.testing.SeedRule;
import org.junit.Rule;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Dividing tasks among members, again and after changes. */
public class StickyAssignorTest extends JUnitSuite {
  private static final int PARTITIONS = 6;

  @Rule public final SeedRule seed = new SeedRule();

  /** A subtopology without state, and one with a store. */
  private static final ConfiguredTopology TOPOLOGY =
      ConfiguredTopology.of(
          new Topology(0, List.of(part("0", List.of()), part("1", List.of(store())))),
          new KnownTopics().with("in", PARTITIONS).with("store", PARTITIONS));

  private static InternalTopic store() {
    return new InternalTopic("store", 0, (short) 0, Collections.emptySortedMap());
  }

  private static Subtopology part(String id, List<InternalTopic> changelogs) {
    return new Subtopology(
        id, new TreeSet<>(Set.of("in")), new TreeSet<>(), List.of(), changelogs, Set.of());
  }

  private final SortedMap<String, String> processes = new TreeMap<>();
  private SortedMap<String, Set<Task>> assigned = new TreeMap<>();

  private final Map<String, Map<Task, Long>> onDisk = new HashMap<>();

  private void report(String member, long offset, int... partitions) {
    for (int partition : partitions) {
      onDisk
          .computeIfAbsent(member, id -> new HashMap<>())
          .put(Task.active("1", partition), offset);
    }
  }

  /** The partitions of the store that the member has in this role. */
  private List<Integer> stores(String member, Role role) {
    return Task.partitions(assigned.get(member), role).getOrDefault("1", List.of());
  }

  private void join(String... members) {
    for (String member : members) {
      processes.put(member, member.substring(0, 1)); // a1 and a2 are threads of process a
    }
  }

  private void assign(int standbys) {
    SortedMap<String, Candidate> members = new TreeMap<>();
    processes.forEach(
        (member, process) ->
            members.put(
                member,
                new Candidate(
                    process,
                    assigned.getOrDefault(member, Set.of()),
                    onDisk.getOrDefault(member, Map.of()))));
    assigned = StickyAssignor.assign(members, TOPOLOGY, standbys);
    check(standbys);
  }

  /** Each task is active once, and no process has it twice. */
  private void check(int standbys) {
    Map<Task, Integer> active = new HashMap<>();
    Map<String, Set<Task>> byProcess = new HashMap<>();
    assigned.forEach(
        (member, tasks) ->
            tasks.forEach(
                task -> {
                  if (task.role() == Role.ACTIVE) {
                    active.merge(task, 1, Integer::sum);
                  }
                  assertTrue(
                      "a process has " + task + " once",
                      byProcess
                          .computeIfAbsent(processes.get(member), id -> new HashSet<>())
                          .add(task.as(Role.ACTIVE)));
                }));
    assertEquals(2 * PARTITIONS, active.size());
    assertTrue(active.values().stream().allMatch(count -> count == 1));
    int copies = Math.min(standbys, Set.copyOf(processes.values()).size() - 1);
    long standby =
        assigned.values().stream()
            .flatMap(Set::stream)
            .filter(task -> task.role() == Role.STANDBY)
            .count();
    assertEquals(copies * PARTITIONS, standby);
  }

  private long kept(String member, Map<String, Set<Task>> before) {
    return before.get(member).stream().filter(assigned.get(member)::contains).count();
  }

  @Test
  public void aNewMemberTakesItsShareAndNoMore() {
    join("a1", "b1", "c1");
    assign(0);
    Map<String, Set<Task>> before = assigned;
    assertEquals(4, before.get("a1").size());
    join("d1");
    assign(0);
    assertEquals(3, assigned.get("d1").size());
    assertEquals(9, kept("a1", before) + kept("b1", before) + kept("c1", before));
  }

  @Test
  public void theStandbyOfALostMemberTakesOver() {
    join("a1", "b1", "c1");
    assign(1);
    Map<String, Set<Task>> before = assigned;
    processes.remove("a1");
    assign(1);
    for (Task task : before.get("a1")) {
      if (task.role() == Role.ACTIVE && task.subtopology().equals("1")) {
        String holder = before.get("b1").contains(task.as(Role.STANDBY)) ? "b1" : "c1";
        assertTrue(task + " goes to " + holder, assigned.get(holder).contains(task));
      }
    }
  }

  @Test
  public void tasksGoToTheMostCaughtUpStateAndStandbysToTheNext() {
    join("a1", "b1", "c1");
    report("a1", 9, 4, 5);
    report("b1", 9, 0, 1);
    report("c1", 9, 2, 3);
    report("a1", 3, 2, 3);
    report("b1", 3, 4, 5);
    report("c1", 3, 0, 1, PARTITIONS);
    assign(1);
    assertEquals(List.of(4, 5), stores("a1", Role.ACTIVE));
    assertEquals(List.of(0, 1), stores("b1", Role.ACTIVE));
    assertEquals(List.of(2, 3), stores("a1", Role.STANDBY));
    assertEquals(List.of(4, 5), stores("b1", Role.STANDBY));
  }

  @Test
  public void stateOnDiskCountsLessThanATaskOrItsStandby() {
    join("a1", "b1", "c1");
    assigned.put("a1", Set.of(Task.active("1", 0), Task.standby("1", 1)));
    report("b1", 9, 0, 1);
    assign(0);
    assertTrue(stores("a1", Role.ACTIVE).containsAll(List.of(0, 1)));
  }

  @Test
  public void aMemberThatReturnsLateGetsTheTasksOfItsState() {
    join("a1");
    assign(0);
    join("b1");
    report("b1", 9, 0, 1, 2);
    assign(0);
    assertTrue(stores("b1", Role.ACTIVE).containsAll(List.of(0, 1, 2)));
  }

  @Test
  public void theLastToStopLeavesToOthersWhatItHadTakenOver() {
    join("a1", "b1", "c1");
    report("a1", 9, 0, 1, 2, 3, 4, 5);
    report("b1", 8, 0, 1);
    assign(0);
    assertEquals(List.of(2, 3, 4, 5), stores("a1", Role.ACTIVE));
    assertEquals(List.of(0, 1), stores("b1", Role.ACTIVE));
  }

  @Test
  public void anyHistoryEndsInASoundAndBalancedAssignment() {
    Random random = seed.random();
    for (int i = 0; i < 300; i++) {
      String member = "" + (char) ('a' + random.nextInt(4)) + random.nextInt(3);
      if (processes.remove(member) == null || processes.isEmpty()) {
        join(member);
      }
      report(member, random.nextInt(3), random.nextInt(PARTITIONS));
      assign(random.nextInt(3));
      int most = assigned.values().stream().mapToInt(StickyAssignorTest::active).max().orElse(0);
      int share = (2 * PARTITIONS + processes.size() - 1) / processes.size();
      assertTrue(most + " of " + share + " in " + assigned, most <= share + 1);
    }
  }

  private static int active(Set<Task> tasks) {
    return (int) tasks.stream().filter(task -> task.role() == Role.ACTIVE).count();
  }
}
