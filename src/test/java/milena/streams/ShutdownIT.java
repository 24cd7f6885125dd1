package milena.streams;

import static milena.streams.StreamsRule.await;
import static milena.streams.StreamsRule.until;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertNotNull;
import static org.junit.Assert.assertTrue;

import akka.Done;
import akka.actor.ActorSystem;
import akka.actor.CoordinatedShutdown;
import akka.actor.CoordinatedShutdown$;
import akka.japi.Pair;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import milena.node.MilenaNode;
import milena.streams.javadsl.Committer;
import milena.streams.javadsl.Consumer;
import milena.streams.javadsl.Consumer.Control;
import milena.streams.javadsl.Consumer.DrainingControl;
import milena.streams.javadsl.Producer;
import milena.streams.javadsl.ShareConsumer;
import milena.streams.javadsl.Transactional;
import milena.streams.source.MembershipLog;
import milena.testing.LogLines;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RemoveMembersFromConsumerGroupOptions;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.After;
import org.junit.ClassRule;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** An application shuts down without draining its sources. */
public class ShutdownIT extends JUnitSuite {
  private static final String UNCOORDINATED =
      "akka.coordinated-shutdown.run-by-actor-system-terminate = off";
  private static final Duration NEVER = Duration.ofHours(1);
  private static final CommitterSettings RARELY = CommitterSettings.create().withMaxInterval(NEVER);

  @ClassRule public static final StreamsRule STREAMS = new StreamsRule();
  @Rule public final TemporaryFolder directories = new TemporaryFolder();

  private final List<String> seen = new CopyOnWriteArrayList<>();
  private ActorSystem system;
  private String topic;
  private String group;

  private void start(String config) throws Exception {
    system =
        ActorSystem.create(
            "service",
            ConfigFactory.parseString(config).withFallback(STREAMS.system().settings().config()));
    topic = STREAMS.topic(1);
    group = topic + "-group";
    await(STREAMS.write(topic, List.of("a", "b", "c")));
  }

  @After
  public void terminate() throws Exception {
    system.terminate();
    await(system.getWhenTerminated());
  }

  private ConsumerSettings<String, String> consuming() {
    return STREAMS.consuming().withGroupId(group);
  }

  /** Returns when the committer has the offsets of "a" and "b", and the step holds "c". */
  private DrainingControl<Done> process(
      ConsumerSettings<String, String> settings, CompletionStage<?> last) throws Exception {
    DrainingControl<Done> running =
        Consumer.committableSource(settings, Subscriptions.topics(topic))
            .mapAsync(
                1,
                message -> {
                  seen.add(message.record().value());
                  CompletionStage<?> step =
                      seen.size() < 3 ? CompletableFuture.completedFuture(null) : last;
                  return step.thenApply(done -> message.committableOffset());
                })
            .toMat(Committer.sink(RARELY), Consumer::createDrainingControl)
            .run(system);
    until("all are read", () -> seen.size() == 3);
    return running;
  }

  private void assertCommittedAndMembers(long offset, int members) throws Exception {
    assertEquals(Map.of(new TopicPartition(topic, 0), offset), STREAMS.committed(topic));
    try (Admin admin = STREAMS.admin()) {
      assertEquals(members, members(admin));
    }
  }

  private int members(Admin admin) throws Exception {
    return admin.describeConsumerGroups(List.of(group)).all().get().get(group).members().size();
  }

  @Test
  public void terminationCommitsWhatIsFinishedAndLeavesBeforeItEnds() throws Exception {
    start(UNCOORDINATED);
    try (Brokers brokers = Brokers.connect(STREAMS.node().bootstrapServers())) {
      process(
          consuming().withBrokers(brokers).withProperty("group.protocol", "consumer"),
          new CompletableFuture<>());
      assertFalse("No JVM hook", system.hasExtension(CoordinatedShutdown$.MODULE$));
      terminate();
      assertCommittedAndMembers(2, 0);
    }
  }

  @Test
  public void coordinatedShutdownLeavesBeforeTheClusterPhasesAndNeverCompletesTheStream()
      throws Exception {
    start("");
    CompletableFuture<Done> reached = new CompletableFuture<>();
    CompletableFuture<Done> proceed = new CompletableFuture<>();
    CoordinatedShutdown.get(system)
        .addTask(
            CoordinatedShutdown.PhaseClusterExiting(),
            "hold",
            () -> {
              reached.complete(Done.done());
              return proceed;
            });
    var running = process(consuming(), CompletableFuture.completedFuture(null));
    system.terminate();
    await(reached);
    await(running.isShutdown());
    assertCommittedAndMembers(3, 0);
    assertFalse(proceed.isDone());
    proceed.complete(Done.done());
    assertNotNull(await(running.streamCompletion().handle((done, failure) -> failure)));
  }

