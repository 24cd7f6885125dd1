package milena.it.group;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assume.assumeFalse;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import milena.it.fixture.Await;
import milena.it.fixture.BrokerRule;
import milena.it.fixture.TestBroker;
import milena.metadata.DeletedTopic;
import milena.testing.Slow;
import milena.testing.WireClient;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.StreamsGroupDescription;
import org.apache.kafka.clients.admin.StreamsGroupMemberDescription;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Endpoint;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.KeyValue;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Subtopology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TaskIds;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TaskOffset;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TopicInfo;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Topology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatResponse.Status;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.processor.StateRestoreListener;
import org.junit.After;
import org.junit.Before;
import org.junit.ClassRule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/** Heartbeats of streams groups on the wire, and instances of Kafka Streams that start again. */
@Category(Slow.class)
public class StreamsGroupIT extends JUnitSuite {
  @ClassRule public static final BrokerRule kafka = BrokerRule.shared();

  private static final int PARTITIONS = 4;
  private static final int THREADS = 2;

  private final String group = BrokerRule.fresh("application");
  private final AtomicLong counted = new AtomicLong();
  private final AtomicLong restored = new AtomicLong();
  private String topic;
  private WireClient client;

  @Before
  public void connect() throws Exception {
    topic = kafka.topic("clicks", PARTITIONS);
    configure("streams.assignment.interval.ms", "0");
    client = new WireClient(kafka.broker().address());
    Await.until(
        "the coordinator serves",
        () -> {
          var find = new FindCoordinatorRequestData().setKey(group);
          client.call(FindCoordinatorResponseData.class, find, 3);
          return error(beat("nobody", -1)) == Errors.GROUP_ID_NOT_FOUND;
        });
  }

  @After
  public void disconnect() throws IOException {
    client.close();
  }

  private void configure(String name, String value) throws Exception {
    var resource = new ConfigResource(ConfigResource.Type.GROUP, group);
    var change = new AlterConfigOp(new ConfigEntry(name, value), OpType.SET);
    kafka.admin().incrementalAlterConfigs(Map.of(resource, List.of(change))).all().get();
    Await.until(
        "the broker knows " + name,
        () -> {
          var known = kafka.admin().describeConfigs(List.of(resource)).all().get();
          return value.equals(known.get(resource).get(name).value());
        });
  }

  private StreamsGroupDescription describe() throws Exception {
    return kafka.admin().describeStreamsGroups(List.of(group)).all().get().get(group);
  }

  // On the wire -----------------------------------------------------------------------------

  private StreamsGroupHeartbeatRequestData beat(String memberId, int epoch) {
    return new StreamsGroupHeartbeatRequestData()
        .setGroupId(group)
        .setMemberId(memberId)
        .setMemberEpoch(epoch);
  }

  private StreamsGroupHeartbeatRequestData join(String memberId) {
    var subtopology = new Subtopology().setSubtopologyId("0").setSourceTopics(List.of(topic));
    return beat(memberId, 0)
        .setRebalanceTimeoutMs(60_000)
        .setProcessId("process")
        .setTopology(new Topology().setSubtopologies(List.of(subtopology)))
        .setActiveTasks(List.of())
        .setStandbyTasks(List.of())
        .setWarmupTasks(List.of());
  }

  private StreamsGroupHeartbeatResponseData send(
      StreamsGroupHeartbeatRequestData request, int version) throws IOException {
    return client.call(StreamsGroupHeartbeatResponseData.class, request, version);
  }

  /** A topology needs only the permission to create its topics. */
  @Test
  public void aTopologyUndeletesNoTopic() throws Exception {
    assumeFalse(TestBroker.isApacheKafka());
    String deleted = kafka.topic("changelog", PARTITIONS);
    kafka.admin().deleteTopics(List.of(deleted)).all().get();
    var undelete = new KeyValue().setKey(DeletedTopic.UNDELETE).setValue("");
    var changelog = new TopicInfo().setName(deleted).setTopicConfigs(List.of(undelete));
    StreamsGroupHeartbeatRequestData join = join("one");
    join.topology().subtopologies().get(0).setStateChangelogTopics(List.of(changelog));
    Await.until(
        "the creation has failed",
        () -> String.valueOf(send(join, 1).status()).contains("Unknown topic config name"));
    assertFalse(kafka.admin().listTopics().names().get().contains(deleted));
  }

