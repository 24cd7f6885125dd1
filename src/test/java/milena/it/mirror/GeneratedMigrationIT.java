package milena.it.mirror;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import milena.it.fixture.Await;
import milena.it.fixture.Read;
import milena.it.fixture.StockTool;
import milena.it.fixture.TestBroker;
import milena.node.FreePorts;
import milena.testing.SeedRule;
import milena.testing.Slow;
import milena.testkit.MilenaCluster;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/**
 * Migrates random topics and groups from Apache Kafka, with random grants and mishaps. A comparison
 * with Kafka's own clients judges each exit code: a command must fail exactly if that finds harm.
 */
@Category(Slow.class)
public class GeneratedMigrationIT extends JUnitSuite {
  private static final int MIGRATIONS = Integer.getInteger("mirror.migrations", 2);

  /** The first five harm a migration, and the others must not hold it up. */
  private enum Event {
    HIDDEN_TOPIC,
    HIDDEN_GROUPS,
    DELETED_TOPIC,
    TRIED_GROUP,
    LATE_PRODUCER,
    LATE_ABORT,
    BUSY_PRODUCER,
    REWOUND_GROUP,
    COMMIT_PAST_THE_END,
    DELETED_OFFSETS
  }

  @Rule public final SeedRule seeds = new SeedRule();
  @Rule public final MirrorClusters clusters = new MirrorClusters();

  private final int securePort = FreePorts.some(1).get(0);
  private Random random;
  private MirrorSide kafka;
  private MirrorSide milena;

