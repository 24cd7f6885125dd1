package milena.streams;

import static milena.streams.StreamsRule.await;
import static milena.streams.StreamsRule.until;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import akka.Done;
import akka.actor.ActorSystem;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import akka.testkit.javadsl.TestKit;
import com.typesafe.config.ConfigFactory;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import milena.node.FreePorts;
import milena.node.MilenaNode;
import milena.streams.javadsl.Committer;
import milena.streams.javadsl.Consumer;
import milena.streams.javadsl.Producer;
import milena.streams.javadsl.Transactional;
import milena.testing.Slow;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.TransactionalIdAuthorizationException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.After;
import org.junit.AfterClass;
import org.junit.Assert;
import org.junit.BeforeClass;
import org.junit.ClassRule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/**
 * Streams over the Kafka port of a node with SASL, ACLs and quotas, behind a NAT: it advertises the
 * address of a relay. Ann is a super user, and bob has no ACL.
 */
@Category(Slow.class)
public class OrdinaryClientIT extends JUnitSuite {
  @ClassRule public static final TemporaryFolder FILES = new TemporaryFolder();

  private static final String PLAIN = "org.apache.kafka.common.security.plain.PlainLoginModule";
  private static final Map<ApiKeys, Integer> KAFKA_3_0 =
      Map.of(
          ApiKeys.PRODUCE, 9,
          ApiKeys.FETCH, 12,
          ApiKeys.METADATA, 11,
          ApiKeys.JOIN_GROUP, 7,
          ApiKeys.LEAVE_GROUP, 4,
          ApiKeys.INIT_PRODUCER_ID, 4,
          ApiKeys.TXN_OFFSET_COMMIT, 3,
          ApiKeys.END_TXN, 3);

  private static int port;
  private static Relay relay;
  private static MilenaNode node;
  private static ActorSystem system;

  @BeforeClass
  public static void start() throws Exception {
    port = FreePorts.some(1).get(0);
    relay = new Relay(port);
    node = startNode();
    system =
        ActorSystem.create(
            "program", ConfigFactory.load(ConfigFactory.parseString("akka.loglevel = WARNING")));
  }

  private static MilenaNode startNode() {
    return MilenaNode.builder()
        .dataDir(FILES.getRoot().toPath().resolve("data"))
        .config("listeners", "SASL_PLAINTEXT://127.0.0.1:" + port + ",CONTROLLER://127.0.0.1:0")
        .config("advertised.listeners", "SASL_PLAINTEXT://" + relay.address())
        .config("controller.listener.names", "CONTROLLER")
        .config(
            "listener.security.protocol.map", "CONTROLLER:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT")
        .config("inter.broker.listener.name", "SASL_PLAINTEXT")
        .config("sasl.enabled.mechanisms", "PLAIN")
        .config("sasl.mechanism.inter.broker.protocol", "PLAIN")
        .config(
            "listener.name.sasl_plaintext.plain.sasl.jaas.config",
            PLAIN + " required username=ann password=apple user_ann=apple user_bob=banana;")
        .config("connections.max.reauth.ms", "2000")
        .config("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer")
        .config("super.users", "User:ann")
        .config("group.initial.rebalance.delay.ms", "0")
        .config("quota.window.num", "2")
        .start();
  }

  @AfterClass
  public static void stop() throws Exception {
    TestKit.shutdownActorSystem(system);
    node.close();
    relay.close();
  }

  @After
  public void reset() {
    relay.announce(Map.of());
  }

  @Test
  public void aStreamAuthenticatesAgainAndItsConnectionsEndWithIt() throws Exception {
    try (Brokers ann = connect("ann", "apple")) {
      await(write(ann, "renewed", "before"));
      BlockingQueue<String> seen = new LinkedBlockingQueue<>();
      Consumer.Control running = read(ann, "renewed", seen);
      assertEquals("before", next(seen));
      for (int i = 0; i < 2; i++) {
        relay.requested().clear();
        until("it authenticates", () -> relay.requested().contains(ApiKeys.SASL_AUTHENTICATE));
      }
      await(write(ann, "renewed", "after"));
      assertEquals("after", next(seen));

      await(running.shutdown());
      until("the connections are closed", () -> relay.connections() == 0);
    }
  }

  @Test
  public void aWrongPasswordFailsEveryKindOfStream() {
    try (Brokers ann = connect("ann", "pear")) {
      assertFails(SaslAuthenticationException.class, write(ann, "any", "one"));
      assertFails(SaslAuthenticationException.class, transact(ann, "any"));
      for (Subscription each :
          List.of(
              Subscriptions.topics("any"),
              Subscriptions.topicPattern("a.*"),
              Subscriptions.assignment(new TopicPartition("any", 0)))) {
        assertFails(SaslAuthenticationException.class, first(consuming(ann, "any"), each));
      }
    }
  }

  @Test
  public void aclsFailStreamsWithKafkasExceptions() throws Exception {
    try (Brokers ann = connect("ann", "apple");
        Brokers bob = connect("bob", "banana");
        Admin admin = Admin.create(properties("ann", "apple"))) {
      await(write(ann, "described", "one"));
      admin
          .createAcls(
              List.of(
                  allowBob(ResourceType.TOPIC, "described", AclOperation.DESCRIBE),
                  allowBob(ResourceType.TOPIC, "own", AclOperation.WRITE),
                  allowBob(ResourceType.GROUP, "own", AclOperation.READ)))
          .all()
          .get();

      for (String topic : List.of("hidden", "described")) {
        assertEquals(
            Set.of(topic),
            assertFails(TopicAuthorizationException.class, write(bob, topic, "two"))
                .unauthorizedTopics());
        assertFails(
            TopicAuthorizationException.class,
            first(consuming(bob, "own"), Subscriptions.topics(topic)));
        assertFails(
            TopicAuthorizationException.class,
            first(
                consuming(bob, "own"),
                Subscriptions.assignmentWithOffset(new TopicPartition(topic, 0), 0)));
      }
      assertFails(
          GroupAuthorizationException.class,
          first(consuming(bob, "other"), Subscriptions.topics("described")));
      assertFails(TransactionalIdAuthorizationException.class, transact(bob, "own"));
    }
  }

