package milena.it.group;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import milena.it.fixture.Await;
import milena.it.fixture.BrokerRule;
import milena.it.fixture.Read;
import milena.it.fixture.Rejection;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.SubscriptionPattern;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.junit.ClassRule;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Groups whose consumers use the new protocol (KIP-848), with the stock clients. */
public class ConsumerGroupIT extends JUnitSuite {
  @ClassRule public static final BrokerRule kafka = BrokerRule.shared();

  private static final Duration POLL = Duration.ofMillis(50);

  private static KafkaConsumer<String, String> member(String group) {
    return kafka.consumer("group.id", group, "group.protocol", "consumer");
  }

  private static void produce(String topic, int partitions, String... values) {
    try (var producer = kafka.producer()) {
      for (int i = 0; i < values.length; i++) {
        producer.send(new ProducerRecord<>(topic, i % partitions, null, values[i]));
      }
    }
  }

  private static String[] numbers(int from, int to) {
    return IntStream.range(from, to).mapToObj(Integer::toString).toArray(String[]::new);
  }

  @Test
  public void membersShareATopicAndTakeOverWhereOthersCommitted() throws Exception {
    String topic = kafka.topic("shared", 4);
    String group = BrokerRule.fresh("modern");
    Set<TopicPartition> all = Set.of(Read.partitions(topic, 4));
    produce(topic, 4, numbers(0, 40));
    List<String> read = new ArrayList<>();
    try (var first = member(group)) {
      first.subscribe(List.of(topic));
      read.addAll(Read.values(Read.exactly(40, first)));
      first.commitSync();
      try (var second = member(group)) {
        second.subscribe(List.of(topic));
        Await.until(
            "both have a half",
            () -> {
              first.poll(POLL);
              second.poll(POLL);
              return first.assignment().size() == 2 && second.assignment().size() == 2;
            });
        Set<TopicPartition> both = new HashSet<>();
        both.addAll(first.assignment());
        both.addAll(second.assignment());
        assertEquals(all, both);
        assertDescribed(group, topic);
        produce(topic, 4, numbers(40, 80));
        read.addAll(Read.values(Read.exactly(20, first)));
        read.addAll(Read.values(Read.exactly(20, second)));
        first.commitSync();
        second.commitSync();
      }
      produce(topic, 4, numbers(80, 120));
      read.addAll(Read.values(Read.exactly(40, first)));
      assertEquals(all, first.assignment());
      first.commitSync();
    }
    assertEquals("each once", 120, read.size());
    assertEquals(Set.of(numbers(0, 120)), Set.copyOf(read));
    Map<TopicPartition, OffsetAndMetadata> committed =
        kafka.admin().listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata().get();
    committed.forEach((partition, offset) -> assertEquals(30, offset.offset()));
    kafka.admin().deleteConsumerGroups(List.of(group)).all().get();
  }

  private static void assertDescribed(String group, String topic) throws Exception {
    var described = kafka.admin().describeConsumerGroups(List.of(group)).all().get().get(group);
    assertEquals(GroupType.CONSUMER, described.type());
    assertEquals("uniform", described.partitionAssignor());
    assertEquals(2, described.members().size());
    described
        .members()
        .forEach(member -> assertEquals(2, member.assignment().topicPartitions().size()));
    Rejection.of(
        GroupNotEmptyException.class,
        () -> kafka.admin().deleteConsumerGroups(List.of(group)).all().get());
    assertTrue(
        kafka.admin().listGroups().all().get().stream()
            .anyMatch(
                each ->
                    each.groupId().equals(group)
                        && each.type().orElseThrow() == GroupType.CONSUMER));
  }

  @Test
  public void aPatternFindsTopicsOfNow() throws Exception {
    String topic = kafka.topic("found", 1);
    produce(topic, 1, "a", "b");
    try (var consumer = member(BrokerRule.fresh("pattern"))) {
      consumer.subscribe(new SubscriptionPattern(Pattern.quote(topic)));
      assertEquals(List.of("a", "b"), Read.values(Read.exactly(2, consumer)));
    }
  }

  /** Offsets stay when a group moves from one protocol to the other while nobody is in it. */
  @Test
  public void anEmptyGroupChangesItsProtocol() throws Exception {
    String topic = kafka.topic("moved", 1);
    String group = BrokerRule.fresh("moving");
    produce(topic, 1, numbers(0, 30));
    for (String protocol : List.of("classic", "consumer", "classic")) {
      try (var consumer =
          kafka.consumer("group.id", group, "group.protocol", protocol, "max.poll.records", 10)) {
        consumer.subscribe(List.of(topic));
        Read.exactly(10, consumer);
        consumer.commitSync();
      }
    }
    var offsets = kafka.admin().listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata();
    assertEquals(30, offsets.get().get(new TopicPartition(topic, 0)).offset());
  }

  /** Consumers are replaced one by one, first by those with the new protocol, then back. */
  @Test
  public void aGroupChangesItsProtocolWhileItIsRead() throws Exception {
    String topic = kafka.topic("rolled", 4);
    String group = BrokerRule.fresh("rolling");
    List<String> read = new ArrayList<>();
    try (var classic = kafka.consumer("group.id", group, "heartbeat.interval.ms", 200)) {
      classic.subscribe(List.of(topic));
      produce(topic, 4, numbers(0, 40));
      read.addAll(Read.values(Read.exactly(40, classic)));
      classic.commitSync();
      try (var modern = member(group)) {
        modern.subscribe(List.of(topic));
        Await.until(
            "both have a half",
            () -> {
              classic.poll(POLL);
              modern.poll(POLL);
              return classic.assignment().size() == 2 && modern.assignment().size() == 2;
            });
        assertEquals(GroupType.CONSUMER, type(group));
        produce(topic, 4, numbers(40, 80));
        read.addAll(Read.values(Read.exactly(20, classic)));
        read.addAll(Read.values(Read.exactly(20, modern)));
        classic.commitSync();
        modern.commitSync();
      }
      produce(topic, 4, numbers(80, 120));
      read.addAll(Read.values(Read.exactly(40, classic)));
      classic.commitSync();
      assertEquals(GroupType.CLASSIC, type(group));
    }
    assertEquals("each once", 120, read.size());
    assertEquals(Set.of(numbers(0, 120)), Set.copyOf(read));
  }

  private static GroupType type(String group) throws Exception {
    return kafka.admin().listGroups().all().get().stream()
        .filter(each -> each.groupId().equals(group))
        .findFirst()
        .orElseThrow()
        .type()
        .orElseThrow();
  }
}
