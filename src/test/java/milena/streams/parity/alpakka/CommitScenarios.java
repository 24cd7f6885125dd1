package milena.streams.parity.alpakka;

import akka.Done;
import akka.NotUsed;
import akka.japi.Pair;
import akka.kafka.CommitDelivery;
import akka.kafka.CommitWhen;
import akka.kafka.CommitterSettings;
import akka.kafka.ConsumerMessage;
import akka.kafka.ConsumerMessage.Committable;
import akka.kafka.ConsumerMessage.CommittableMessage;
import akka.kafka.ConsumerMessage.CommittableOffset;
import akka.kafka.ConsumerMessage.CommittableOffsetBatch;
import akka.kafka.ConsumerMessage.GroupTopicPartition;
import akka.kafka.ConsumerMessage.PartitionOffset;
import akka.kafka.ManualSubscription;
import akka.kafka.ProducerMessage;
import akka.kafka.ProducerMessage.Envelope;
import akka.kafka.Subscriptions;
import akka.kafka.javadsl.Committer;
import akka.kafka.javadsl.Consumer;
import akka.kafka.javadsl.Producer;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.SinkQueueWithCancel;
import akka.stream.javadsl.Source;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/** When and what a committer commits while nothing fails. */
public final class CommitScenarios extends StreamScenario {
  public void completionCommitsTheLastBatch() throws Exception {
    String topic = topic(1, 40);
    await(
        offsets(topic)
            .take(25)
            .runWith(Committer.sink(committing().withMaxBatch(10)), materializer));
    expect("committed", Map.of(0, 25L), committed(topic));
  }

  public void theNextStreamStartsAtTheCommittedOffset() throws Exception {
    String topic = topic(1, 10);
    await(offsets(topic).take(6).runWith(Committer.sink(committing()), materializer));
    expect("values", numbers(6, 10), first(4, messages(topic).map(CommittableMessage::record)));
  }

  public void batchFlowEmitsEachCommittedBatch() throws Exception {
    String topic = topic(1, 25);
    GroupTopicPartition partition = new GroupTopicPartition(group, topic, 0);
    List<String> batches =
        await(
            offsets(topic)
                .take(25)
                .via(Committer.batchFlow(committing().withMaxBatch(10).withParallelism(1)))
                .map(batch -> batch.batchSize() + " up to " + batch.getOffsets().get(partition))
                .runWith(Sink.seq(), materializer));
    expect("batches", List.of("10 up to 9", "10 up to 19", "5 up to 24"), batches);
  }

  public void maxBatchCountsTheOffsetsInsideBatches() throws Exception {
    String topic = topic(1, 20);
    List<Long> sizes =
        await(
            offsets(topic)
                .take(20)
                .grouped(4)
                .map(ConsumerMessage::createCommittableOffsetBatch)
                .via(Committer.batchFlow(committing().withMaxBatch(10).withParallelism(1)))
                .map(batch -> batch.batchSize())
                .runWith(Sink.seq(), materializer));
    expect("sizes", List.of(12L, 8L), sizes);
  }

  public void maxIntervalCommitsABatchThatIsNotFull() throws Exception {
    String topic = topic(2, 3);
    offsets(topic)
        .runWith(Committer.sink(committing().withMaxInterval(Duration.ofMillis(50))), materializer);
    expectEventually("committed", Map.of(0, 3L, 1, 3L), () -> committed(topic));
  }

  public void anEmptyStreamCommitsNothing() throws Exception {
    List<Done> commits =
        await(
            Source.<Committable>empty()
                .via(Committer.flow(committing()))
                .runWith(Sink.seq(), materializer));
    expect("commits", List.of(), commits);
  }

  public void oneCommitterServesTwoSources() throws Exception {
    String one = topic(1, 3);
    String other = topic(1, 5);
    // Two subscribers would rebalance, after which Alpakka Kafka emits records again.
    ManualSubscription first = Subscriptions.assignment(new TopicPartition(one, 0));
    ManualSubscription second = Subscriptions.assignment(new TopicPartition(other, 0));
    await(
        Consumer.committableSource(consuming(), first)
            .merge(Consumer.committableSource(consuming(), second))
            .take(8)
            .map(CommittableMessage::committableOffset)
            .runWith(Committer.sink(committing()), materializer));
    expect(
        "committed",
        List.of(Map.of(0, 3L), Map.of(0, 5L)),
        List.of(committed(one), committed(other)));
  }

  public void aManualAssignmentCommitsWithoutJoiningTheGroup() throws Exception {
    String topic = topic(2, 5);
    ManualSubscription second = Subscriptions.assignment(new TopicPartition(topic, 1));
    await(
        Consumer.committableSource(consuming(), second)
            .take(3)
            .map(CommittableMessage::committableOffset)
            .runWith(Committer.sink(committing()), materializer));
    expect("committed", Map.of(1, 3L), committed(topic));
    expect("members", 0, clients.members(group).size());
    expect("the rest", numbers(3, 5), first(2, Consumer.plainSource(consuming(), second)));
  }

  public void nextOffsetObservedHoldsBackTheLastOffsetOfEachPartition() throws Exception {
    String topic = topic(2, 5);
    CommitterSettings settings = committing().withCommitWhen(CommitWhen.nextOffsetObserved());
    await(offsets(topic).take(10).runWith(Committer.sink(settings), materializer));
    expect("committed", Map.of(0, 4L, 1, 4L), committed(topic));
  }

  public void nextOffsetObservedWaitsForAllElementsOfARecord() throws Exception {
    String topic = topic(1, 5);
    CommitterSettings settings =
        committing().withMaxBatch(1).withCommitWhen(CommitWhen.nextOffsetObserved());
    await(
        offsets(topic)
            .mapConcat(offset -> List.of(offset, offset, offset))
            .take(8)
            .runWith(Committer.sink(settings), materializer));
    expect("committed", Map.of(0, 2L), committed(topic));
  }

