package milena.it.client;

import static org.junit.Assert.assertEquals;

import akka.actor.ActorSystem;
import akka.testkit.javadsl.TestKit;
import com.typesafe.config.ConfigFactory;
import java.util.Map;
import java.util.Optional;
import milena.it.fixture.TestBroker;
import milena.streams.Brokers;
import milena.streams.MilenaClient;
import milena.streams.parity.Outcome;
import milena.streams.parity.Scenarios;
import milena.streams.parity.Target;
import milena.streams.parity.TestClients;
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
  public void asAClusterMember() throws Exception {
    try (MilenaClient member = MilenaClient.join(cluster.memberAddresses())) {
      compare(alpakkaOnMilena, clients, Optional.of(member.brokers()));
    }
  }

  @Test
  public void overTheKafkaPort() throws Exception {
    try (Brokers brokers = Brokers.connect(cluster.bootstrapServers())) {
      compare(alpakkaOnMilena, clients, Optional.of(brokers));
    }
  }

  /** Here the settings name bootstrap servers, so nothing but the imports differs. */
  @Test
  public void againstApacheKafka() throws Exception {
    try (TestBroker kafka = TestBroker.start(TestBroker.Kind.APACHE_KAFKA, BROKER_SETTINGS);
        TestClients kafkaClients = new TestClients(kafka.bootstrapServers())) {
      Map<String, Outcome> alpakka =
          Scenarios.forAlpakka().run(new Target(system, kafkaClients, Optional.empty()));
      reportFailures("Alpakka", alpakka);
      compare(alpakka, kafkaClients, Optional.empty());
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
