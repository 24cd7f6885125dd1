package milena.streams.generated;

import akka.actor.ActorSystem;
import akka.testkit.javadsl.TestKit;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import milena.streams.Brokers;
import milena.streams.parity.Scenarios;
import milena.streams.parity.Target;
import milena.streams.parity.TestClients;
import milena.testing.SeedRule;
import milena.testing.Slow;
import milena.testkit.MilenaCluster;
import org.apache.kafka.common.utils.Utils;
import org.junit.After;
import org.junit.Before;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.junit.runners.model.MultipleFailureException;
import org.scalatestplus.junit.JUnitSuite;

/**
 * Runs rounds of generated streams. The cases of a round run concurrently, since they mostly wait.
 * See "Generated streams" in docs/internals/tests.md for the properties.
 */
@Category(Slow.class)
public class GeneratedStreamsIT extends JUnitSuite {
  private static final boolean IS_ALPAKKA = Boolean.getBoolean("streams.alpakka");

  /** Alpakka's consumers poll, which takes much more CPU time. */
  private static final int CASES_PER_ROUND = IS_ALPAKKA ? 15 : 30;

  /** Slow steps, and Alpakka's consumers, block their threads. */
  private static final String SYSTEM_SETTINGS =
      """
      akka.actor.provider = local
      akka.loglevel = OFF
      akka.actor.default-dispatcher.executor = thread-pool-executor
      akka.actor.default-dispatcher.thread-pool-executor.fixed-pool-size = 64
      akka.kafka.default-dispatcher.thread-pool-executor.fixed-pool-size = 200
      """;

  @Rule public final TemporaryFolder compiled = new TemporaryFolder();
  @Rule public final SeedRule seeds = new SeedRule();

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<Throwable> failures = new CopyOnWriteArrayList<>();
  private Class<? extends StreamRun> runClass;
  private ActorSystem system;
  private MilenaCluster cluster;
  private TestClients clients;
  private Brokers port;

  @Before
  public void start() throws Exception {
    Scenarios library =
        IS_ALPAKKA ? Scenarios.forAlpakka() : Scenarios.forMilena(compiled.getRoot().toPath());
    runClass = library.load("GeneratedStream").asSubclass(StreamRun.class);
    system =
        ActorSystem.create(
            "application",
            ConfigFactory.parseString(SYSTEM_SETTINGS).withFallback(ConfigFactory.load()));
    cluster =
        MilenaCluster.builder()
            .nodes(1)
            .brokers(2)
            .config("auto.create.topics.enable", "false")
            .config("auto.leader.rebalance.enable", "false")
            .config("unclean.leader.election.enable", "true")
            .config("min.insync.replicas", "1")
            .config("transaction.state.log.min.isr", "1")
            .config("offsets.topic.num.partitions", "1")
            .config("transaction.state.log.num.partitions", "1")
            // A starved broker must not be fenced, which could cause an unplanned truncation.
            .config("broker.session.timeout.ms", "120000")
            .config("group.initial.rebalance.delay.ms", "0")
            .config("group.consumer.min.heartbeat.interval.ms", "500")
            .config("group.consumer.heartbeat.interval.ms", "500")
            .start();
    clients = new TestClients(cluster.node(1).bootstrapServers());
    for (String internal : List.of("__consumer_offsets", "__transaction_state")) {
      clients.createTopic(internal, 1, List.of(1));
    }
    clients.committed("any"); // waits until the coordinator has loaded
    port = Brokers.connect(clients.bootstrapServers());
    if (IS_ALPAKKA) {
      cluster.faults().delayAnswers("OffsetCommit", Duration.ofMillis(50));
    }
  }

  @After
  public void stop() {
    threads.shutdownNow();
    TestKit.shutdownActorSystem(system);
    Stream.<AutoCloseable>of(port, clients, cluster)
        .forEach(each -> Utils.closeQuietly(each, "test fixture"));
  }

  @Test
  public void streamsSkipNoRecordAndMakeProgress() throws Exception {
    String selected = System.getProperty("streams.seeds");
    if (selected != null) {
      round(Stream.of(selected.split(",")).mapToLong(Long::parseLong));
    } else {
      long endNanos =
          System.nanoTime() + TimeUnit.MINUTES.toNanos(Long.getLong("streams.minutes", 0));
      long seed = seeds.seed();
      do {
        round(LongStream.range(seed, seed + CASES_PER_ROUND));
        seed += CASES_PER_ROUND;
        System.out.printf("%d cases, %d failed%n", seed - seeds.seed(), failures.size());
      } while (System.nanoTime() < endNanos);
    }
    MultipleFailureException.assertEmpty(failures);
  }

  private void round(LongStream caseSeeds) throws InterruptedException {
    List<StreamPlan> plans = caseSeeds.mapToObj(seed -> StreamPlan.of(seed, IS_ALPAKKA)).toList();
    var election =
        new UncleanElection(cluster, (int) plans.stream().filter(StreamPlan::truncates).count());
    threads.invokeAll(
        plans.stream().map(plan -> Executors.callable(() -> run(plan, election))).toList());
    election.restore();
  }

  private void run(StreamPlan plan, UncleanElection election) {
    try {
      Target target = new Target(system, clients, brokers(plan));
      new StreamCase(plan, target, () -> runClass.getConstructor().newInstance(), cluster, election)
          .run();
    } catch (Throwable e) {
      System.out.println("FAILED -Dstreams.seeds=" + plan.seed() + " " + e.getMessage());
      failures.add(e);
    }
  }

  private Optional<Brokers> brokers(StreamPlan plan) {
    Optional<Brokers> real =
        switch (plan.link()) {
          case PORT -> Optional.of(port);
          case NODE -> Optional.of(cluster.node(1).brokers());
          case ALPAKKA -> Optional.empty();
        };
    return plan.commitDelayMs() == 0
        ? real
        : real.map(each -> new Brokers(new SlowCommits(each.link(), plan.commitDelayMs())));
  }
}