  /** Returns when the partition's stream has all records; the result completes with that stream. */
  private Pair<Control, CompletionStage<Done>> readPartition() throws Exception {
    CompletableFuture<CompletionStage<Done>> partition = new CompletableFuture<>();
    Control control =
        Consumer.plainPartitionedSource(consuming(), Subscriptions.topics(topic))
            .to(
                Sink.foreach(
                    pair ->
                        partition.complete(
                            pair.second()
                                .runForeach(record -> seen.add(record.value()), STREAMS.system()))))
            .run(system);
    until("all are read", () -> seen.size() == 3);
    return Pair.create(control, await(partition));
  }

  @Test
  public void aShutdownNeverCompletesThePartitionsStream() throws Exception {
    for (String config : List.of("", UNCOORDINATED)) {
      seen.clear();
      start(config);
      CoordinatedShutdown.get(system);
      CompletionStage<Done> partition = readPartition().second();
      terminate();
      assertNotNull(config, await(partition.handle((done, failure) -> failure)));
    }
  }

  @Test
  public void aShutdownNeverCompletesAJobsPartitionThatIsOnlyFetched() throws Exception {
    start("");
    CoordinatedShutdown.get(system);
    CompletableFuture<Done> gate = new CompletableFuture<>();
    CompletableFuture<CompletionStage<Done>> partition = new CompletableFuture<>();
    Consumer.plainPartitionedSource(
            consuming().withCompleteAtEndOffsets(true), Subscriptions.topics(topic))
        .runForeach(
            pair ->
                partition.complete(
                    pair.second()
                        .map(record -> seen.add(record.value()))
                        .mapAsync(1, added -> gate)
                        .runWith(Sink.ignore(), STREAMS.system())),
            system);
    until("one is read", () -> seen.size() == 1);
    terminate();
    gate.complete(Done.done());
    assertNotNull(await(await(partition).handle((done, failure) -> failure)));
  }

  @Test
  public void aTaskOfTheLastPhaseCanStillCompleteThePartitionsStream() throws Exception {
    start("");
    CoordinatedShutdown shutdown = CoordinatedShutdown.get(system);
    var running = readPartition();
    shutdown.addTask(
        CoordinatedShutdown.PhaseBeforeActorSystemTerminate(), "stop", running.first()::shutdown);
    terminate();
    await(running.second());
  }

  /** Otherwise the next phase could terminate the stream first, which fails its partitions. */
  @Test
  public void aShutdownInTheLastPhaseWaitsForABusyStream() throws Exception {
    start("");
    CoordinatedShutdown shutdown = CoordinatedShutdown.get(system);
    CompletableFuture<Done> busy = new CompletableFuture<>();
    CompletableFuture<Boolean> wasDone = new CompletableFuture<>();
    Control control =
        Consumer.plainPartitionedSource(consuming(), Subscriptions.topics(topic))
            .to(
                Sink.foreach(
                    pair -> {
                      busy.complete(Done.done());
                      await(wasDone);
                    }))
            .run(system);
    await(busy);
    shutdown.addTask(
        CoordinatedShutdown.PhaseBeforeActorSystemTerminate(),
        "stop",
        () -> {
          CompletionStage<Done> result = control.shutdown();
          wasDone.complete(result.toCompletableFuture().isDone());
          return result;
        });
    terminate();
    assertFalse(await(wasDone));
  }

  @Test
  public void aTaskOfTheLastPhaseCanStillDrain() throws Exception {
    start("");
    CoordinatedShutdown shutdown = CoordinatedShutdown.get(system);
    CompletableFuture<Done> last = new CompletableFuture<>();
    var running = process(consuming(), last);
    shutdown.addTask(
        CoordinatedShutdown.PhaseBeforeActorSystemTerminate(),
        "drain",
        () -> {
          last.complete(Done.done());
          return running.drainAndShutdown(system.dispatcher());
        });
    terminate();
    await(running.streamCompletion());
    assertCommittedAndMembers(3, 0);
  }