  @Test
  public void aCommandFailsExactlyIfTheClustersDiffer() throws Exception {
    random = seeds.random();
    String listener = ",SASL_PLAINTEXT://127.0.0.1:" + securePort;
    String users =
        IntStream.range(0, MIGRATIONS)
            .mapToObj(" user_m%dx=\"secret\""::formatted)
            .collect(Collectors.joining());
    Map<String, String> settings =
        Map.of(
            "listeners", listener,
            "advertised.listeners", listener,
            "listener.security.protocol.map",
                "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT",
            "sasl.enabled.mechanisms", "PLAIN",
            "listener.name.sasl_plaintext.plain.sasl.jaas.config",
                "org.apache.kafka.common.security.plain.PlainLoginModule required" + users + ";",
            "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "super.users", "User:ANONYMOUS");
    kafka =
        clusters.side(clusters.process(TestBroker.Kind.APACHE_KAFKA, settings).bootstrapServers());
    milena = clusters.side(clusters.milena(MilenaCluster.builder().nodes(1)).bootstrapServers());
    for (int i = 0; i < MIGRATIONS; i++) {
      // One harm at a time, or it would excuse a needless refusal and hide a false success.
      Set<Event> events = EnumSet.noneOf(Event.class);
      if (i % 4 > 0) {
        events.add(Event.values()[random.nextInt(Event.LATE_ABORT.ordinal())]);
      }
      EnumSet.range(Event.LATE_ABORT, Event.DELETED_OFFSETS).stream()
          .filter(any -> random.nextInt(3) > 0)
          .forEach(events::add);
      new Migration("m" + i + "x", events).run();
    }
  }

  /** Its name is that of its source, user and group, and starts the names of its topics. */
  private final class Migration {
    private final String name;
    private final Set<Event> events;
    private final List<TopicPartition> partitions = new ArrayList<>();
    private final List<String> steps = new ArrayList<>();
    private final Map<TopicPartition, Long> promotionOffsets = new HashMap<>();
    private boolean isPromoted;

    Migration(String name, Set<Event> events) {
      this.name = name;
      this.events = events;
    }

    void run() throws Exception {
      for (int i = random.nextInt(2); i < 3; i++) {
        addTopic(name + "-seen" + i);
      }
      TopicPartition first = partitions.get(0);
      TopicPartition last = partitions.get(partitions.size() - 1);
      List<TopicPartition> visible = List.copyOf(partitions);
      if (events.contains(Event.HIDDEN_TOPIC)) {
        addTopic(name + "-other");
      }
      start();
      visible.forEach(at -> milena.awaitSameAs(kafka, at));
      verify(first);

      if (events.contains(Event.COMMIT_PAST_THE_END)) {
        kafka.commit(name, first, kafka.end(first) + 1);
      }
      if (events.contains(Event.DELETED_OFFSETS)) {
        kafka.admin().deleteConsumerGroupOffsets(name, Set.of(last)).all().get();
      }
      if (events.contains(Event.TRIED_GROUP)) {
        milena.commit(name, first, 0);
      }
      if (events.contains(Event.DELETED_TOPIC)) {
        kafka.admin().deleteTopics(List.of(last.topic())).all().get();
        Await.until("the topic is deleted", () -> !kafka.has(last));
      }
      judge(true, "wait", name, "--group", name, "--timeout", timeout(2));
      try (KafkaConsumer<String, String> member = milena.consumer("group.id", name)) {
        if (events.contains(Event.REWOUND_GROUP)
            && Collections.disjoint(events, Set.of(Event.TRIED_GROUP, Event.HIDDEN_GROUPS))) {
          milena.commit(name, first, 0);
          member.subscribe(List.of(first.topic()));
          Await.until("the group runs here", () -> !member.poll(Duration.ofMillis(100)).isEmpty());
        }
        promoteAndEnd(first, visible);
      }
      System.out.println(this);
    }

    private void promoteAndEnd(TopicPartition first, List<TopicPartition> visible)
        throws Exception {
      if (!judge(false, "promote", name, "--all", "--timeout", timeout(7))) {
        milena.mirror("promote", name, "--all", "--yes").succeeded();
      }
      isPromoted = true;
      for (TopicPartition at : visible) {
        assertEquals(
            toString(), kafka.has(at) ? kafka.records(at) : milena.records(at), milena.records(at));
        assertFalse(toString(), milena.records(at).isEmpty());
        promotionOffsets.put(at, milena.end(at));
      }
      milena.produce(first, 1000, 1005);
      if (events.contains(Event.LATE_ABORT)) {
        transaction(first, false);
      }
      if (events.contains(Event.LATE_PRODUCER)) {
        kafka.produce(first, 2000, 2001);
        judge(true, "wait", name, "--group", name, "--timeout", timeout(1));
        milena.mirror("wait", name, "--group", name, "--yes").succeeded();
      }
      List<String> live = milena.records(first);
      judge(false, "promote", name, "--all", "--timeout", timeout(1));
      judge(false, "verify", name);
      if (!judge(false, "end", name)) {
        milena.mirror("end", name, "--yes").succeeded();
      }
      assertEquals(toString(), live, milena.records(first));
    }

    /** A command that fails waits for its whole timeout. */
    private String timeout(int failingSeconds) {
      boolean mayFail =
          events.stream()
              .anyMatch(
                  each ->
                      each.compareTo(Event.LATE_PRODUCER) < 0
                          || each == Event.LATE_PRODUCER && isPromoted);
      return (mayFail ? failingSeconds : 60) + "s";
    }

    private void addTopic(String topic) throws Exception {
      int count = 1 + random.nextInt(2);
      kafka.createTopic(
          topic,
          count,
          random.nextBoolean()
              ? Map.of()
              : Map.of("cleanup.policy", "compact", "delete.retention.ms", "100"));
      for (TopicPartition at : Read.partitions(topic, count)) {
        kafka.produce(at, 0, 2 + random.nextInt(20));
        if (random.nextBoolean()) {
          transaction(at, random.nextBoolean());
        }
        kafka.commit(name, at, 1 + random.nextInt((int) kafka.end(at)));
        partitions.add(at);
      }
    }

    private void transaction(TopicPartition at, boolean commits) throws Exception {
      long end = kafka.end(at);
      try (var producer = kafka.producer("transactional.id", name)) {
        producer.initTransactions();
        producer.beginTransaction();
        producer.send(new ProducerRecord<>(at.topic(), at.partition(), "key" + end, "value")).get();
        if (commits) {
          producer.commitTransaction();
        } else {
          producer.abortTransaction();
        }
      }
      kafka.awaitEnd(at, end + 2);
    }

    private void start() throws Exception {
      List<AclBinding> acls = new ArrayList<>();
      String topics =
          events.contains(Event.HIDDEN_TOPIC) ? name + "-seen" : random.nextBoolean() ? name : "*";
      acls.add(grant(ResourceType.TOPIC, topics, AclOperation.READ));
      acls.add(grant(ResourceType.TOPIC, topics, AclOperation.DESCRIBE_CONFIGS));
      if (!events.contains(Event.HIDDEN_GROUPS)) {
        acls.add(
            grant(ResourceType.GROUP, random.nextBoolean() ? name : "*", AclOperation.DESCRIBE));
      }
      if (random.nextBoolean()) {
        acls.add(grant(ResourceType.CLUSTER, "*", AclOperation.DESCRIBE));
      }
      kafka.admin().createAcls(acls).all().get();
      Await.until(
          "the ACLs are in force",
          () ->
              !kafka
                  .admin()
                  .describeAcls(acls.get(acls.size() - 1).toFilter())
                  .values()
                  .get()
                  .isEmpty());
      clusters.defineSource(
          name,
          Map.of(
              "bootstrap.servers",
              "127.0.0.1:" + securePort,
              "security.protocol",
              "SASL_PLAINTEXT",
              "sasl.mechanism",
              "PLAIN",
              "sasl.jaas.config",
              "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"%s\" password=\"secret\";"
                  .formatted(name)));
      milena
          .mirror("start", name, "--topics", name + ".*", "--groups", name + ".*", "--no-acls")
          .succeeded();
    }

    private AclBinding grant(ResourceType type, String prefix, AclOperation operation) {
      return new AclBinding(
          prefix.equals("*")
              ? new ResourcePattern(
                  type, type == ResourceType.CLUSTER ? "kafka-cluster" : "*", PatternType.LITERAL)
              : new ResourcePattern(type, prefix, PatternType.PREFIXED),
          new AccessControlEntry("User:" + name, "*", operation, AclPermissionType.ALLOW));
    }

    /** A running producer is no harm, as long as the mirror keeps up. */
    private void verify(TopicPartition at) throws Exception {
      var command = CompletableFuture.supplyAsync(() -> milena.mirror("verify", name));
      try (var producer = kafka.producer("linger.ms", 0)) {
        for (int i = 0; events.contains(Event.BUSY_PRODUCER) && !command.isDone(); i++) {
          producer
              .send(new ProducerRecord<>(at.topic(), at.partition(), "busy" + i, "value"))
              .get();
        }
      }
      StockTool verified = command.get();
      milena.awaitSameAs(kafka, at);
      judge(verified, false);
    }

    private boolean judge(boolean movesGroup, String... command) throws Exception {
      return judge(milena.mirror(command), movesGroup);
    }

    private boolean judge(StockTool command, boolean movesGroup) throws Exception {
      List<String> harm = harm(movesGroup);
      steps.add(command.name().split(" ")[2] + "=" + command.exitCode());
      assertEquals(this + " " + harm + "\n" + command, harm.isEmpty() ? 0 : 1, command.exitCode());
      String printed = command.output() + command.errors();
      assertFalse(printed, printed.contains("--force") || isPromoted && printed.contains("recopy"));
      return harm.isEmpty();
    }

    /** Compares the clusters with all permissions, and without any of the mirror's code. */
    private List<String> harm(boolean movesGroup) throws Exception {
      List<String> harm = new ArrayList<>();
      boolean runsHere =
          milena.admin().listGroups().all().get().stream()
              .anyMatch(
                  group ->
                      group.groupId().equals(name)
                          && group.groupState().orElseThrow() != GroupState.EMPTY);
      for (TopicPartition at : partitions) {
        if (!kafka.has(at)) {
          if (!isPromoted && !movesGroup) {
            harm.add(at + " would be promoted unchecked");
          }
        } else if (!milena.has(at)
            || !new HashSet<>(milena.records(at)).containsAll(kafka.records(at))) {
          harm.add(at + " lacks records");
        } else {
          long expected =
              Math.min(kafka.committed(name, at), promotionOffsets.getOrDefault(at, kafka.end(at)));
          long here = milena.committed(name, at);
          if (here != expected && !(runsHere && here >= 0)) {
            harm.add("%s continues at %d instead of %d".formatted(at, here, expected));
          }
        }
      }
      return harm;
    }

    @Override
    public String toString() {
      return name + " " + events + " " + steps;
    }
  }
}