  private Errors error(StreamsGroupHeartbeatRequestData request) throws IOException {
    return Errors.forCode(send(request, 1).errorCode());
  }

  private static TaskOffset offset(int partition, long offset) {
    return new TaskOffset().setSubtopologyId("0").setPartition(partition).setOffset(offset);
  }

  private static List<TaskIds> firstTask() {
    return List.of(new TaskIds().setSubtopologyId("0").setPartitions(List.of(0)));
  }

  @Test
  public void whatAMemberReportsIsDescribed() throws Exception {
    var joined = send(join("one").setInstanceId("first"), 1);
    assertEquals(60_000, joined.taskOffsetIntervalMs());
    assertEquals(10_000, joined.acceptableRecoveryLag());
    send(beat("one", joined.memberEpoch()).setTaskOffsets(List.of(offset(1, 5))), 1);
    assertEquals(
        Errors.NONE,
        error(
            beat("one", joined.memberEpoch())
                .setTaskEndOffsets(List.of(offset(1, 9)))
                .setActiveTasks(List.of())
                .setStandbyTasks(List.of())
                .setWarmupTasks(firstTask())));
    StreamsGroupMemberDescription member = describe().members().iterator().next();
    assertEquals("first", member.instanceId().orElseThrow());
    assertEquals(
        List.of(new StreamsGroupMemberDescription.TaskOffset("0", 1, 5)), member.taskOffsets());
    assertEquals(
        List.of(new StreamsGroupMemberDescription.TaskOffset("0", 1, 9)), member.taskEndOffsets());
  }

  @Test
  public void heartbeatsOfAWrongFormAreRejected() throws Exception {
    List<TaskOffset> twice = List.of(offset(1, 5), offset(1, 6));
    for (StreamsGroupHeartbeatRequestData wrong :
        List.of(
            join(""),
            join("one").setGroupId(""),
            join("one").setInstanceId(""),
            join("one").setRackId(""),
            join("one").setRebalanceTimeoutMs(-1),
            join("one").setTopology(null),
            join("one").setStandbyTasks(null),
            join("one").setWarmupTasks(firstTask()),
            join("one").setTaskOffsets(twice),
            join("one").setTaskEndOffsets(twice),
            beat("one", -2),
            beat("one", -3).setInstanceId("first"))) {
      assertEquals(wrong.toString(), Errors.INVALID_REQUEST, error(wrong));
    }
  }

  @Test
  public void onlyVersion1HearsOfMissingTags() throws Exception {
    configure("streams.rack.aware.assignment.tags", "zone");
    assertEquals(List.of(), send(join("one"), 0).status());
    assertEquals(
        List.of(Status.MISSING_CLIENT_TAGS.code()),
        send(join("one"), 1).status().stream().map(each -> each.statusCode()).toList());
  }

  @Test
  public void version1HasAnEntryForEachMemberOfAnEndpoint() throws Exception {
    Endpoint endpoint = new Endpoint().setHost("localhost").setPort(80);
    send(join("one").setUserEndpoint(endpoint), 1);
    assertEquals(
        2, send(join("two").setUserEndpoint(endpoint), 1).partitionsByUserEndpoint().size());
  }

  // Kafka Streams ---------------------------------------------------------------------------

