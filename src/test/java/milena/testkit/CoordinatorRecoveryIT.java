package milena.testkit;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import milena.testing.Slow;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.RangeAssignor;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/** A group's rebalance outlasts what happens to the replicas of its partition meanwhile. */
@Category(Slow.class)
public class CoordinatorRecoveryIT extends JUnitSuite {
  private static final TopicPartition OFFSETS = new TopicPartition("__consumer_offsets", 0);
  private static final TopicPartition READ = new TopicPartition("read", 0);
  private static final AtomicInteger ASSIGNMENTS = new AtomicInteger();
  private static volatile Callable<?> meanwhile;

  /** Lets something happen between a group's join and its sync, the first time. */
  public static final class SlowAssignor extends RangeAssignor {
    @Override
    public GroupAssignment assign(Cluster metadata, GroupSubscription subscriptions) {
      try {
        if (ASSIGNMENTS.getAndIncrement() == 0) {
          meanwhile.call();
        }
      } catch (Exception e) {
        throw new AssertionError(e);
      }
      return super.assign(metadata, subscriptions);
    }
  }

  @Test
  public void aRebalanceOutlastsAnotherGroupsTimeOutAndAMovedReplica() throws Exception {
    try (MilenaCluster cluster =
            MilenaCluster.builder()
                .controllers(1)
                .brokers(3)
                .config("offsets.topic.num.partitions", "1")
                .config("offsets.commit.timeout.ms", "500")
                .start();
        Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()));
        KafkaConsumer<String, String> other = consumer(cluster, "other")) {
      admin.createTopics(List.of(new NewTopic(READ.topic(), 1, (short) 3))).all().get();
      await(() -> !other.partitionsFor(READ.topic()).isEmpty());
      other.assign(List.of(READ));
      other.commitSync(Map.of(READ, new OffsetAndMetadata(1)));
      await(() -> offsets(admin).isr().size() == 3);
      int leader = offsets(admin).leader().id();
      List<Integer> followers =
          offsets(admin).replicas().stream().map(Node::id).filter(id -> id != leader).toList();

      rebalance(
          cluster,
          "during-a-timeout",
          () -> {
            cluster.pauseNode(followers.get(0));
            AtomicBoolean hasEnded = new AtomicBoolean();
            other.commitAsync(
                Map.of(READ, new OffsetAndMetadata(2)), (offsets, failure) -> hasEnded.set(true));
            await(() -> other.poll(Duration.ofMillis(20)).isEmpty() && hasEnded.get());
            cluster.healNode(followers.get(0));
            await(() -> offsets(admin).isr().size() == 3);
            return null;
          });
      rebalance(
          cluster,
          "during-a-move",
          () -> {
            NewPartitionReassignment fewer =
                new NewPartitionReassignment(List.of(leader, followers.get(1)));
            admin.alterPartitionReassignments(Map.of(OFFSETS, Optional.of(fewer))).all().get();
            await(() -> offsets(admin).replicas().size() == 2);
            other.commitSync(Map.of(READ, new OffsetAndMetadata(3)));
            return null;
          });

      // The consumer would reuse the response to an OffsetFetch that one of its polls left pending.
      var committed = admin.listConsumerGroupOffsets("other").partitionsToOffsetAndMetadata().get();
      assertEquals(3, committed.get(READ).offset());
    }
  }

  private static void rebalance(MilenaCluster cluster, String group, Callable<?> trouble)
      throws Exception {
    ASSIGNMENTS.set(0);
    meanwhile = trouble;
    try (KafkaConsumer<String, String> member = consumer(cluster, group)) {
      member.subscribe(List.of(READ.topic()));
      await(() -> member.poll(Duration.ofMillis(100)).isEmpty() && !member.assignment().isEmpty());
      assertEquals(group, 1, member.groupMetadata().generationId());
      assertEquals(group, 1, ASSIGNMENTS.get());
    }
  }

  private static TopicPartitionInfo offsets(Admin admin) throws Exception {
    String topic = OFFSETS.topic();
    return admin
        .describeTopics(List.of(topic))
        .allTopicNames()
        .get()
        .get(topic)
        .partitions()
        .get(0);
  }

  private static void await(Callable<Boolean> condition) throws Exception {
    long untilNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(90);
    while (!condition.call()) {
      assertTrue("in time", System.nanoTime() < untilNanos);
      Thread.sleep(20);
    }
  }

  private static KafkaConsumer<String, String> consumer(MilenaCluster cluster, String group) {
    return new KafkaConsumer<>(
        Map.of(
            "bootstrap.servers",
            cluster.bootstrapServers(),
            "group.id",
            group,
            "group.protocol",
            "classic",
            "enable.auto.commit",
            "false",
            "partition.assignment.strategy",
            SlowAssignor.class.getName()),
        new StringDeserializer(),
        new StringDeserializer());
  }
}
