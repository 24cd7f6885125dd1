package milena.group.streams;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import milena.group.streams.Task.Role;
import milena.group.streams.Topology.Subtopology;

/**
 * Divides an application's tasks among its members, as Apache Kafka's assignor {@code sticky} does.
 * A task stays where it is as long as the members have about equally many. Then its state needs no
 * copying. Otherwise it goes to a member with its standby, or else to one that reports its state on
 * disk. Standby tasks are for other processes than the active one, so that one crash doesn't lose
 * both.
 */
final class StickyAssignor {
  private static final long NO_STATE = -1;
  private static final Comparator<Task> BY_PARTITION =
      Comparator.comparingInt(Task::partition).thenComparing(Task::subtopology);

  /** First the process with the fewest tasks for each of its members, then the member. */
  private static final Comparator<Seat> BY_LOAD =
      Comparator.comparingDouble((Seat seat) -> seat.process.load()).thenComparing(Seat::load);

  private final SortedMap<String, Process> processes = new TreeMap<>();

  /** The members that had a task in this role. */
  private final Map<Task, List<Seat>> former = new HashMap<>();

  /** The members that report the state of a task on their disks. */
  private final Map<Task, List<Seat>> onDisk = new HashMap<>();

  private final Quota activeQuota;
  private final Quota totalQuota;

  /**
   * A member to be given tasks.
   *
   * @param processId members of one process share its state directory
   * @param former what the last target gave it
   * @param offsets how far it has the state of tasks on its disk: {@link TaskOffsets#offsets}
   */
  record Candidate(String processId, Set<Task> former, Map<Task, Long> offsets) {}

  /** A member within its process. */
  private record Seat(Process process, String memberId, Map<Task, Long> offsets) {
    long offset(Task task) {
      return offsets.getOrDefault(task.as(Role.ACTIVE), NO_STATE);
    }

    int load() {
      return process.tasks.get(memberId).size();
    }
  }

  private StickyAssignor(SortedMap<String, Candidate> members, int active, int standbys) {
    activeQuota = new Quota(active, members.size());
    totalQuota = new Quota(active + standbys, members.size());
    members.forEach(
        (memberId, candidate) -> {
          Process process =
              processes.computeIfAbsent(candidate.processId(), processId -> new Process());
          process.tasks.put(memberId, new TreeSet<>());
          Seat seat = new Seat(process, memberId, candidate.offsets());
          candidate
              .former()
              .forEach(task -> former.computeIfAbsent(task, t -> new ArrayList<>(1)).add(seat));
          for (Task task : candidate.offsets().keySet()) {
            onDisk.computeIfAbsent(task, t -> new ArrayList<>(1)).add(seat);
          }
        });
  }

  /**
   * @param topology has to be ready
   * @param standbys copies of each stateful task, as far as there are processes for them
   * @return the tasks of each member
   */
  static SortedMap<String, Set<Task>> assign(
      SortedMap<String, Candidate> members, ConfiguredTopology topology, int standbys) {
    List<Task> all = tasks(topology, topology.topology().subtopologies());
    List<Task> stateful =
        standbys == 0
            ? List.of()
            : tasks(
                topology,
                topology.topology().subtopologies().stream()
                    .filter(Subtopology::isStateful)
                    .toList());
    SortedMap<String, Set<Task>> assigned = new TreeMap<>();
    if (!members.isEmpty()) {
      StickyAssignor assignor = new StickyAssignor(members, all.size(), stateful.size() * standbys);
      assignor.assignActive(all);
      assignor.assignStandbys(stateful, standbys);
      assignor.processes.values().forEach(process -> assigned.putAll(process.tasks));
    }
    return assigned;
  }

  private static List<Task> tasks(
      ConfiguredTopology topology, Collection<Subtopology> subtopologies) {
    return subtopologies.stream()
        .flatMap(
            subtopology ->
                IntStream.range(0, topology.tasks().get(subtopology.id()))
                    .mapToObj(partition -> Task.active(subtopology.id(), partition)))
        .toList();
  }

  private void assignActive(List<Task> tasks) {
    Set<Task> open = new TreeSet<>(tasks); // by subtopology, so that each is spread widely
    keepActive(open, former::get);
    keepActive(open, task -> former.get(task.as(Role.STANDBY)));
    keepActive(open, onDisk::get);
    open.forEach(task -> give(task, leastLoaded(seats(task))));
  }