  /** An instance that counts keys in a store on the disk of this name. */
  private KafkaStreams instance(String disk, Object... settings) {
    StreamsBuilder builder = new StreamsBuilder();
    builder.stream(topic, Consumed.with(Serdes.String(), Serdes.String()))
        .groupByKey()
        .count()
        .toStream()
        .foreach((key, count) -> counted.addAndGet(count));
    Properties config = kafka.clientConfig(settings);
    config.put("application.id", group);
    config.put("group.protocol", "streams");
    config.put("state.dir", kafka.broker().scratchDir().resolve(disk).toString());
    config.put("num.stream.threads", THREADS);
    config.put("statestore.cache.max.bytes", 0);
    KafkaStreams streams = new KafkaStreams(builder.build(), config);
    streams.setGlobalStateRestoreListener(
        new StateRestoreListener() {
          @Override
          public void onRestoreStart(TopicPartition changelog, String store, long from, long to) {}

          @Override
          public void onBatchRestored(TopicPartition changelog, String store, long to, long count) {
            restored.addAndGet(count);
          }

          @Override
          public void onRestoreEnd(TopicPartition changelog, String store, long count) {}
        });
    return streams;
  }

  /** Waits until the instances have equally many tasks. Returns their partitions. */
  private List<Set<Integer>> awaitTasks(KafkaStreams... all) {
    Await.until(
        "the tasks are divided",
        () ->
            Stream.of(all).allMatch(each -> tasks(each).size() == PARTITIONS / all.length)
                && describe().groupState() == GroupState.STABLE);
    return Stream.of(all).map(StreamsGroupIT::tasks).toList();
  }

  private static Set<Integer> tasks(KafkaStreams streams) {
    return streams.metadataForLocalThreads().stream()
        .flatMap(thread -> thread.activeTasks().stream())
        .map(task -> task.taskId().partition())
        .collect(Collectors.toSet());
  }

  /** Sends a record to each partition, and waits until each store has counted so far. */
  private void countTo(int count) {
    counted.set(0);
    try (var producer = kafka.producer()) {
      for (int partition = 0; partition < PARTITIONS; partition++) {
        producer.send(new ProducerRecord<>(topic, partition, "key", "click"));
      }
    }
    Await.until("the counts are " + count, () -> counted.get() == (long) count * PARTITIONS);
  }

  @Test
  public void afterAllWereDownInstancesFindTheirStateAgain() throws Exception {
    assumeFalse("Kafka refuses the member that waits", TestBroker.isApacheKafka());
    List<Set<Integer>> before;
    int waitingEpoch;
    try (KafkaStreams one = instance("one");
        KafkaStreams two = instance("two")) {
      one.start(); // one after the other, which divides tasks otherwise than a common start
      awaitTasks(one);
      two.start();
      before = awaitTasks(one, two);
      countTo(1);
      // With an old topology, this member gets in. It keeps the group from becoming empty.
      StreamsGroupHeartbeatRequestData stale = join("waiting");
      stale.topology().setEpoch(-1);
      waitingEpoch = send(stale, 1).memberEpoch();
    }
    restored.set(0); // the last to stop may have taken over
    try (KafkaStreams one = instance("one");
        KafkaStreams two = instance("two")) {
      // The next target must wait for both: this heartbeat begins the longest interval there is.
      assertEquals(Errors.NONE, error(beat("waiting", waitingEpoch)));
      configure("streams.assignment.interval.ms", "15000");
      one.start();
      two.start();
      Await.until("all have joined", () -> describe().members().size() == 2 * THREADS + 1);
      assertEquals(Errors.NONE, error(beat("waiting", -1)));
      configure("streams.assignment.interval.ms", "0");
      assertEquals(before, awaitTasks(one, two));
      countTo(2);
      assertEquals(0, restored.get());
    }
  }

  @Test
  public void aStaticInstanceStartsAgainWithoutARebalance() throws Exception {
    int epoch;
    try (KafkaStreams first = instance("one", "group.instance.id", "one")) {
      first.start();
      awaitTasks(first);
      countTo(1);
      epoch = describe().groupEpoch();
    }
    try (KafkaStreams next = instance("one", "group.instance.id", "one")) {
      next.start();
      countTo(2);
      assertEquals(epoch, describe().groupEpoch());
    }
  }
}
