package milena.broker.controller;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import milena.broker.raft.InMemoryMetadataLog;
import milena.broker.raft.InMemoryMetadataLog.Fate;
import milena.broker.raft.MetadataLog;
import milena.broker.raft.MetadataLogs;
import milena.broker.raft.QuorumGauges;
import milena.common.OutageLog;
import milena.common.Outcome;
import milena.common.config.TestSettings;
import milena.metadata.BrokerEvent.BrokerStateChanged;
import milena.metadata.ClusterEvent.ClusterNamed;
import milena.metadata.ClusterImage;
import milena.metadata.ConfigChange;
import milena.metadata.DelegationToken;
import milena.metadata.FormatVersion;
import milena.metadata.MemberNode;
import milena.metadata.MetadataEvent;
import milena.metadata.NewPartitions;
import milena.metadata.NewTopic;
import milena.metadata.PartitionImage;
import milena.metadata.PartitionImage.Reassignment;
import milena.metadata.PreviousStop;
import milena.metadata.ScramKeys;
import milena.metadata.SecurityEvent.ScramKeysSet;
import milena.metadata.TopicEvent.PartitionChanged;
import milena.metadata.TopicEvent.TopicCreated;
import milena.metadata.decision.FeatureLevels;
import milena.metadata.decision.Policies;
import milena.testing.ShownMetrics;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.junit.After;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** The controller commits, replies, fails and restarts behind its gateway. */
public class ControllerBehaviorTest extends JUnitSuite {
  private static final ScramKeysSet ADMIN =
      new ScramKeysSet("admin", ScramMechanism.SCRAM_SHA_256, new ScramKeys("keys"));

  private static final Duration SESSION = Duration.ofMillis(80);
  private static final Uuid DIRECTORY = new Uuid(7, 7);

  private final ActorTestKit kit = ActorTestKit.create("shell", TestSystems.config());
  private final InMemoryMetadataLog log = new InMemoryMetadataLog();
  private final AtomicLong nowMs = new AtomicLong();
  private final ControllerCounts counts = new ControllerCounts();

  /** The result of probing any node. */
  private volatile NodeProbe.Finding finding = NodeProbe.Finding.UNDECIDED;

  /** How far each reading advances the clock. */
  private final AtomicLong stepMs = new AtomicLong();

  private final TestProbe<Long> started = kit.createTestProbe(Long.class);
  private final ActorRef<Controller.Command> gateway;

  public ControllerBehaviorTest() {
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
            OutageLog.WARNINGS);
    ControllerFactory factory =
        ControllerFactory.of(
            settings,
            TestSettings.ANY_RULES,
            () -> nowMs.addAndGet(stepMs.get()),
            new Random(1),
            (host, port) -> CompletableFuture.completedFuture(finding),
            counts);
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

  private <R> R ask(Class<R> type, Function<ActorRef<R>, Controller.Command> command) {
    TestProbe<R> probe = kit.createTestProbe(type);
    gateway.tell(command.apply(probe.ref()));
    return probe.receiveMessage(Duration.ofSeconds(30));
  }

  private Controller.Registered register() {
    return register(1, new Uuid(1, 1), DIRECTORY);
  }

