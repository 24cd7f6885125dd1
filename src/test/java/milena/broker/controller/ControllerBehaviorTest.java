package milena.broker.controller;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import akka.actor.testkit.typed.javadsl.TestProbe;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import milena.broker.raft.InMemoryMetadataLog.Fate;
import milena.broker.raft.QuorumGauges;
import milena.metadata.BrokerEvent.BrokerStateChanged;
import milena.metadata.ClusterEvent.ClusterNamed;
import milena.metadata.ConfigChange;
import milena.metadata.DelegationToken;
import milena.metadata.MetadataEvent;
import milena.metadata.NewPartitions;
import milena.metadata.NewTopic;
import milena.metadata.TopicEvent.PartitionChanged;
import milena.metadata.decision.FeatureLevels;
import milena.testing.ShownMetrics;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.junit.Test;

/** The controller commits, replies, fails and restarts behind its gateway. */
public class ControllerBehaviorTest extends ControllerFixture {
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
    int events = 6; // the cluster's name, levels and first user, the token, the term, the expiry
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
  public void allCommandsThatMayWaitForAControllerGetItsResponse() {
    TestProbe<Controller.ProducerIdBlock> responses =
        kit.createTestProbe(Controller.ProducerIdBlock.class);
    for (int i = 0; i < CommandQueue.MAX_WAITING; i++) {
      gateway.tell(new Controller.AllocateProducerIds(9, 9, responses.ref(), null));
    }
    log.lead(1);
    for (int i = 0; i < CommandQueue.MAX_WAITING; i++) {
      assertEquals(
          Errors.STALE_BROKER_EPOCH,
          responses.receiveMessage(Duration.ofSeconds(30)).outcome().toError());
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
    Controller.TopicsCreated rejected = asker.receiveMessage(Duration.ofSeconds(30));
    assertEquals(Errors.NOT_CONTROLLER, rejected.topics().get(0).outcome().toError());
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
        replyTo -> new Controller.AllocateProducerIds(1, epoch, replyTo, null));
  }
}
