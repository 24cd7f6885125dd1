package milena.streams.parity.alpakka;

import akka.Done;
import akka.NotUsed;
import akka.japi.Pair;
import akka.kafka.ConsumerMessage.CommittableMessage;
import akka.kafka.Subscriptions;
import akka.kafka.javadsl.Committer;
import akka.kafka.javadsl.Consumer;
import akka.kafka.javadsl.Consumer.Control;
import akka.kafka.javadsl.Consumer.DrainingControl;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Deserializer;

/** Sources that emit a source for each partition, and offsets that are stored outside Kafka. */
public final class PartitionedScenarios extends StreamScenario {
  private final Map<Integer, List<String>> values = new ConcurrentHashMap<>();
  private final List<String> events = sharedList();

  public void eachPartitionHasItsSourceWhichCompletesOnShutdown() throws Exception {
    String topic = topic(3, 4);
    DrainingControl<Done> stream =
        read(Consumer.plainPartitionedSource(consuming(), Subscriptions.topics(topic)));
    expectEventually(
        "values", Map.of(0, numbers(0, 4), 1, numbers(0, 4), 2, numbers(0, 4)), () -> values);
    drain(stream);
    expectEventually(
        "events",
        List.of("completed 0", "completed 1", "completed 2", "started 0", "started 1", "started 2"),
        this::sortedEvents);
  }

  public void eachPartitionCommitsOnItsOwnWhenDrained() throws Exception {
    String topic = topic(2, 5);
    List<String> processed = sharedList();
    DrainingControl<Done> stream =
        Consumer.committablePartitionedSource(consuming(), Subscriptions.topics(topic))
            .mapAsyncUnordered(
                2,
                pair ->
                    pair.second()
                        .via(process(processed))
                        .runWith(Committer.sink(committing()), materializer))
            .toMat(Sink.ignore(), Consumer::createDrainingControl)
            .run(materializer);
    until("all are processed", () -> processed.size() == 10);
    drain(stream);
    expect("committed", Map.of(0, 5L, 1, 5L), committed(topic));
  }

  public void aPartitionsSourceCommitsMetadata() throws Exception {
    String topic = topic(1, 3);
    Consumer.commitWithMetadataPartitionedSource(
            consuming(), Subscriptions.topics(topic), record -> "after " + record.value())
        .flatMapMerge(1, Pair::second)
        .map(CommittableMessage::committableOffset)
        .runWith(Committer.sink(committing().withMaxBatch(3)), materializer);
    expectEventually("committed", Map.of(0, 3L), () -> committed(topic));
    expect("metadata", "after 2", committedMetadata(topic));
  }

  public void aPartitionThatIsNotReadHoldsUpNoOther() throws Exception {
    String topic = topic(2, 5);
    read(
        Consumer.plainPartitionedSource(consuming(), Subscriptions.topics(topic))
            .filter(pair -> pair.first().partition() == 1));
    expectEventually("values", Map.of(1, numbers(0, 5)), () -> values);
  }

  public void aCancelledPartitionIsEmittedAgainFromItsNextRecord() throws Exception {
    String topic = topic(1, 9);
    List<List<String>> runs =
        await(
            Consumer.plainPartitionedSource(consuming(), Subscriptions.topics(topic))
                .mapAsync(
                    1,
                    pair ->
                        pair.second()
                            .map(ConsumerRecord::value)
                            .take(3)
                            .runWith(Sink.seq(), materializer))
                .take(3)
                .runWith(Sink.seq(), materializer));
    expect("runs", List.of(numbers(0, 3), numbers(3, 6), numbers(6, 9)), runs);
  }

  public void aRecordThatCannotBeDeserializedFailsThePartitionsSource() throws Exception {
    String topic = topic(1, 1);
    Deserializer<String> failing =
        (name, bytes) -> {
          throw new StepFailed();
        };
    CompletionStage<Done> stream =
        Consumer.plainPartitionedSource(consuming(failing), Subscriptions.topics(topic))
            .flatMapMerge(1, Pair::second)
            .runWith(Sink.ignore(), materializer);
    expect("failure", "RecordDeserializationException", failureName(stream));
  }

