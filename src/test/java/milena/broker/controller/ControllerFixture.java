package milena.broker.controller;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Predicate;
import milena.broker.raft.InMemoryMetadataLog;
import milena.broker.raft.MetadataLogs;
import milena.common.Outcome;
import milena.common.Problems;
import milena.common.config.TestSettings;
import milena.metadata.ClusterImage;
import milena.metadata.DurabilityReport;
import milena.metadata.FormatVersion;
import milena.metadata.MemberNode;
import milena.metadata.NewTopic;
import milena.metadata.PreviousStop;
import milena.metadata.ScramKeys;
import milena.metadata.SecurityEvent.ScramKeysSet;
import milena.metadata.decision.Policies;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.junit.After;
import org.scalatestplus.junit.JUnitSuite;

/** Provides a controller behind its gateway, on a metadata log in memory. */
public abstract class ControllerFixture extends JUnitSuite {
  static final ScramKeysSet ADMIN =
      new ScramKeysSet("admin", ScramMechanism.SCRAM_SHA_256, new ScramKeys("keys"));

  static final Duration SESSION = Duration.ofMillis(80);
  static final Uuid DIRECTORY = new Uuid(7, 7);

  final ActorTestKit kit;
  final InMemoryMetadataLog log = new InMemoryMetadataLog();
  final AtomicLong nowMs = new AtomicLong();
  final ControllerCounts counts = new ControllerCounts();

  /** What a broker announces when it registers. */
  Map<String, String> missingLibraries = Map.of();

  /** How far each reading advances the clock. */
  final AtomicLong stepMs = new AtomicLong();

  final TestProbe<Long> started;
  final ActorRef<Controller.Command> gateway;

  ControllerFixture() {
    this(ConfigFactory.empty());
  }

  ControllerFixture(Config overrides) {
    kit = ActorTestKit.create("shell", overrides.withFallback(TestSystems.config()));
    started = kit.createTestProbe(Long.class);
    MetadataLogs.provide(kit.system(), log);
    ControllerSettings settings =
        new ControllerSettings(
            TestSettings.broker(
                Map.of(
                    "broker.session.timeout.ms",
                    SESSION.toMillis(),
                    "auto.leader.rebalance.enable",
                    false,
                    "delegation.token.expiry.check.interval.ms",
                    50)),
            Optional.of("given"),
            List.of(ADMIN),
            Policies.NONE,
            Map.of("super.users", "User:a", "a", "1"),
            new Problems(1));
    ControllerFactory factory =
        ControllerFactory.of(
            settings,
            TestSettings.ANY_RULES,
            () -> nowMs.addAndGet(stepMs.get()),
            new Random(1),
            node -> CompletableFuture.completedFuture(false),
            counts,
            any -> {});
    gateway =
        kit.spawn(
            TestSystems.gateway(
                log,
                (term, formerLeader) -> {
                  started.ref().tell(term);
                  return factory.forTerm(term, formerLeader);
                },
                Duration.ofMinutes(1)));
  }

  @After
  public void stopKit() {
    kit.shutdownTestKit();
  }

  <R> R ask(Class<R> type, Function<ActorRef<R>, Controller.Command> command) {
    TestProbe<R> probe = kit.createTestProbe(type);
    gateway.tell(command.apply(probe.ref()));
    return probe.receiveMessage(Duration.ofSeconds(30));
  }

  Controller.Registered register() {
    return register(1, new Uuid(1, 1), DIRECTORY);
  }

  Controller.Registered register(int id, Uuid incarnation, Uuid directory) {
    return ask(
        Controller.Registered.class,
        replyTo ->
            new Controller.RegisterBroker(
                id,
                incarnation,
                Optional.empty(),
                Map.of(),
                Optional.empty(),
                List.of(directory),
                PreviousStop.CLEAN,
                replyTo,
                List.of(),
                missingLibraries));
  }

  Controller.HeartbeatReply heartbeat(long epoch) {
    return heartbeat(epoch, false);
  }

  Controller.HeartbeatReply heartbeat(long epoch, boolean wantShutDown) {
    return ask(
        Controller.HeartbeatReply.class,
        replyTo ->
            new Controller.BrokerHeartbeat(
                1,
                epoch,
                log.image().lastSequence(),
                false,
                wantShutDown,
                List.of(),
                replyTo,
                null,
                null,
                List.of(),
                new DurabilityReport(1, List.of())));
  }

  Errors create(String topic, int partitions, boolean validateOnly) {
    return ask(
            Controller.TopicsCreated.class,
            replyTo ->
                new Controller.CreateTopics(
                    List.of(new NewTopic(topic, partitions, (short) -1, List.of(), Map.of())),
                    validateOnly,
                    replyTo))
        .topics()
        .get(0)
        .outcome()
        .toError();
  }

  long withBroker() {
    log.lead(1);
    assertEquals(1L, (long) started.receiveMessage());
    long epoch = register().brokerEpoch();
    assertFalse(heartbeat(epoch).fenced());
    return epoch;
  }

  /** Waits for the timer that checks sessions. */
  void awaitFence() {
    await(now -> now.brokers().get(1).fenced());
  }

  void await(Predicate<ClusterImage> condition) {
    TestProbe<Boolean> met = kit.createTestProbe(Boolean.class);
    MetadataSubscriber.start(log, behavior -> kit.spawn(behavior))
        .subscribe(
            (old, now) -> {
              if (condition.test(now)) {
                met.ref().tell(true);
              }
            });
    met.receiveMessage(Duration.ofSeconds(30));
  }

  Outcome announce(long uid, int port) {
    return announce(2, uid, port);
  }

  Outcome announce(int id, long uid, int port) {
    MemberNode run = new MemberNode(id, "host", port, uid, false);
    return ask(
            Controller.NodeAnnounced.class,
            replyTo ->
                new Controller.AnnounceNode(
                    run, FormatVersion.LATEST, replyTo, 0, null, null, 0, null))
        .outcome();
  }
}