  @Test
  public void aStaticMemberCommitsAndStays() throws Exception {
    start("");
    process(consuming().withGroupInstanceId("one"), new CompletableFuture<>());
    terminate();
    assertCommittedAndMembers(2, 1);
  }

  @Test
  public void anOpenTransactionIsAborted() throws Exception {
    start(UNCOORDINATED);
    String output = STREAMS.topic(1);
    try (Brokers brokers = Brokers.connect(STREAMS.node().bootstrapServers());
        Admin admin = STREAMS.admin()) {
      Transactional.source(consuming().withBrokers(brokers), Subscriptions.topics(topic))
          .map(
              message ->
                  ProducerMessage.single(
                      new ProducerRecord<String, String>(output, "x"), message.partitionOffset()))
          .runWith(
              Transactional.sink(STREAMS.producing(brokers).withEosCommitInterval(NEVER), group),
              system);
      until("it is open", () -> isOngoing(admin));
      terminate();
      assertFalse(isOngoing(admin));
      assertEquals(0, members(admin));
    }
  }

  private boolean isOngoing(Admin admin) {
    return admin
        .describeTransactions(List.of(group))
        .description(group)
        .toCompletionStage()
        .handle((found, failure) -> failure == null && found.state() == TransactionState.ONGOING)
        .toCompletableFuture()
        .join();
  }

  @Test
  public void aShareSourceLeaves() throws Exception {
    start(UNCOORDINATED);
    try (LogLines log = new LogLines(MembershipLog.class);
        Admin admin = STREAMS.admin()) {
      ShareConsumer.source(
              ConsumerSettings.create(
                      STREAMS.node().brokers(), new StringDeserializer(), new StringDeserializer())
                  .withGroupId(group),
              topic)
          .runWith(Sink.ignore(), system);
      until(
          "it has a partition", () -> !log.containing(group + " was assigned [" + topic).isEmpty());
      terminate();
      assertTrue(
          admin.describeShareGroups(List.of(group)).all().get().get(group).members().isEmpty());
    }
  }

  @Test
  public void aStoppingNodeLetsItsSourcesLeave() throws Exception {
    start("");
    Path directory = directories.newFolder().toPath();
    MilenaNode.Builder builder =
        MilenaNode.builder().dataDir(directory).config("offsets.topic.num.partitions", "1");
    try (MilenaNode node = builder.start()) {
      processOn(node, node.brokers());
    }
    try (MilenaNode node = builder.start();
        Admin admin = Admin.create(node.clientProperties())) {
      assertEquals(0, members(admin));
      var offsets = admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata().get();
      assertEquals(2, offsets.get(new TopicPartition(topic, 0)).offset());
    }
  }

  @Test
  public void terminationEndsAlthoughTheBrokersAreDown() throws Exception {
    start("");
    CoordinatedShutdown.get(system);
    try (MilenaNode node =
        MilenaNode.builder()
            .dataDir(directories.newFolder().toPath())
            .config("offsets.topic.num.partitions", "1")
            .start()) {
      processOn(node, Brokers.connect(node.bootstrapServers()));
      node.kill();
      terminate();
    }
  }

  private void processOn(MilenaNode node, Brokers brokers) throws Exception {
    await(
        Source.from(List.of("a", "b", "c"))
            .map(value -> new ProducerRecord<String, String>(topic, value))
            .runWith(Producer.plainSink(STREAMS.producing(node.brokers())), system));
    process(
        consuming().withBrokers(brokers).withCommitTimeout(NEVER).withCloseTimeout(NEVER),
        new CompletableFuture<>());
  }

  @Test
  public void theLogHasEachChangeOfTheMembership() throws Exception {
    start("");
    try (LogLines log = new LogLines(MembershipLog.class);
        Admin admin = STREAMS.admin()) {
      process(consuming().withProperty("heartbeat.interval.ms", "100"), new CompletableFuture<>());
      admin
          .removeMembersFromConsumerGroup(group, new RemoveMembersFromConsumerGroupOptions())
          .all()
          .get();
      until("it is back", () -> log.containing(group + " was assigned").size() == 2);
      terminate();
      for (String line :
          List.of(
              "is joining: the source has started",
              "has joined as",
              "was removed from the group (UNKNOWN_MEMBER_ID)",
              "has revoked [" + topic + "-0]",
              "is leaving: the ")) {
        assertFalse(line + " in " + log.all(), log.containing(group + " " + line).isEmpty());
      }
    }
  }
}
