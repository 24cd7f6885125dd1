package milena.chaos;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;

/** Asks how the replicas of some partitions stand. */
public final class Replicas {
  private final Admin admin;
  private final List<String> topics;

  public Replicas(Admin admin, List<TopicPartition> partitions) {
    this.admin = admin;
    this.topics = partitions.stream().map(TopicPartition::topic).distinct().toList();
  }

  /** Whether each partition has a leader, and all its replicas in sync. */
  public boolean areTogether() {
    return apart().isEmpty();
  }

  /** What is missing. */
  public List<String> apart() {
    try {
      List<String> apart = new ArrayList<>();
      described()
          .forEach(
              (name, topic) ->
                  topic.partitions().stream()
                      .filter(p -> p.isr().size() < p.replicas().size() || p.leader() == null)
                      .forEach(p -> apart.add(name + " " + p)));
      return apart;
    } catch (ExecutionException | TimeoutException e) {
      return List.of("nobody tells: " + e);
    }
  }

  /** Whether each partition has a leader, and so many replicas, all of them in sync. */
  public boolean areTogether(int count) {
    try {
      return described().values().stream()
          .flatMap(topic -> topic.partitions().stream())
          .allMatch(
              p -> p.leader() != null && p.isr().size() == count && p.replicas().size() == count);
    } catch (ExecutionException | TimeoutException e) {
      return false;
    }
  }

  /** Which nodes are to have a replica of the partition. */
  public List<Integer> of(TopicPartition partition) throws ExecutionException, TimeoutException {
    return described()
        .get(partition.topic())
        .partitions()
        .get(partition.partition())
        .replicas()
        .stream()
        .map(Node::id)
        .toList();
  }

  /** What each replica must have on disk now. */
  public ReplicaFiles.Required required(TopicPartition partition)
      throws ExecutionException, InterruptedException {
    boolean isTiered = TieredTopics.ALL.contains(partition.topic());
    return new ReplicaFiles.Required(
        isTiered ? Long.MAX_VALUE : offset(partition, OffsetSpec.earliest()),
        offset(partition, OffsetSpec.latest()));
  }

  private long offset(TopicPartition partition, OffsetSpec spec)
      throws ExecutionException, InterruptedException {
    return admin.listOffsets(Map.of(partition, spec)).partitionResult(partition).get().offset();
  }

  /** The leader; -1 if there is none, or nobody responds. */
  public int leaderOf(TopicPartition partition) {
    try {
      Node leader =
          described().get(partition.topic()).partitions().get(partition.partition()).leader();
      return leader == null ? -1 : leader.id();
    } catch (ExecutionException | TimeoutException e) {
      return -1;
    }
  }

  private Map<String, TopicDescription> described() throws ExecutionException, TimeoutException {
    try {
      return admin.describeTopics(topics).allTopicNames().get(30, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError(e);
    }
  }
}
