package milena.streams;

import static milena.streams.StreamsRule.await;
import static org.junit.Assert.assertEquals;

import akka.Done;
import akka.actor.ActorSystem;
import akka.stream.javadsl.Keep;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import akka.testkit.javadsl.TestKit;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import milena.it.fixture.Await;
import milena.it.fixture.TestBroker;
import milena.streams.javadsl.Committer;
import milena.streams.javadsl.Consumer;
import milena.streams.javadsl.Consumer.DrainingControl;
import milena.streams.javadsl.Producer;
import milena.streams.javadsl.Transactional;
import milena.testing.Slow;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.MemberToRemove;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RemoveMembersFromConsumerGroupOptions;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.errors.UnsupportedAssignorException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.After;
import org.junit.Assert;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/** Sources with {@code group.protocol=consumer}, on Milena and on Apache Kafka. */
@Category(Slow.class)
public class ConsumerProtocolIT extends JUnitSuite {
  private static final Map<String, String> BROKER =
      Map.of(
          "group.consumer.min.heartbeat.interval.ms",
          "100",
          "group.consumer.heartbeat.interval.ms",
          "100",
          "offsets.topic.num.partitions",
          "1",
          "transaction.state.log.num.partitions",
          "1",
          "num.partitions",
          "4");

  private final ActorSystem system =
      ActorSystem.create(
          "application",
          ConfigFactory.parseString("akka.actor.provider = local")
              .withFallback(ConfigFactory.load()));
  private ConsumerSettings<String, String> consuming;
  private ProducerSettings<String, String> producing;
  private int written;

  @After
  public void stop() {
    TestKit.shutdownActorSystem(system);
  }

  @Test
  public void onMilena() throws Exception {
    run(TestBroker.Kind.MILENA);
  }

  @Test
  public void onApacheKafka() throws Exception {
    run(TestBroker.Kind.APACHE_KAFKA);
  }

  private void run(TestBroker.Kind kind) throws Exception {
    try (TestBroker broker = TestBroker.start(kind, BROKER);
        Admin admin = Admin.create(Map.of("bootstrap.servers", broker.bootstrapServers()));
        Brokers brokers = Brokers.connect(broker.bootstrapServers())) {
      producing = ProducerSettings.create(brokers, new StringSerializer(), new StringSerializer());
      consuming =
          ConsumerSettings.create(brokers, new StringDeserializer(), new StringDeserializer())
              .withProperties(
                  Map.of(
                      "group.id",
                      "copy",
                      "group.protocol",
                      "consumer",
                      "auto.offset.reset",
                      "earliest",
                      "isolation.level",
                      "read_committed"));
      write();
      DrainingControl<Done> first =
          copy("first", consuming.withGroupInstanceId("static"), Subscriptions.topics("in"));
      awaitCopied(admin, List.of(4));
      write();
      DrainingControl<Done> second = copy("second", consuming, Subscriptions.topicPattern("i."));
      write();
      awaitCopied(admin, List.of(2, 2));
      await(second.drainAndShutdown(system.dispatcher()));
      write();
      awaitCopied(admin, List.of(4));
      admin
          .removeMembersFromConsumerGroup(
              "copy",
              new RemoveMembersFromConsumerGroupOptions(List.of(new MemberToRemove("static"))))
          .all()
          .get();
      awaitCopied(admin, List.of(4));
      write();
      awaitCopied(admin, List.of(4));
      await(first.drainAndShutdown(system.dispatcher()));
      Await.until(
          "the last transaction has ended",
          () ->
              admin.describeTransactions(List.of("first")).all().get().get("first").state()
                  == TransactionState.COMPLETE_COMMIT);

      ConsumerSettings<String, String> job =
          consuming.withGroupId("job").withCompleteAtEndOffsets(true);
      assertEquals(IntStream.range(0, written).boxed().toList(), read(job));
      assertEquals("all was committed", List.of(), read(job));
      assertJobWaitsForItsPredecessor(admin, job.withGroupId("restarted"));
      assertFails(
          UnsupportedAssignorException.class, job.withProperty("group.remote.assignor", "missing"));
      assertFails(ConfigException.class, job.withProperty("session.timeout.ms", "9000"));
    }
  }

  private void write() throws Exception {
    await(
        Source.range(written, written + 199)
            .map(i -> new ProducerRecord<>("in", i % 4, "key", i.toString()))
            .runWith(Producer.plainSink(producing), system));
    written += 200;
  }

  private DrainingControl<Done> copy(
      String id, ConsumerSettings<String, String> settings, Subscription from) {
    return Transactional.source(settings, from)
        .throttle(200, Duration.ofSeconds(1))
        .map(
            message ->
                ProducerMessage.single(
                    new ProducerRecord<String, String>("out", message.record().value()),
                    message.partitionOffset()))
        .toMat(Transactional.sink(producing, id), Consumer::createDrainingControl)
        .run(system);
  }

  private void awaitCopied(Admin admin, List<Integer> partitionsOfMembers) throws Exception {
    Await.until(
        written + " records are copied",
        () ->
            admin
                    .listConsumerGroupOffsets("copy")
                    .partitionsToOffsetAndMetadata()
                    .get()
                    .values()
                    .stream()
                    .mapToLong(OffsetAndMetadata::offset)
                    .sum()
                == written);
    Await.until(
        "the members own " + partitionsOfMembers,
        () -> {
          ConsumerGroupDescription group =
              admin.describeConsumerGroups(List.of("copy")).all().get().get("copy");
          return group.type() == GroupType.CONSUMER
              && group.members().stream()
                  .map(each -> each.assignment().topicPartitions().size())
                  .toList()
                  .equals(partitionsOfMembers);
        });
  }

  private List<Integer> read(ConsumerSettings<String, String> settings) throws Exception {
    List<Integer> values = new CopyOnWriteArrayList<>();
    await(
        Consumer.committableSource(settings, Subscriptions.topics("out"))
            .map(
                message -> {
                  values.add(Integer.valueOf(message.record().value()));
                  return message.committableOffset();
                })
            .runWith(Committer.sink(CommitterSettings.create()), system));
    return values.stream().sorted().toList();
  }

  private void assertFails(Class<?> expected, ConsumerSettings<String, String> settings) {
    assertEquals(
        expected,
        Assert.assertThrows(ExecutionException.class, () -> read(settings)).getCause().getClass());
  }

  /** The predecessor has committed nothing, and still owns the only partition. */
  private void assertJobWaitsForItsPredecessor(Admin admin, ConsumerSettings<String, String> job)
      throws Exception {
    admin.createTopics(List.of(new NewTopic("single", 1, (short) 1))).all().get();
    await(
        Source.single(new ProducerRecord<>("single", "key", "value"))
            .runWith(Producer.plainSink(producing), system));
    var source = Consumer.committableSource(job, Subscriptions.topics("single"));
    var predecessor = source.toMat(Sink.seq(), Keep.both()).run(system);
    assertEquals(1, await(predecessor.second()).size());
    var successor = source.runWith(Sink.seq(), system).toCompletableFuture();
    Await.until(
        "it has joined",
        () ->
            successor.isDone()
                || admin
                        .describeConsumerGroups(List.of("restarted"))
                        .all()
                        .get()
                        .get("restarted")
                        .members()
                        .size()
                    == 2);
    await(predecessor.first().shutdown());
    assertEquals(1, await(successor).size());
  }
}