  public void nextOffsetObservedHoldsBackAWholeBatch() throws Exception {
    String topic = topic(1, 12);
    await(
        offsets(topic)
            .take(12)
            .grouped(4)
            .map(ConsumerMessage::createCommittableOffsetBatch)
            .runWith(
                Committer.sink(committing().withCommitWhen(CommitWhen.nextOffsetObserved())),
                materializer));
    expect("committed", Map.of(0, 8L), committed(topic));
  }

  public void sendAndForgetCommitsToo() throws Exception {
    String topic = topic(1, 10);
    CommitterSettings settings =
        committing().withMaxBatch(5).withDelivery(CommitDelivery.sendAndForget());
    offsets(topic).runWith(Committer.sink(settings), materializer);
    expectEventually("committed", Map.of(0, 10L), () -> committed(topic));
  }

  public void metadataIsCommittedWithItsOffset() throws Exception {
    String topic = topic(1, 5);
    await(
        Consumer.commitWithMetadataSource(
                consuming(), Subscriptions.topics(topic), record -> "after " + record.value())
            .take(4)
            .map(CommittableMessage::committableOffset)
            .runWith(Committer.sink(committing()), materializer));
    expect("metadata", "after 3", committedMetadata(topic));
  }

  public void theOffsetInTheContextIsCommitted() throws Exception {
    String topic = topic(1, 6);
    await(
        Consumer.sourceWithOffsetContext(
                consuming(), Subscriptions.topics(topic), record -> "after " + record.value())
            .filter(record -> record.offset() % 2 == 0)
            .asSource()
            .take(3)
            .runWith(Committer.sinkWithOffsetContext(committing()), materializer));
    expect("committed", Map.of(0, 5L), committed(topic));
    expect("metadata", "after 4", committedMetadata(topic));
  }

  public void flowWithOffsetContextEmitsTheBatchAsContext() throws Exception {
    String topic = topic(1, 4);
    Pair<NotUsed, CommittableOffsetBatch> first =
        await(
            Consumer.sourceWithOffsetContext(consuming(), Subscriptions.topics(topic))
                .via(Committer.flowWithOffsetContext(committing().withMaxBatch(4)))
                .runWith(Sink.head(), materializer));
    expect("size", 4L, first.second().batchSize());
    expect("committed", Map.of(0, 4L), committed(topic));
  }

  @SuppressWarnings("deprecation")
  public void anOffsetAndABatchCommitThemselves() throws Exception {
    String topic = topic(1, 5);
    List<CommittableOffset> offsets = sharedList();
    collect(offsets(topic), offsets);
    until("all are read", () -> offsets.size() == 5);
    PartitionOffset second = offsets.get(1).partitionOffset();
    expect("offset", 1L, second.offset());
    expect("partition", true, second.key().topicPartition().equals(new TopicPartition(topic, 0)));
    expect("group", true, second.key().groupId().equals(group));

    await(offsets.get(1).commitJavadsl());
    expect("after the offset", Map.of(0, 2L), committed(topic));
    expect("metadata", "", committedMetadata(topic));
    await(ConsumerMessage.emptyCommittableOffsetBatch().commitJavadsl());
    await(
        ConsumerMessage.createCommittableOffsetBatch(offsets.get(2))
            .updated(offsets.get(3))
            .commitJavadsl());
    expect("after the batch", Map.of(0, 4L), committed(topic));
  }

  public void atMostOnceCommitsBeforeItEmits() throws Exception {
    String topic = topic(1, 3);
    SinkQueueWithCancel<ConsumerRecord<String, String>> queue =
        Consumer.atMostOnceSource(consuming(), Subscriptions.topics(topic))
            .runWith(Sink.queue(), materializer);
    for (long offset = 0; offset < 3; offset++) {
      expect("record " + offset, offset, await(queue.pull()).orElseThrow().offset());
      expect("committed " + offset, true, committed(topic).get(0) > offset);
    }
  }

  /** Envelopes without records come first: in Alpakka, their offsets overtake those of others. */
  public void committableSinkWritesThenCommitsEveryKindOfEnvelope() throws Exception {
    String from = topic(1, 4);
    String to = topic(1, 0);
    await(
        messages(from)
            .take(4)
            .<Envelope<String, String, Committable>>map(
                message ->
                    switch (message.record().value()) {
                      case "0" -> ProducerMessage.passThrough(message.committableOffset());
                      case "1" ->
                          ProducerMessage.multi(
                              List.<ProducerRecord<String, String>>of(),
                              message.committableOffset());
                      case "2" ->
                          ProducerMessage.single(record(to, "a"), message.committableOffset());
                      default ->
                          ProducerMessage.multi(
                              List.of(record(to, "b"), record(to, "c")),
                              message.committableOffset());
                    })
            .runWith(Producer.committableSink(producing(), committing()), materializer));
    expect("written", List.of("a", "b", "c"), values(to));
    expect("committed", Map.of(0, 4L), committed(from));
  }

  public void committableSinkWithOffsetContextObeysCommitWhen() throws Exception {
    String from = topic(1, 5);
    String to = topic(1, 0);
    CommitterSettings settings =
        committing().withMaxBatch(1).withCommitWhen(CommitWhen.nextOffsetObserved());
    Consumer.sourceWithOffsetContext(consuming(), Subscriptions.topics(from))
        .map(record -> ProducerMessage.single(record(to, record.value())))
        .runWith(Producer.committableSinkWithOffsetContext(producing(), settings), materializer);
    expectEventually("written", numbers(0, 5), () -> values(to));
    expectEventually("committed", Map.of(0, 4L), () -> committed(from));
  }
}