  private Controller.Registered register(int id, Uuid incarnation, Uuid directory) {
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
                replyTo));
  }

  private Controller.HeartbeatReply heartbeat(long epoch) {
    return heartbeat(epoch, false);
  }

  private Controller.HeartbeatReply heartbeat(long epoch, boolean wantShutDown) {
    return ask(
        Controller.HeartbeatReply.class,
        replyTo ->
            new Controller.BrokerHeartbeat(
                1, epoch, log.image().lastSequence(), false, wantShutDown, List.of(), replyTo));
  }

  private Errors create(String topic, int partitions, boolean validateOnly) {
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

  private long withBroker() {
    log.lead(1);
    assertEquals(1L, (long) started.receiveMessage());
    long epoch = register().brokerEpoch();
    assertFalse(heartbeat(epoch).fenced());
    return epoch;
  }

  @Test
  public void theNameAndTheFirstUsersComeBeforeAllElse() {
    log.lead(1);
    assertTrue(register().outcome().ok());
    assertEquals(
        List.of(new ClusterNamed("given"), FeatureLevels.withGroupProtocols(), ADMIN),
        log.commits().get(0));
  }

  @Test
  public void metricsSayHowLongCommandsTake() {
    withBroker();
    Map<String, Double> shown = ShownMetrics.by(new ControllerGauges(1, log, counts));
    String prefix = "kafka_controller_controllereventmanager_";
    assertTrue(shown.get(prefix + "eventqueueprocessingtimems_count") >= 1);
    assertTrue(shown.get(prefix + "eventqueuetimems_count") >= 1);
    Map<String, Double> quorum =
        ShownMetrics.by(new QuorumGauges(1, log, () -> 0, counts.commitTimes()));
    assertTrue(quorum.get("kafka_server_raftmetrics_commit_latency_avg") > 0);
  }

  @Test
  public void aNodeLearnsWhichSettingsTheControllerHasOtherwise() {
    log.lead(1);
    Map<String, String> own = Map.of("super.users", "User:b", "a", "1", "only here", "2");
    assertEquals(
        Map.of("super.users", "User:a"),
        ask(
                Controller.SettingsCompared.class,
                replyTo -> new Controller.CompareSettings(own, replyTo))
            .different());
  }

  @Test
  public void expiredTokensAreRemovedAfterTheInterval() {
    log.lead(1);
    DelegationToken token =
        new DelegationToken("id", "User:a", "User:a", List.of(), 0, 1, 1); // since 1970
    ask(
        SecurityCommands.Altered.class,
        replyTo -> new SecurityCommands.CreateToken(token, replyTo));
    int events = 5; // the cluster's name, levels and first user, the token, and its end
    TestProbe<Integer> left = kit.createTestProbe(Integer.class);
    MetadataSubscriber.start(log, behavior -> kit.spawn(behavior))
        .subscribe(
            (old, now) -> {
              if (now.lastSequence() == events) {
                left.ref().tell(now.security().tokens().size());
              }
            });
    assertEquals(0, (int) left.receiveMessage(Duration.ofSeconds(30)));
  }

  @Test
  public void asManyAsMayWaitForAControllerAreAnsweredByIt() {
    TestProbe<Controller.ProducerIdBlock> answers =
        kit.createTestProbe(Controller.ProducerIdBlock.class);
    for (int i = 0; i < CommandQueue.MAX_WAITING; i++) {
      gateway.tell(new Controller.AllocateProducerIds(9, 9, answers.ref()));
    }
    log.lead(1);
    for (int i = 0; i < CommandQueue.MAX_WAITING; i++) {
      assertEquals(
          Errors.STALE_BROKER_EPOCH,
          answers.receiveMessage(Duration.ofSeconds(30)).outcome().toError());
    }
  }

  @Test
  public void aCommandIsOneCommit() {
    long epoch = withBroker();
    int before = log.commits().size();
    assertEquals(Errors.NONE, create("wide", 6_000, false));
    assertEquals(before + 1, log.commits().size());
    stepMs.set(SESSION.toMillis() / 4);
    awaitFence();
    List<MetadataEvent> fence = log.commits().get(before + 1);
    assertEquals(new BrokerStateChanged(1, epoch, true, false), fence.get(6_000));
    assertEquals(6_000, fence.stream().filter(PartitionChanged.class::isInstance).count());
  }

  @Test
  public void aBrokerWithMoreReplicasThanFitOneCommitDiesComesBackAndStops() {
    long epoch = withBroker();
    List<PartitionImage> wide =
        IntStream.range(0, 20_000)
            .mapToObj(
                i ->
                    new PartitionImage(
                        List.of(1, 2, 3, 4, 5, 6),
                        List.of(DIRECTORY, id(i, 2), id(i, 3), id(i, 4), id(i, 5), id(i, 6)),
                        List.of(1),
                        List.of(),
                        1,
                        0,
                        0))
            .toList();
    log.loseLeadership();
    log.lead(2);
    assertEquals(2L, (long) started.receiveMessage());
    log.append(
            2, log.image().lastSequence() + 1, List.of(new TopicCreated(new Uuid(1, 1), "t", wide)))
        .toCompletableFuture()
        .join();
    log.loseLeadership();
    log.lead(3); // recovers with the topic
    stepMs.set(SESSION.toMillis() / 4);
    awaitFence();
    assertEquals(0, led());
    stepMs.set(0);
    assertFalse(heartbeat(epoch, false).fenced());
    assertEquals(wide.size(), led());
    assertTrue(heartbeat(epoch, true).mayShutDown());
    assertEquals(0, led());
    List<List<MetadataEvent>> parts =
        log.commits().stream()
            .filter(commit -> commit.stream().anyMatch(PartitionChanged.class::isInstance))
            .toList();
    assertEquals("each change takes two commits", 6, parts.size());
    assertTrue(parts.stream().allMatch(MetadataLog::isOneCommit));
  }

  /** The broker's return was one commit, and the controller died before the next. */
  @Test
  public void aNewControllerElectsTheLeadersThatTheLastOneLeftOut() {
    withBroker();
    log.loseLeadership();
    PartitionImage waiting =
        new PartitionImage(
            List.of(1),
            List.of(DIRECTORY),
            List.of(1),
            List.of(),
            1,
            PartitionImage.NO_LEADER,
            0,
            0,
            Reassignment.NONE);
    log.lead(2);
    assertEquals(2L, (long) started.receiveMessage());
    log.append(
            2,
            log.image().lastSequence() + 1,
            List.of(new TopicCreated(new Uuid(1, 1), "t", List.of(waiting))))
        .toCompletableFuture()
        .join();
    log.loseLeadership();
    log.lead(3);
    await(now -> now.topic("t").partition(0).hasLeader());
  }

  private long led() {
    return log.image().topic("t").partitions().stream().filter(PartitionImage::hasLeader).count();
  }

  private static Uuid id(int partition, int broker) {
    return new Uuid(partition, broker);
  }

  @Test
  public void aMachineThatAnswersNothingIsNotGivenAWholeSession() {
    withBroker();
    announce(1, 10, 1);
    assertEquals(Errors.NONE, create("t", 1, false));
    nowMs.addAndGet(SESSION.toMillis() / 2);
    finding = NodeProbe.Finding.UNREACHABLE;
    awaitFence();
    assertFalse(log.image().topic("t").partition(0).hasLeader());
  }

  /** Waits for the timer that checks sessions. */
  private void awaitFence() {
    await(now -> now.brokers().get(1).fenced());
  }

  private void await(Predicate<ClusterImage> condition) {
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

  @Test
  public void askingWhetherItCouldChangesNothing() {
    withBroker();
    int before = log.commits().size();
    assertEquals(Errors.NONE, create("t", 1, true));
    assertEquals(before, log.commits().size());
    assertEquals(Errors.NONE, create("t", 1, false));
    assertEquals(Errors.TOPIC_ALREADY_EXISTS, create("t", 1, true));
  }

  @Test
  public void afterALostWriteTheNextControllerGoesOn() {
    withBroker();
    log.nextWrite(Fate.LOST);
    createAndFail("lost");
    assertEquals("the uncommitted topic does not exist", Errors.NONE, create("lost", 1, false));
  }

  @Test
  public void afterAWriteOfUnknownFateTheNextControllerKnows() {
    withBroker();
    log.nextWrite(Fate.COMMITTED_UNKNOWN);
    createAndFail("kept");
    assertEquals(Errors.TOPIC_ALREADY_EXISTS, create("kept", 1, false));
  }

  /** Returns when the write has failed and the next controller runs. */
  private void createAndFail(String topic) {
    TestProbe<Controller.TopicsCreated> asker = kit.createTestProbe(Controller.TopicsCreated.class);
    gateway.tell(
        new Controller.CreateTopics(
            List.of(new NewTopic(topic, 1, (short) 1, List.of(), Map.of())), false, asker.ref()));
    started.receiveMessage(Duration.ofSeconds(30));
    Controller.TopicsCreated refused = asker.receiveMessage(Duration.ofSeconds(30));
    assertEquals(Errors.NOT_CONTROLLER, refused.topics().get(0).outcome().toError());
  }

  @Test
  public void aDeposedControllerChangesNothing() {
    long epoch = withBroker();
    int commits = log.commits().size();
    log.loseLeadership();
    log.lead(3);
    assertEquals("the next controller has the same state", epoch, register().brokerEpoch());
    assertEquals(commits, log.commits().size());
    assertEquals(Errors.NONE, create("t", 1, false));
  }

  private Outcome announce(long uid, int port) {
    return announce(2, uid, port);
  }

  private Outcome announce(int id, long uid, int port) {
    MemberNode run = new MemberNode(id, "host", port, uid, false);
    return ask(
            Controller.NodeAnnounced.class,
            replyTo -> new Controller.AnnounceNode(run, FormatVersion.LATEST, replyTo))
        .outcome();
  }

  @Test
  public void aSecondMachineWithTheSameNodeIdIsRefusedAndTheFirstStays() {
    log.lead(1);
    assertTrue(announce(10, 1).ok());
    assertFalse(announce(11, 2).ok());
    nowMs.addAndGet(SESSION.toMillis() / 2);
    assertTrue(announce(10, 1).ok());
    assertEquals(Errors.DUPLICATE_BROKER_REGISTRATION, announce(11, 2).toError());
    assertEquals(10, log.image().membership().nodes().get(2).uid());
  }

  @Test
  public void theWarmUpEndsWithoutAWrite() {
    withBroker();
    int commits = log.commits().size();
    ActorRef<ControllerWarmUp.Step> warmUp =
        kit.spawn(ControllerWarmUp.create(CompletableFuture.completedFuture(null)));
    kit.createTestProbe().expectTerminated(warmUp, Duration.ofSeconds(30));
    assertEquals(commits, log.commits().size());
  }

  @Test
  public void aBrokerThatComesBackWithANewDiskNeedNotWaitForTheEndOfItsSession() {
    long epoch = withBroker();
    MemberNode run = new MemberNode(1, "host", 1, 10, false);
    ask(
        Controller.NodeAnnounced.class,
        replyTo -> new Controller.AnnounceNode(run, FormatVersion.LATEST, replyTo));
    heartbeat(epoch);
    Uuid newDisk = new Uuid(8, 8);
    assertEquals(
        Errors.DUPLICATE_BROKER_REGISTRATION,
        register(1, new Uuid(2, 2), newDisk).outcome().toError());
    ask(Controller.NodeEnded.class, replyTo -> new Controller.NodeEnds(1, 10, replyTo));
    MemberNode next = new MemberNode(1, "host", 2, 11, false);
    ask(
        Controller.NodeAnnounced.class,
        replyTo -> new Controller.AnnounceNode(next, FormatVersion.LATEST, replyTo));
    assertTrue(register(1, new Uuid(2, 2), newDisk).outcome().ok());
  }

  @Test
  public void topicsGrowGetSettingsAndGo() {
    long epoch = withBroker();
    create("t", 1, false);
    Uuid id = log.image().topic("t").id();
    Controller.PartitionsCreated grown =
        ask(
            Controller.PartitionsCreated.class,
            replyTo ->
                new Controller.CreatePartitions(
                    List.of(new NewPartitions("t", 3, Optional.empty())), false, replyTo));
    assertTrue(grown.outcomes().get(0).ok());
    assertEquals(3, log.image().topic(id).partitions().size());
    ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, "t");
    ConfigChange change =
        new ConfigChange(
            resource,
            false,
            List.of(new ConfigChange.Op("retention.ms", ConfigChange.Kind.SET, "5")));
    ask(
        Controller.ConfigsAltered.class,
        replyTo -> new Controller.AlterConfigs(List.of(change), false, replyTo));
    assertEquals(Map.of("retention.ms", "5"), log.image().config(resource));
    Controller.ProducerIdBlock first = allocate(epoch);
    Controller.ProducerIdBlock second = allocate(epoch);
    assertEquals(first.first() + first.count(), second.first());
    ask(
        Controller.TopicsDeleted.class,
        replyTo -> new Controller.DeleteTopics(List.of(id), replyTo));
    assertEquals(0, log.image().topics().size());
  }

  private Controller.ProducerIdBlock allocate(long epoch) {
    return ask(
        Controller.ProducerIdBlock.class,
        replyTo -> new Controller.AllocateProducerIds(1, epoch, replyTo));
  }
}
