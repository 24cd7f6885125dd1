package milena.it.client;

import static org.junit.Assert.assertEquals;

import akka.actor.ActorSystem;
import akka.testkit.javadsl.TestKit;
import com.typesafe.config.ConfigFactory;
import java.util.Map;
import java.util.Optional;
import milena.it.fixture.TestBroker;
import milena.node.MilenaNode;
import milena.streams.Brokers;
import milena.streams.parity.Outcome;
import milena.streams.parity.Scenarios;
import milena.streams.parity.Target;
import milena.streams.parity.TestClients;
import milena.testing.Extended;
import milena.testing.Slow;
import milena.testkit.MilenaCluster;
import org.junit.AfterClass;
import org.junit.BeforeClass;
import org.junit.ClassRule;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.ErrorCollector;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/**
 * Runs the scenarios of {@link milena.streams.parity} with Alpakka Kafka and with {@code
 * milena.streams} on the same broker, and requires equal outcomes.
 */
@Category(Slow.class)
public class AlpakkaParityIT extends JUnitSuite {
  private static final Map<String, String> BROKER_SETTINGS =
      Map.of(
          "group.initial.rebalance.delay.ms", "0",
          "offsets.topic.num.partitions", "1",
          "transaction.state.log.num.partitions", "1");

  /** Each of Alpakka's consumers blocks a thread of its dispatcher while it polls. */
  private static final String SYSTEM_SETTINGS =
      """
      akka.actor.provider = local
      akka.loglevel = WARNING
      akka.kafka.default-dispatcher.thread-pool-executor.fixed-pool-size = 48
      """;

  /** The broker and the clients of earlier scenarios share the heap. */
  private static final long HEAP_NOISE_BYTES = 6 << 20;

  @ClassRule public static final TemporaryFolder compiled = new TemporaryFolder();

  private static ActorSystem system;
  private static MilenaCluster cluster;
  private static TestClients clients;
  private static Scenarios ported;
  private static Map<String, Outcome> alpakkaOnMilena;

  @Rule public final ErrorCollector errors = new ErrorCollector();

  @BeforeClass
  public static void start() throws Exception {
    ported = Scenarios.forMilena(compiled.getRoot().toPath());
    system =
        ActorSystem.create(
            "application",
            ConfigFactory.parseString(SYSTEM_SETTINGS).withFallback(ConfigFactory.load()));
    MilenaCluster.Builder builder = MilenaCluster.builder().nodes(1);
    BROKER_SETTINGS.forEach(builder::config);
    cluster = builder.start();
    clients = new TestClients(cluster.bootstrapServers());
    alpakkaOnMilena = Scenarios.forAlpakka().run(new Target(system, clients, Optional.empty()));
  }

  @AfterClass
  public static void stop() {
    if (system != null) {
      TestKit.shutdownActorSystem(system);
    }
    if (cluster != null) {
      clients.close();
      cluster.close();
    }
  }

  @Test
  public void alpakkaHasTheExpectedOutcomes() {
    reportFailures("Alpakka", alpakkaOnMilena);
  }

  @Test
  public void inProcess() throws Exception {
    compare(alpakkaOnMilena, clients, Optional.of(cluster.node(1).brokers()));
  }

  @Test
  public void overTheKafkaPort() throws Exception {
    try (Brokers brokers = Brokers.connect(cluster.bootstrapServers())) {
      compare(alpakkaOnMilena, clients, Optional.of(brokers));
    }
  }

  /** Here the settings name bootstrap servers, so nothing but the imports differs. */
  @Test
  @Category(Extended.Parity.class)
  public void againstApacheKafka() throws Exception {
    try (TestBroker kafka = TestBroker.start(TestBroker.Kind.APACHE_KAFKA, BROKER_SETTINGS);
        TestClients kafkaClients = new TestClients(kafka.bootstrapServers())) {
      Map<String, Outcome> alpakka =
          Scenarios.forAlpakka().run(new Target(system, kafkaClients, Optional.empty()));
      reportFailures("Alpakka", alpakka);
      compare(alpakka, kafkaClients, Optional.empty());
    }
  }

  @Test
  @Category(Extended.Parity.class)
  public void aSinkNeedsNoMoreHeapThanAlpakkas() throws Exception {
    Target target = new Target(system, clients, Optional.empty());
    Map<String, Outcome> alpakka = Scenarios.forAlpakka().runAlone("SinkHeapCases", target);
    Map<String, Outcome> milena = ported.runAlone("SinkHeapCases", target);
    reportFailures("Alpakka", alpakka);
    reportFailures("milena.streams", milena);

    Map<String, Object> limits = alpakka.get("heapOfOpenBatches").observed();
    milena
        .get("heapOfOpenBatches")
        .observed()
        .forEach(
            (name, value) -> {
              if (value instanceof Long bytes
                  && limits.get(name) instanceof Long limit
                  && bytes > Math.max(0, limit) + HEAP_NOISE_BYTES) {
                errors.addError(
                    new AssertionError(
                        name + " holds " + bytes + " bytes, but with Alpakka " + limit));
              }
            });
  }

  @Test
  public void aWrongConfigurationCausesAWarning() throws Exception {
    try (MilenaNode node =
            MilenaNode.builder()
                .dataDir(compiled.newFolder().toPath())
                .config("listeners", "PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:0")
                .config("sasl.enabled.mechanisms", "PLAIN")
                .config(
                    "listener.name.sasl_plaintext.plain.sasl.jaas.config",
                    "org.apache.kafka.common.security.plain.PlainLoginModule required user_alice=\"secret\";")
                .config(
                    "authorizer.class.name",
                    "org.apache.kafka.metadata.authorizer.StandardAuthorizer")
                .config("super.users", "User:ANONYMOUS")
                .config("auto.create.topics.enable", "false")
                .config("offsets.topic.num.partitions", "1")
                .config("transaction.state.log.num.partitions", "1")
                .start();
        TestClients own = new TestClients(node.bootstrapServers("PLAINTEXT"))) {
      var config =
          ConfigFactory.parseMap(
              Map.of(
                  "parity.sasl-servers",
                  node.bootstrapServers("SASL_PLAINTEXT"),
                  "akka.loglevel",
                  "OFF"));
      ActorSystem misconfigured =
          ActorSystem.create("misconfigured", config.withFallback(system.settings().config()));
      try {
        Target target = new Target(misconfigured, own, Optional.empty());
        reportFailures("milena.streams", ported.runAlone("WarningCases", target));
        reportFailures("Alpakka", Scenarios.forAlpakka().runAlone("WarningCases", target));
      } finally {
        TestKit.shutdownActorSystem(misconfigured);
      }
    }
  }

  private void compare(Map<String, Outcome> alpakka, TestClients on, Optional<Brokers> brokers)
      throws Exception {
    Map<String, Outcome> milena = ported.run(new Target(system, on, brokers));
    assertEquals(alpakka.keySet(), milena.keySet());
    reportFailures("milena.streams", milena);
    milena.forEach(
        (name, outcome) -> {
          if (outcome.failure().isEmpty() && !outcome.equals(alpakka.get(name))) {
            errors.addError(
                new AssertionError(
                    name + ": " + outcome + ", but with Alpakka " + alpakka.get(name)));
          }
        });
  }

  private void reportFailures(String library, Map<String, Outcome> outcomes) {
    outcomes.forEach(
        (name, outcome) ->
            outcome
                .failure()
                .ifPresent(
                    failure ->
                        errors.addError(
                            new AssertionError(
                                name + " with " + library + ": " + failure, failure))));
  }
}