  public void aRevokedPartitionsSourceCompletes() throws Exception {
    String topic = topic(2, 1);
    // With an eager assignor, Alpakka also completes the kept partition if the rebalance is slow.
    read(
        Consumer.plainPartitionedManualOffsetSource(
            member("a").withPartitionAssignmentStrategyCooperativeStickyAssignor(),
            Subscriptions.topics(topic),
            partitions -> CompletableFuture.completedFuture(Map.of()),
            partitions -> events.add("revoked " + partitionNumbers(partitions))));
    until("both are read", () -> values.size() == 2);
    collect(
        Consumer.plainSource(
            member("b").withPartitionAssignmentStrategyCooperativeStickyAssignor(),
            Subscriptions.topics(topic)),
        sharedList());
    expectEventually(
        "events",
        List.of("completed 1", "revoked [1]", "started 0", "started 1"),
        this::sortedEvents);
    write(topic, 0, List.of("later"));
    expectEventually("kept partition", List.of("0", "later"), () -> values.get(0));
  }

  public void externalOffsetsOverrideCommittedOnesWhereTheyExist() throws Exception {
    String topic = topic(3, 5);
    TopicPartition stored = new TopicPartition(topic, 0);
    Map<TopicPartition, OffsetAndMetadata> committed =
        Map.of(
            stored,
            new OffsetAndMetadata(1),
            new TopicPartition(topic, 1),
            new OffsetAndMetadata(2));
    clients.admin().alterConsumerGroupOffsets(group, committed).all().get();
    CompletableFuture<Void> lookup = new CompletableFuture<>();
    read(
        Consumer.plainPartitionedManualOffsetSource(
            consuming(),
            Subscriptions.topics(topic),
            partitions -> {
              events.add("lookup " + partitionNumbers(partitions));
              return lookup.thenApply(ready -> Map.of(stored, 4L));
            }));
    expectEventually("before the lookup completes", List.of("lookup [0, 1, 2]"), () -> events);
    lookup.complete(null);
    expectEventually(
        "values", Map.of(0, numbers(4, 5), 1, numbers(2, 5), 2, numbers(0, 5)), () -> values);
  }

  public void aCommittableSourceStartsAtExternalOffsets() throws Exception {
    String topic = topic(1, 5);
    List<String> processed = sharedList();
    Consumer.committablePartitionedManualOffsetSource(
            consuming(),
            Subscriptions.topics(topic),
            partitions ->
                CompletableFuture.completedFuture(Map.of(new TopicPartition(topic, 0), 3L)))
        .flatMapMerge(1, Pair::second)
        .via(process(processed))
        .runWith(Committer.sink(committing().withMaxBatch(1)), materializer);
    expectEventually("committed", Map.of(0, 5L), () -> committed(topic));
    expect("processed", numbers(3, 5), processed);
  }

  public void aFailedLookupOfExternalOffsetsFailsTheSource() throws Exception {
    DrainingControl<Done> stream =
        read(
            Consumer.plainPartitionedManualOffsetSource(
                consuming(),
                Subscriptions.topics(topic(1, 1)),
                partitions -> CompletableFuture.failedFuture(new StepFailed())));
    expect("failure", "ConsumerFailed", failureName(stream.streamCompletion()));
    expect("cause", StepFailed.class, rootCause(failure(stream.streamCompletion())).getClass());
  }

  private DrainingControl<Done> read(
      Source<Pair<TopicPartition, Source<ConsumerRecord<String, String>, NotUsed>>, Control>
          source) {
    return source
        .toMat(
            Sink.foreach(pair -> read(pair.first().partition(), pair.second())),
            Consumer::createDrainingControl)
        .run(materializer);
  }

  private void read(int partition, Source<ConsumerRecord<String, String>, NotUsed> source) {
    events.add("started " + partition);
    source
        .runForeach(
            record -> values.computeIfAbsent(partition, first -> sharedList()).add(record.value()),
            materializer)
        .thenRun(() -> events.add("completed " + partition));
  }

  private List<String> sortedEvents() {
    return events.stream().sorted().toList();
  }
}
