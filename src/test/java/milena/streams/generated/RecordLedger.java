package milena.streams.generated;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import milena.it.fixture.Await;
import milena.streams.generated.StreamPlan.Commits;
import milena.streams.parity.TestClients;
import milena.testkit.MilenaCluster;
import milena.testkit.TopicRecord;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopic;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.protocol.Errors;

/** Knows each record of a case's input topic, and checks offsets and output against them. */
final class RecordLedger {
  private final StreamPlan plan;
  private final TestClients clients;
  private final MilenaCluster cluster;
  private final Set<String> processed;

  /** By partition and offset. A value is "partition:offset/version of the log". */
  private final List<List<String>> logs = new ArrayList<>();

  private int version;

  /** A committed offset up to this one may still refer to records that were removed. */
  private int staleOffsetMax;

  RecordLedger(StreamPlan plan, TestClients clients, MilenaCluster cluster, Set<String> processed) {
    this.plan = plan;
    this.clients = clients;
    this.cluster = cluster;
    this.processed = processed;
    IntStream.range(0, plan.partitions()).forEach(partition -> logs.add(new ArrayList<>()));
  }

  /** Returns the next records of each partition, which the caller writes. */
  List<ProducerRecord<String, String>> append(int count) {
    List<ProducerRecord<String, String>> records = new ArrayList<>();
    for (int partition = 0; partition < logs.size(); partition++) {
      List<String> log = logs.get(partition);
      for (int i = 0; i < count; i++) {
        String value = partition + ":" + log.size() + "/" + version;
        log.add(value);
        records.add(new ProducerRecord<>(plan.inputTopic(), partition, "key" + i % 5, value));
      }
    }
    return records;
  }

  /** The same for all partitions. */
  int endOffset() {
    return logs.get(0).size();
  }

  void truncate(int endOffset, boolean keepsCommits) {
    staleOffsetMax = keepsCommits ? Math.max(staleOffsetMax, endOffset()) : 0;
    logs.forEach(log -> log.subList(endOffset, log.size()).clear());
    version++;
  }

  List<String> unprocessed() {
    return logs.stream().flatMap(List::stream).filter(value -> !processed.contains(value)).toList();
  }

  /** The values that the commit style should have committed, once they are delivered. */
  List<String> uncommitted(Predicate<String> isDelivered) throws Exception {
    List<Integer> offsets = committed();
    int heldBack = plan.commits() == Commits.NEXT_OBSERVED ? 1 : 0;
    return IntStream.range(0, logs.size())
        .boxed()
        .flatMap(each -> logs.get(each).stream().skip(offsets.get(each) + heldBack))
        .filter(isDelivered)
        .toList();
  }

  /** By partition, and 0 for none. An admin client would make all cases wait for one connection. */
  List<Integer> committed() throws Exception {
    var topic =
        new OffsetFetchRequestTopic()
            .setName(plan.inputTopic())
            .setPartitionIndexes(IntStream.range(0, logs.size()).boxed().toList());
    var request = new OffsetFetchRequestData().setGroupId(plan.group()).setTopics(List.of(topic));
    var response =
        (OffsetFetchResponseData)
            cluster
                .node(1)
                .brokers()
                .link()
                .call(1, request, (short) 7, Await.LIMIT)
                .toCompletableFuture()
                .get();
    Errors.forCode(response.errorCode()).maybeThrow();
    return response.topics().get(0).partitions().stream()
        .map(each -> (int) Math.max(0, each.committedOffset()))
        .toList();
  }

  /** Every record is processed or still uncommitted. */
  void checkCommits() throws Exception {
    checkCommits(committed(), processed, "processed");
  }

  /** The result of every committed record is written, though its transaction may not be visible. */
  void checkWrites() throws Exception {
    checkCommits(committed(), new HashSet<>(output("read_uncommitted")), "written");
  }

  private void checkCommits(List<Integer> offsets, Set<String> finished, String what) {
    for (int partition = 0; partition < logs.size(); partition++) {
      int offset = offsets.get(partition);
      if (offset > staleOffsetMax) {
        assertTrue(
            "Committed " + offsets + " beyond the end " + endOffset(), offset <= endOffset());
        assertEquals(
            "Committed " + offsets + ", but not " + what,
            List.of(),
            logs.get(partition).stream()
                .limit(offset)
                .filter(value -> !finished.contains(value))
                .toList());
      }
    }
  }

  /** Checks that transactions have written no value twice, and returns the missing values. */
  List<String> unwritten() {
    Set<String> written = new HashSet<>();
    List<String> repeated =
        output("read_committed").stream().filter(value -> !written.add(value)).toList();
    if (plan.output().isTransactional()) {
      assertEquals("Written twice", List.of(), repeated);
    }
    return logs.stream().flatMap(List::stream).filter(value -> !written.contains(value)).toList();
  }

  List<String> output(String isolationLevel) {
    if (!plan.output().isTransactional()) {
      return cluster.contents().records(plan.outputTopic()).stream()
          .map(TopicRecord::value)
          .toList();
    }
    return clients.read(plan.outputTopic(), isolationLevel).stream()
        .map(ConsumerRecord::value)
        .toList();
  }
}