  @Test
  public void aQuotaOfTheClientIdHoldsAStreamBackWithoutFailingIt() throws Exception {
    Map<String, Object> slow = properties("ann", "apple");
    slow.put("client.id", "slow");
    try (Brokers ann = Brokers.connect(relay.address(), slow);
        Admin admin = Admin.create(properties("ann", "apple"))) {
      admin
          .alterClientQuotas(
              List.of(
                  new ClientQuotaAlteration(
                      new ClientQuotaEntity(Map.of("client-id", "slow")),
                      List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 100_000.0)))))
          .all()
          .get();
      long beganNanos = System.nanoTime();
      await(
          Source.range(1, 6)
              .map(i -> new ProducerRecord<String, String>("throttled", "x".repeat(60_000)))
              .runWith(Producer.plainSink(producing(ann).withParallelism(1)), system));
      assertTrue(System.nanoTime() - beganNanos > TimeUnit.SECONDS.toNanos(1));
    }
  }

  @Test
  public void anOlderBrokerServesAllButTransactions() throws Exception {
    relay.announce(KAFKA_3_0);
    try (Brokers ann = connect("ann", "apple")) {
      await(write(ann, "old", "one"));
      await(
          Consumer.committableSource(consuming(ann, "old"), Subscriptions.topics("old"))
              .take(1)
              .map(message -> message.committableOffset())
              .runWith(Committer.sink(CommitterSettings.create()), system));
      assertFails(UnsupportedVersionException.class, transact(ann, "old"));
    }
    relay.announce(Map.of(ApiKeys.METADATA, 9));
    try (Brokers ann = connect("ann", "apple")) {
      assertFails(UnsupportedVersionException.class, write(ann, "old", "two"));
    }
  }

  @Test
  public void aStreamFindsItsBrokerAtANewAddressThroughTheBootstrapServer() throws Exception {
    try (Brokers ann = Brokers.connect("127.0.0.1:" + port, properties("ann", "apple"))) {
      await(write(ann, "moved", "before"));
      BlockingQueue<String> seen = new LinkedBlockingQueue<>();
      read(ann, "moved", seen);
      assertEquals("before", next(seen));

      node.close();
      try (Relay former = relay) {
        relay = new Relay(port);
        Assert.assertNotEquals(former.address(), relay.address());
      }
      node = startNode();

      await(write(ann, "moved", "after"));
      assertEquals("after", next(seen));
    }
  }

  private static AclBinding allowBob(ResourceType type, String name, AclOperation operation) {
    return new AclBinding(
        new ResourcePattern(type, name, PatternType.LITERAL),
        new AccessControlEntry("User:bob", "*", operation, AclPermissionType.ALLOW));
  }

  private static Map<String, Object> properties(String user, String password) {
    return new HashMap<>(
        Map.of(
            "bootstrap.servers",
            relay.address(),
            "security.protocol",
            "SASL_PLAINTEXT",
            "sasl.mechanism",
            "PLAIN",
            "sasl.jaas.config",
            PLAIN + " required username=" + user + " password=" + password + ";"));
  }

  private static Brokers connect(String user, String password) {
    return Brokers.connect(relay.address(), properties(user, password));
  }

  private static ProducerSettings<String, String> producing(Brokers brokers) {
    return ProducerSettings.create(brokers, new StringSerializer(), new StringSerializer());
  }

  private static ConsumerSettings<String, String> consuming(Brokers brokers, String group) {
    return ConsumerSettings.create(brokers, new StringDeserializer(), new StringDeserializer())
        .withGroupId(group)
        .withProperty("auto.offset.reset", "earliest");
  }

  private static CompletionStage<Done> write(Brokers brokers, String topic, String value) {
    return Source.single(new ProducerRecord<String, String>(topic, value))
        .runWith(Producer.plainSink(producing(brokers)), system);
  }

  private static CompletionStage<Done> transact(Brokers brokers, String topic) {
    return Transactional.source(consuming(brokers, "own"), Subscriptions.topicPattern(topic))
        .map(
            message ->
                ProducerMessage.single(
                    new ProducerRecord<String, String>(topic, "copy"), message.partitionOffset()))
        .runWith(Transactional.sink(producing(brokers), "copier"), system);
  }

  private static CompletionStage<?> first(
      ConsumerSettings<String, String> settings, Subscription subscription) {
    return Consumer.plainSource(settings, subscription).runWith(Sink.head(), system);
  }

  private static Consumer.Control read(Brokers brokers, String topic, BlockingQueue<String> to) {
    return Consumer.plainSource(consuming(brokers, topic), Subscriptions.topics(topic))
        .to(Sink.foreach(record -> to.add(record.value())))
        .run(system);
  }

  private static String next(BlockingQueue<String> seen) throws InterruptedException {
    return seen.poll(3, TimeUnit.MINUTES);
  }

  private static <E extends Throwable> E assertFails(Class<E> type, CompletionStage<?> stream) {
    Throwable cause = Assert.assertThrows(ExecutionException.class, () -> await(stream)).getCause();
    if (!type.isInstance(cause)) {
      throw new AssertionError("Expected " + type.getSimpleName() + ", not " + cause, cause);
    }
    return type.cast(cause);
  }
}
