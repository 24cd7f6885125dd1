package milena.it.group;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.Configurable;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.coordinator.group.api.assignor.ConsumerGroupPartitionAssignor;
import org.apache.kafka.coordinator.group.api.assignor.GroupAssignment;
import org.apache.kafka.coordinator.group.api.assignor.GroupSpec;
import org.apache.kafka.coordinator.group.api.assignor.ShareGroupPartitionAssignor;
import org.apache.kafka.coordinator.group.api.assignor.SubscribedTopicDescriber;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescriptionPlugin;
import org.apache.kafka.coordinator.group.api.streams.StreamsTopologyDescriptionPermanentFailureException;
import org.apache.kafka.coordinator.group.api.streams.assignor.MemberAssignment;
import org.apache.kafka.coordinator.group.api.streams.assignor.TaskAssignor;
import org.apache.kafka.coordinator.group.api.streams.assignor.TopologyDescriber;

/** These group plugins use only Kafka's interfaces. */
public final class OwnGroupPlugins {
  private OwnGroupPlugins() {}

  /**
   * Gives partition 0 of each topic to the first member. That member's rack can make it throw, or
   * wait for as long as a file exists, which it creates in {@code own.directory}.
   */
  public static final class FirstOnly
      implements ConsumerGroupPartitionAssignor, ShareGroupPartitionAssignor, Configurable {
    private Path gate;

    @Override
    public void configure(Map<String, ?> settings) {
      gate = Path.of((String) settings.get("own.directory"), "gate");
    }

    @Override
    public String name() {
      return "first";
    }

    @Override
    public GroupAssignment assign(GroupSpec group, SubscribedTopicDescriber topics) {
      String first = Collections.min(group.memberIds());
      String rack = group.memberSubscription(first).rackId().orElse("");
      if (rack.equals("throws")) {
        throw new StackOverflowError();
      } else if (rack.equals("waits")) {
        waitAtGate();
      }
      Map<Uuid, Set<Integer>> partitions = new HashMap<>();
      for (Uuid topic : group.memberSubscription(first).subscribedTopicIds()) {
        if (topics.racksForPartition(topic, 0).equals(Set.of("here"))) {
          partitions.put(topic, Set.of(0));
        }
      }
      return new GroupAssignment(Map.of(first, () -> partitions));
    }

    private void waitAtGate() {
      try {
        Files.createFile(gate);
        while (Files.exists(gate)) {
          Thread.sleep(10);
        }
      } catch (IOException | InterruptedException e) {
        throw new IllegalStateException(e);
      }
    }
  }

  /** Gives the last task of subtopology 0 to the first member. */
  public static final class LastTask implements TaskAssignor {
    @Override
    public String name() {
      return "last";
    }

    @Override
    public org.apache.kafka.coordinator.group.api.streams.assignor.GroupAssignment assign(
        org.apache.kafka.coordinator.group.api.streams.assignor.GroupSpec group,
        TopologyDescriber topology) {
      Set<Integer> last = Set.of(topology.maxNumInputPartitions("0") - 1);
      return new org.apache.kafka.coordinator.group.api.streams.assignor.GroupAssignment(
          Map.of(
              Collections.min(group.memberIds()),
              new MemberAssignment(Map.of("0", last), Map.of())));
    }
  }

  /**
   * Keeps descriptions in memory, and fails where the group's id says so. It leaves a file in
   * {@code own.directory} for each deletion.
   */
  public static final class Descriptions implements StreamsGroupTopologyDescriptionPlugin {
    private final Map<String, StreamsGroupTopologyDescription> all = new ConcurrentHashMap<>();
    private Path directory;

    @Override
    public void configure(Map<String, ?> settings) {
      directory = Path.of((String) settings.get("own.directory"));
    }

    @Override
    public CompletableFuture<Void> setTopology(
        String group, int epoch, StreamsGroupTopologyDescription description) {
      return group.startsWith("unwanted")
          ? CompletableFuture.failedFuture(
              new StreamsTopologyDescriptionPermanentFailureException("Not this one"))
          : CompletableFuture.runAsync(() -> all.put(group, description));
    }

    @Override
    public CompletableFuture<StreamsGroupTopologyDescription> getTopology(String group, int epoch) {
      return group.startsWith("unreadable")
          ? null
          : CompletableFuture.completedFuture(all.get(group));
    }

    @Override
    public CompletableFuture<Void> deleteTopology(String group) {
      return group.startsWith("undeletable")
          ? CompletableFuture.failedFuture(new IOException("The store is down"))
          : CompletableFuture.runAsync(() -> directory.resolve(group).toFile().mkdir());
    }

    @Override
    public void close() {}
  }
}