  /** A member may lack room for all its tasks, so those come first that are dearest to move. */
  private void keepActive(Set<Task> open, Function<Task, List<Seat>> seats) {
    Map<Task, Double> leads = new HashMap<>();
    open.forEach(task -> leads.put(task, lead(task, seats.apply(task))));
    Comparator<Task> byLead = Comparator.comparing(leads::get, Comparator.reverseOrder());
    for (Task task : open.stream().sorted(byLead.thenComparing(BY_PARTITION)).toList()) {
      if (keep(task, seats.apply(task), activeQuota)) {
        open.remove(task);
      }
    }
  }

  /** How far the most caught-up of these members is ahead of all other processes. */
  private double lead(Task task, List<Seat> seats) {
    if (seats == null) {
      return 0;
    }
    Seat best = Collections.min(seats, byOffset(task));
    long next =
        onDisk.getOrDefault(task, List.of()).stream()
            .filter(other -> other.process != best.process)
            .mapToLong(other -> other.offset(task))
            .max()
            .orElse(NO_STATE);
    return (double) best.offset(task) - next;
  }

  /** The most caught-up member first. */
  private static Comparator<Seat> byOffset(Task task) {
    return Comparator.comparingLong((Seat seat) -> seat.offset(task)).reversed();
  }

  /**
   * Gives a task to the most caught-up of these members that has room.
   *
   * @param seats null for none
   */
  private boolean keep(Task task, List<Seat> seats, Quota quota) {
    Seat seat =
        Stream.ofNullable(seats)
            .flatMap(List::stream)
            .filter(each -> each.load() < quota.each && !each.process.has(task))
            .min(byOffset(task).thenComparing(BY_LOAD))
            .orElse(null);
    if (seat != null) {
      give(task, seat);
    }
    return seat != null;
  }

  private void assignStandbys(List<Task> tasks, int standbys) {
    Map<Task, Integer> open = new TreeMap<>();
    for (Task task : tasks.stream().sorted(BY_PARTITION.reversed()).toList()) {
      Task standby = task.as(Role.STANDBY);
      int given = 0;
      while (given < standbys
          && (keep(standby, former.get(task), totalQuota)
              || keep(standby, former.get(standby), totalQuota)
              || keep(standby, onDisk.get(task), totalQuota))) {
        given++;
      }
      open.put(standby, standbys - given);
    }
    open.forEach(
        (task, copies) -> {
          for (int i = 0; i < copies; i++) {
            Seat seat = leastLoaded(seats(task));
            if (seat == null) {
              return; // each process has the task
            }
            give(task, seat);
          }
        });
  }

  /** The least loaded member of each process that doesn't have the task. */
  private List<Seat> seats(Task task) {
    return processes.values().stream()
        .filter(process -> !process.has(task))
        .map(process -> new Seat(process, process.leastLoadedMember(), Map.of()))
        .toList();
  }

  private static Seat leastLoaded(List<Seat> seats) {
    return seats.stream().min(BY_LOAD).orElse(null);
  }

  private void give(Task task, Seat seat) {
    seat.process.add(task, seat.memberId);
    int load = seat.load();
    if (task.role() == Role.ACTIVE) {
      activeQuota.reached(load);
    }
    totalQuota.reached(load);
  }

  /** A process and the tasks of its members. */
  private static final class Process {
    private final SortedMap<String, Set<Task>> tasks = new TreeMap<>();
    private final Set<Task> all = new TreeSet<>();

    boolean has(Task task) {
      return all.contains(task.as(Role.ACTIVE));
    }

    void add(Task task, String memberId) {
      tasks.get(memberId).add(task);
      all.add(task.as(Role.ACTIVE));
    }

    double load() {
      return (double) all.size() / tasks.size();
    }

    String leastLoadedMember() {
      return tasks.entrySet().stream()
          .min(Comparator.comparingInt(entry -> entry.getValue().size()))
          .orElseThrow()
          .getKey();
    }
  }

  /** How many tasks a member may keep. It falls when members have as many, so that all get some. */
  private static final class Quota {
    private int tasks;
    private int members;
    private int each;

    Quota(int tasks, int members) {
      this.tasks = tasks;
      this.members = members;
      share();
    }

    private void share() {
      each = members == 0 ? 0 : (tasks + members - 1) / members;
    }

    void reached(int load) {
      if (load == each && members > 0) {
        members--;
        tasks -= load;
        share();
      }
    }
  }
}
