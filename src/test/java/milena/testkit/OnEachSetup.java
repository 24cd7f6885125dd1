package milena.testkit;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.Assert;
import org.junit.Before;
import org.junit.function.ThrowingRunnable;
import org.junit.runner.RunWith;
import org.junit.runners.Parameterized;
import org.scalatestplus.junit.JUnitSuite;

/**
 * Runs its subclass's tests on one broker and on a cluster with a node down, inside and outside the
 * JVM. The tests of a setup share its nodes, with a reset between them.
 */
@RunWith(Parameterized.class)
public abstract class OnEachSetup extends JUnitSuite {
  static final Duration POLL = Duration.ofMillis(10);
  static final Duration SHORT = Duration.ofMillis(100);

  private static final String BUNDLE = "milena.test.bundle";

  static Faults faults;
  static Contents contents;
  static Runnable reset;
  static Admin admin;
  static String servers;
  private static AutoCloseable nodes;

  @Parameterized.Parameter public Setup setup;

  public enum Setup {
    BROKER_INSIDE,
    BROKER_OUTSIDE,
    CLUSTER_INSIDE,
    CLUSTER_OUTSIDE
  }

  @Parameterized.Parameters(name = "{0}")
  public static Setup[] setups() {
    return Setup.values();
  }

  @Parameterized.BeforeParam
  public static void start(Setup setup) {
    if (setup == Setup.BROKER_OUTSIDE || setup == Setup.CLUSTER_OUTSIDE) {
      System.setProperty(BUNDLE, "target");
    }
    try {
      if (setup == Setup.BROKER_INSIDE || setup == Setup.BROKER_OUTSIDE) {
        startBroker();
      } else {
        startCluster();
      }
    } finally {
      System.clearProperty(BUNDLE);
    }
    admin = Admin.create(settings());
  }

  private static void startBroker() {
    DisposableBroker.Plan plan = DisposableBroker.with();
    quick().forEach(plan::config);
    plan.topic("orders", 2).topic("other", 1).topic("table", 1, compacted());
    DisposableBroker broker = plan.start();
    nodes = broker;
    faults = broker.faults();
    contents = broker.contents();
    reset = broker::reset;
    servers = broker.bootstrapServers();
  }

  private static void startCluster() {
    MilenaCluster.Builder plan = MilenaCluster.builder();
    quick().forEach(plan::config);
    plan.topic("orders", 2).topic("other", 1).topic("table", 1, compacted());
    MilenaCluster cluster = plan.start();
    nodes = cluster;
    faults = cluster.faults();
    contents = cluster.contents();
    reset = cluster::reset;
    // The internal topics need three brokers to be created.
    servers = cluster.bootstrapServers();
    try (var producer = producer("transactional.id", "first");
        var shared = shareConsumer("first")) {
      producer.initTransactions();
      shared.subscribe(List.of("other"));
      await(
          () -> {
            shared.poll(POLL);
            return holds(() -> contents.records("__share_group_state"));
          });
    }
    int down = cluster.controllerId() % 3 + 1;
    cluster.killNode(down);
    servers = cluster.node(down % 3 + 1).bootstrapServers();
  }

  private static boolean holds(Runnable call) {
    try {
      call.run();
      return true;
    } catch (IllegalArgumentException e) {
      return false;
    }
  }

  private static Map<String, String> compacted() {
    return Map.of("cleanup.policy", "compact");
  }

  private static Map<String, String> quick() {
    Map<String, String> settings = new HashMap<>();
    for (String kind : List.of("consumer", "share", "streams")) {
      settings.put("group." + kind + ".min.heartbeat.interval.ms", "50");
      settings.put("group." + kind + ".heartbeat.interval.ms", "50");
      settings.put("group." + kind + ".assignment.interval.ms", "0");
    }
    settings.put("group.initial.rebalance.delay.ms", "0");
    settings.put("group.streams.initial.rebalance.delay.ms", "0");
    settings.put("offsets.topic.num.partitions", "3");
    settings.put("transaction.state.log.num.partitions", "3");
    settings.put("share.coordinator.state.topic.num.partitions", "3");
    return settings;
  }

  @Parameterized.AfterParam
  public static void stop() throws Exception {
    admin.close(Duration.ZERO);
    nodes.close();
  }

  @Before
  public void removeWhatTheLastTestLeft() {
    reset.run();
  }

  /** A client's settings, with these names and values. */
  static Map<String, Object> settings(Object... more) {
    Map<String, Object> settings = new HashMap<>();
    settings.put("bootstrap.servers", servers);
    settings.put("retry.backoff.ms", 10);
    settings.put("reconnect.backoff.ms", 10);
    for (int i = 0; i < more.length; i += 2) {
      settings.put((String) more[i], more[i + 1]);
    }
    return settings;
  }

  static KafkaProducer<String, String> producer(Object... more) {
    return new KafkaProducer<>(settings(more), new StringSerializer(), new StringSerializer());
  }

  static KafkaConsumer<String, String> consumer(String group, String protocol, Object... more) {
    Map<String, Object> settings = settings(more);
    settings.putAll(Map.of("group.id", group, "group.protocol", protocol, "fetch.max.wait.ms", 20));
    settings.putIfAbsent("auto.offset.reset", "earliest");
    if (protocol.equals("classic")) {
      settings.put("heartbeat.interval.ms", 50);
    }
    return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
  }

  static KafkaShareConsumer<String, String> shareConsumer(String group) {
    return new KafkaShareConsumer<>(
        settings("group.id", group, "fetch.max.wait.ms", 20),
        new StringDeserializer(),
        new StringDeserializer());
  }

  static ProducerRecord<String, String> record(String topic, int partition, String value) {
    return new ProducerRecord<>(topic, partition, "key", value);
  }

  static List<String> values(List<TopicRecord> records) {
    return records.stream().map(TopicRecord::value).toList();
  }

  static void assertValues(String topic, String... expected) {
    assertEquals(List.of(expected), values(contents.records(topic)));
  }

  static void assertFails(Class<? extends Throwable> type, String told, ThrowingRunnable call) {
    String message = Assert.assertThrows(type, call).getMessage();
    assertTrue(message, message.contains(told));
  }

  /**
   * @param condition blocks for a moment, as a poll or a request does
   */
  static void await(BooleanSupplier condition) {
    long beganNanos = System.nanoTime();
    while (!condition.getAsBoolean()) {
      assertTrue("In time", System.nanoTime() - beganNanos < Contents.TIMEOUT.toNanos());
    }
  }
}
