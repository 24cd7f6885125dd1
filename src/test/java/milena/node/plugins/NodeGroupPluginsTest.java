package milena.node.plugins;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.ServiceConfigurationError;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import milena.common.StartFailure;
import milena.common.TopicIdPartition;
import milena.common.threads.GuardedCalls;
import milena.group.GroupPlugins;
import milena.group.KnownTopics;
import milena.group.consumer.assignor.Assignor.Subscriber;
import milena.group.modern.AssignorFailure;
import milena.group.streams.ConfiguredTopology;
import milena.group.streams.StreamsMember;
import milena.group.streams.Task;
import milena.group.streams.Task.Role;
import milena.group.streams.TaskAssignor.Application;
import milena.group.streams.TaskAssignor.Member;
import milena.it.group.OwnGroupPlugins.FirstOnly;
import milena.testing.CombinedNode;
import org.apache.kafka.common.Configurable;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.coordinator.group.api.assignor.ConsumerGroupPartitionAssignor;
import org.apache.kafka.coordinator.group.api.assignor.GroupAssignment;
import org.apache.kafka.coordinator.group.api.assignor.GroupSpec;
import org.apache.kafka.coordinator.group.api.assignor.MemberAssignment;
import org.apache.kafka.coordinator.group.api.assignor.SubscribedTopicDescriber;
import org.apache.kafka.coordinator.group.api.streams.assignor.TaskAssignor;
import org.apache.kafka.coordinator.group.api.streams.assignor.TopologyDescriber;
import org.junit.Assert;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Assignors written for Apache Kafka: which ones start, and which results count. */
public class NodeGroupPluginsTest extends JUnitSuite {
  private static final String CONSUMER = "group.consumer.assignors=";
  private static final String KAFKAS = "org.apache.kafka.coordinator.group.";
  private static final KnownTopics TOPICS = new KnownTopics().with("read", 2).with("other", 1);
  private static final Uuid READ = TOPICS.find("read").id();
  private static final Uuid DELETED = new Uuid(7, 7);

  /** What the plugins return next. */
  private static volatile Object result;

  public static final class OfPartitions implements ConsumerGroupPartitionAssignor, Configurable {
    private String name;

    @Override
    public void configure(Map<String, ?> settings) {
      name = (String) settings.get("own.name");
      if ("error".equals(name)) {
        throw new ServiceConfigurationError("A provider is missing");
      } else if ("cast".equals(name)) {
        throw new ClassCastException("A text is no number");
      }
    }

    @Override
    public String name() {
      return name;
    }

    @Override
    public GroupAssignment assign(GroupSpec group, SubscribedTopicDescriber topics) {
      Map<Uuid, Set<Integer>> previous = group.memberAssignment("a").partitions();
      Assert.assertThrows(UnsupportedOperationException.class, previous::clear);
      return (GroupAssignment) result;
    }
  }

  public static final class OfTasks implements TaskAssignor {
    @Override
    public String name() {
      return "own";
    }

    @Override
    public org.apache.kafka.coordinator.group.api.streams.assignor.GroupAssignment assign(
        org.apache.kafka.coordinator.group.api.streams.assignor.GroupSpec group,
        TopologyDescriber topology) {
      return (org.apache.kafka.coordinator.group.api.streams.assignor.GroupAssignment) result;
    }
  }

  private static NodeGroupPlugins load(String... settings) {
    return new NodeGroupPlugins(CombinedNode.config(settings));
  }

  private static void assertRejected(String why, String... settings) {
    String line = Assert.assertThrows(StartFailure.class, () -> load(settings)).getMessage();
    assertTrue(line, line.startsWith(settings[0].split("=")[0] + ": ") && line.contains(why));
  }

  @Test
  public void kafkasOwnClassesAreBuiltIn() {
    GroupPlugins plugins =
        load(
                CONSUMER + KAFKAS + "assignor.RangeAssignor," + KAFKAS + "assignor.UniformAssignor",
                "group.share.assignors=" + KAFKAS + "assignor.SimpleAssignor",
                "group.streams.assignors=" + KAFKAS + "streams.assignor.StickyTaskAssignor",
                "group.streams.topology.description.plugin.class=org.apache.kafka.server.streams.InMemoryTopologyDescriptionPlugin")
            .plugins();
    assertEquals(GroupPlugins.BUILT_IN, plugins);
    assertEquals("range", plugins.consumer().nameOrDefault(null));
  }

