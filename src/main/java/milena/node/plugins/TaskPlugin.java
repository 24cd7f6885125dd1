package milena.node.plugins;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toMap;
import static java.util.stream.Collectors.toSet;

import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Set;
import milena.common.SinceKafka;
import milena.common.threads.GuardedCalls;
import milena.group.streams.Task;
import milena.group.streams.Task.Role;
import milena.group.streams.TaskAssignor;
import milena.group.streams.Topology.Subtopology;
import milena.node.plugins.GroupPluginLoader.Loaded;
import org.apache.kafka.coordinator.group.api.streams.assignor.AssignmentConfigs;
import org.apache.kafka.coordinator.group.api.streams.assignor.GroupAssignment;
import org.apache.kafka.coordinator.group.api.streams.assignor.GroupSpec;
import org.apache.kafka.coordinator.group.api.streams.assignor.MemberAssignment;
import org.apache.kafka.coordinator.group.api.streams.assignor.MemberAssignmentMetadata;
import org.apache.kafka.coordinator.group.api.streams.assignor.MemberAssignmentState;
import org.apache.kafka.coordinator.group.api.streams.assignor.TopologyDescriber;

/** Lets a plugin with Kafka's interface assign the tasks of streams groups. */
@SinceKafka("4.4")
record TaskPlugin(
    org.apache.kafka.coordinator.group.api.streams.assignor.TaskAssignor plugin, GuardedCalls calls)
    implements TaskAssignor {

  static Loaded<TaskAssignor> load(GroupPluginLoader loader, String className) {
    var plugin =
        loader.load(
            className, org.apache.kafka.coordinator.group.api.streams.assignor.TaskAssignor.class);
    TaskPlugin its = new TaskPlugin(plugin, loader.guard(plugin));
    return new Loaded<>(plugin.name(), its);
  }

  @Override
  public Map<String, Set<Task>> assign(Application application) {
    Spec spec = new Spec(application);
    return GroupPluginLoader.awaitAssignment(
        plugin, calls.call(() -> checked(plugin.assign(spec, spec), spec)));
  }

  private static Map<String, Set<Task>> checked(GroupAssignment assignment, Spec spec) {
    Map<String, Set<Task>> target = new HashMap<>();
    Set<Task> active = new HashSet<>();
    Map<String, Set<Task>> byProcess = new HashMap<>();
    for (var its : assignment.members().entrySet()) {
      String process = spec.memberMetadata(its.getKey()).processId();
      Set<Task> ofProcess = byProcess.computeIfAbsent(process, any -> new HashSet<>());
      Set<Task> tasks = tasks(its.getValue());
      for (Task task : tasks) {
        require(spec.application.topology().has(task), task, "isn't in the topology");
        require(task.role() != Role.ACTIVE || active.add(task), task, "is active in two members");
        require(ofProcess.add(task.as(Role.ACTIVE)), task, "is twice in one process");
      }
      target.put(its.getKey(), tasks);
    }
    return target;
  }

  private static Set<Task> tasks(MemberAssignment from) {
    Set<Task> tasks = new HashSet<>();
    if (from != null) {
      from.activeTasks()
          .forEach((id, numbers) -> numbers.forEach(number -> tasks.add(Task.active(id, number))));
      from.standbyTasks()
          .forEach((id, numbers) -> numbers.forEach(number -> tasks.add(Task.standby(id, number))));
    }
    return tasks;
  }

  private static void require(boolean isRight, Task task, String fault) {
    if (!isRight) {
      throw new IllegalArgumentException(
          "Task " + task.subtopology() + "_" + task.partition() + " " + fault + ".");
    }
  }

  /** A group as the plugin sees it. */
  private record Spec(Application application)
      implements GroupSpec, AssignmentConfigs, TopologyDescriber {

    @Override
    public Collection<String> memberIds() {
      return Collections.unmodifiableSet(application.members().keySet());
    }

    @Override
    public MemberSpec memberMetadata(String memberId) {
      Member member = application.members().get(memberId);
      if (member == null) {
        throw new IllegalArgumentException("The group has no member " + memberId + ".");
      }
      return new MemberSpec(member);
    }

    @Override
    public MemberAssignmentState memberAssignmentState(String memberId) {
      return memberMetadata(memberId);
    }

    @Override
    public AssignmentConfigs configs() {
      return this;
    }

    @Override
    public int numStandbyReplicas() {
      return application.standbys();
    }

    @Override
    public List<String> rackAwareAssignmentTags() {
      return application.tags();
    }

    @Override
    public List<String> subtopologies() {
      return List.copyOf(application.topology().tasks().keySet());
    }

    @Override
    public int maxNumInputPartitions(String id) {
      return application.topology().tasks().get(subtopology(id).id());
    }

    @Override
    public boolean isStateful(String id) {
      return subtopology(id).isStateful();
    }

    private Subtopology subtopology(String id) {
      return application.topology().topology().subtopologies().stream()
          .filter(each -> each.id().equals(id))
          .findFirst()
          .orElseThrow(() -> new NoSuchElementException("There is no subtopology " + id + "."));
    }
  }

  /** A member as the plugin sees it. */
  private record MemberSpec(Member member)
      implements MemberAssignmentMetadata, MemberAssignmentState {

    @Override
    public Optional<String> instanceId() {
      return Optional.ofNullable(member.said().instanceId());
    }

    @Override
    public Optional<String> rackId() {
      return Optional.ofNullable(member.said().rackId());
    }

    @Override
    public String processId() {
      return member.said().processId();
    }

    @Override
    public Map<String, String> clientTags() {
      return member.said().clientTags();
    }

    @Override
    public Map<String, Set<Integer>> activeTasks() {
      return former(Role.ACTIVE);
    }

    @Override
    public Map<String, Set<Integer>> standbyTasks() {
      return former(Role.STANDBY);
    }

    private Map<String, Set<Integer>> former(Role role) {
      return member.former().stream()
          .filter(task -> task.role() == role)
          .collect(groupingBy(Task::subtopology, mapping(Task::partition, toSet())));
    }

    @Override
    public Map<String, Set<Integer>> warmupTasks() {
      return Map.of();
    }

    @Override
    public Map<String, Map<Integer, Long>> taskOffsets() {
      return bySubtopology(member.offsets().offsets());
    }

    @Override
    public Map<String, Map<Integer, Long>> taskEndOffsets() {
      return bySubtopology(member.offsets().endOffsets());
    }

    private static Map<String, Map<Integer, Long>> bySubtopology(Map<Task, Long> offsets) {
      return offsets.keySet().stream()
          .collect(groupingBy(Task::subtopology, toMap(Task::partition, offsets::get)));
    }
  }
}