  @Test
  public void anUnusablePluginFailsTheStart() {
    String own = OfPartitions.class.getName();
    assertRejected("named no.Such", CONSUMER + "no.Such");
    assertRejected("named sticky", CONSUMER + "sticky");
    assertRejected(
        "two assignors are named range", CONSUMER + "range," + KAFKAS + "assignor.RangeAssignor");
    assertRejected("calls itself range", CONSUMER + own, "own.name=range");
    assertRejected("A provider is missing", CONSUMER + own, "own.name=error");
    assertRejected("A text is no number", CONSUMER + own, "own.name=cast");
    assertRejected("has no name", CONSUMER + own);
    assertRejected("no ShareGroupPartitionAssignor", "group.share.assignors=" + own);
    assertRejected(
        "one assignor",
        "group.share.assignors=simple," + FirstOnly.class.getName(),
        "own.directory=/");
    assertRejected("no TaskAssignor", "group.streams.assignors=" + own);
    assertRejected("named no.Such", "group.streams.topology.description.plugin.class=no.Such");
  }

  private static Map<String, Set<TopicIdPartition>> partitions(
      Map<String, MemberAssignment> returned) {
    result = returned == null ? null : new GroupAssignment(returned);
    List<Subscriber> members =
        Stream.of("a", "b")
            .map(id -> new Subscriber(id, null, null, List.of(TOPICS.find("read")), Set.of()))
            .toList();
    NodeGroupPlugins node = load(CONSUMER + OfPartitions.class.getName(), "own.name=own");
    try {
      return node.plugins().consumer().get("own").assign(members, TOPICS);
    } finally {
      node.stop();
    }
  }

  @Test
  public void partitionsAreChecked() {
    MemberAssignment first =
        () -> Map.of(READ, Set.of(0), TOPICS.find("other").id(), Set.of(0), DELETED, Set.of(0));
    assertEquals(
        Map.of("a", Set.of(new TopicIdPartition(READ, 0))), partitions(Map.of("a", first)));
    Assert.assertThrows(AssignorFailure.class, () -> partitions(null));
    Assert.assertThrows(AssignorFailure.class, () -> partitions(Map.of("a", first, "b", first)));
    Assert.assertThrows(AssignorFailure.class, () -> partitions(Map.of("stranger", first)));
    Assert.assertThrows(
        AssignorFailure.class, () -> partitions(Map.of("a", () -> Map.of(READ, Set.of(2)))));
  }

  /**
   * Members a and b are in one process, and c is in another. The others get what a has as active.
   */
  private static Map<String, Set<Task>> tasks(int partition, String other, Role role) {
    Map<String, Set<Integer>> task = Map.of("0", Set.of(partition));
    result =
        new org.apache.kafka.coordinator.group.api.streams.assignor.GroupAssignment(
            Map.of(
                "a",
                new org.apache.kafka.coordinator.group.api.streams.assignor.MemberAssignment(
                    task, Map.of()),
                other,
                new org.apache.kafka.coordinator.group.api.streams.assignor.MemberAssignment(
                    role == Role.ACTIVE ? task : Map.of(), role == Role.ACTIVE ? Map.of() : task)));
    SortedMap<String, Member> members = new TreeMap<>();
    Map.of("a", "p", "b", "p", "c", "q")
        .forEach(
            (id, process) ->
                members.put(
                    id,
                    new Member(
                        new StreamsMember(null, null, "", "", 0, 0, process, null, new TreeMap<>()),
                        Set.of(),
                        null)));
    var topology = new ConfiguredTopology(null, 0, new TreeMap<>(Map.of("0", 1)), List.of(), null);
    NodeGroupPlugins node = load("group.streams.assignors=" + OfTasks.class.getName());
    try {
      return node.plugins()
          .streams()
          .get("own")
          .assign(new Application(members, topology, 1, List.of()));
    } finally {
      node.stop();
    }
  }

  @Test
  public void tasksAreChecked() {
    assertEquals(
        Map.of("a", Set.of(Task.active("0", 0)), "c", Set.of(Task.standby("0", 0))),
        tasks(0, "c", Role.STANDBY));
    Assert.assertThrows(AssignorFailure.class, () -> tasks(1, "c", Role.STANDBY));
    Assert.assertThrows(AssignorFailure.class, () -> tasks(0, "c", Role.ACTIVE));
    Assert.assertThrows(AssignorFailure.class, () -> tasks(0, "b", Role.STANDBY));
    Assert.assertThrows(AssignorFailure.class, () -> tasks(0, "stranger", Role.STANDBY));
  }

  @Test
  public void aCallThatHangsEndsAtItsLimit() {
    ExecutorService thread = Executors.newSingleThreadExecutor();
    var calls =
        new GuardedCalls(thread, Duration.ofMillis(50), Set.of(GuardedCalls.Option.INTERRUPT));
    try {
      var failure =
          Assert.assertThrows(
              AssignorFailure.class,
              () ->
                  GroupPluginLoader.awaitAssignment(
                      this, calls.call(() -> new CompletableFuture<>().get())));
      assertEquals(TimeoutException.class, failure.getCause().getClass());
    } finally {
      thread.shutdown();
    }
  }
}
