package milena.streams.parity.alpakka;

import akka.Done;
import akka.actor.ActorRef;
import akka.kafka.ConsumerMessage.CommittableMessage;
import akka.kafka.ConsumerMessage.CommittableOffset;
import akka.kafka.ConsumerSettings;
import akka.kafka.RestrictedConsumer;
import akka.kafka.Subscriptions;
import akka.kafka.TopicPartitionsAssigned;
import akka.kafka.TopicPartitionsRevoked;
import akka.kafka.javadsl.Committer;
import akka.kafka.javadsl.Consumer;
import akka.kafka.javadsl.Consumer.DrainingControl;
import akka.stream.Attributes;
import akka.stream.OverflowStrategy;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.SinkQueueWithCancel;
import akka.stream.javadsl.Source;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.MemberToRemove;
import org.apache.kafka.clients.admin.RemoveMembersFromConsumerGroupOptions;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/** Groups whose members change: commits, assignment handlers and rebalance listeners. */
public final class RebalanceScenarios extends StreamScenario {
  private final RecordingHandler handler = new RecordingHandler();
  private final List<String> values = sharedList();

  public void aNewMemberStartsAtTheCommittedOffset() throws Exception {
    String topic = topic(2, 5);
    Consumer.committableSource(member("a"), handler.subscribe(topic))
        .via(process(values))
        .runWith(Committer.sink(committing().withMaxBatch(1)), materializer);
    expectEventually("committed", Map.of(0, 5L, 1, 5L), () -> committed(topic));
    List<String> second = joinSecondMember(topic, handler);
    write(topic, 0, List.of("for a"));
    write(topic, 1, List.of("for b"));
    expectEventually("second member", List.of("for b"), () -> second);
    expectEventually("first member", List.of("for a"), () -> values.stream().skip(10).toList());
  }

  public void offsetsOfARevokedPartitionAreNotCommitted() throws Exception {
    String topic = topic(2, 5);
    List<CommittableOffset> offsets = sharedList();
    collect(
        Consumer.committableSource(member("a"), handler.subscribe(topic))
            .map(CommittableMessage::committableOffset),
        offsets);
    until("all are read", () -> offsets.size() == 10);
    List<String> second = joinSecondMember(topic, handler);
    await(Source.from(offsets).take(10).runWith(Committer.sink(committing()), materializer));
    expect("committed", Map.of(0, 5L), committed(topic));
    expectEventually("second member", numbers(0, 5), () -> second);
  }

  public void bufferedRecordsOfARevokedPartitionAreDropped() throws Exception {
    String topic = topic(2, 0);
    write(topic, 1, numbers(0, 50));
    SinkQueueWithCancel<ConsumerRecord<String, String>> queue =
        Consumer.plainSource(member("a"), handler.subscribe(topic))
            .runWith(
                Sink.<ConsumerRecord<String, String>>queue()
                    .addAttributes(Attributes.inputBuffer(1, 1)),
                materializer);
    await(queue.pull());
    List<String> second = joinSecondMember(topic, handler);
    expectEventually("second member", numbers(0, 50), () -> second);
    write(topic, 0, List.of("last"));
    int stale = 0;
    while (await(queue.pull()).orElseThrow().partition() == 1) {
      stale++;
    }
    expect("only what the sink had taken", true, stale <= 2);
  }

  public void aHandlerSeesAnEagerRebalanceAndTheStop() throws Exception {
    String topic = topic(2, 0);
    DrainingControl<Done> first = read(member("a"), topic, handler);
    expectEventually("alone", List.of("assign [0, 1]"), () -> handler.calls);
    joinSecondMember(topic, handler);
    drain(first);
    expect(
        "calls",
        List.of("assign [0, 1]", "revoke [0, 1]", "assign [0]", "stop [0]", "revoke [0]"),
        handler.calls);
  }

  public void aCooperativeRebalanceRevokesOnlyWhatMoves() throws Exception {
    String topic = topic(2, 5);
    read(member("a").withPartitionAssignmentStrategyCooperativeStickyAssignor(), topic, handler);
    until("all are read", () -> values.size() == 10);
    RecordingHandler second = new RecordingHandler();
    collect(
        Consumer.plainSource(
            member("b").withPartitionAssignmentStrategyCooperativeStickyAssignor(),
            second.subscribe(topic)),
        sharedList());
    expectEventually("second member", List.of("assign [1]"), () -> second.calls);
    write(topic, 0, List.of("last"));
    expectEventually(
        "nothing is read twice", List.of("last"), () -> values.stream().skip(10).toList());
    expect("first member", List.of("assign [0, 1]", "revoke [1]"), handler.calls);
  }

  public void aRemovedMemberLosesItsPartitionsAndJoinsAgain() throws Exception {
    String topic = topic(1, 1);
    read(consuming().withGroupInstanceId("instance"), topic, handler);
    until("the record is read", () -> values.size() == 1);
    RemoveMembersFromConsumerGroupOptions instance =
        new RemoveMembersFromConsumerGroupOptions(List.of(new MemberToRemove("instance")));
    clients.admin().removeMembersFromConsumerGroup(group, instance).all().get();
    expectEventually("calls", List.of("assign [0]", "lost [0]", "assign [0]"), () -> handler.calls);
  }

  public void aSecondMemberWithTheSameInstanceIdFencesTheFirst() throws Exception {
    String topic = topic(1, 1);
    ConsumerSettings<String, String> settings = consuming().withGroupInstanceId("instance");
    DrainingControl<Done> first = read(settings, topic, handler);
    until("the record is read", () -> values.size() == 1);
    read(settings, topic, new RecordingHandler());
    expect("failure", "FencedInstanceIdException", failureName(first.streamCompletion()));
  }

  public void aHandlerLooksUpOffsetsAndSeeksOnAssign() throws Exception {
    String topic = topic(1, 10);
    TopicPartition partition = new TopicPartition(topic, 0);
    clients
        .admin()
        .alterConsumerGroupOffsets(group, Map.of(partition, new OffsetAndMetadata(2)))
        .all()
        .get();
    RecordingHandler seeking =
        new RecordingHandler() {
          @Override
          public void onAssign(Set<TopicPartition> partitions, RestrictedConsumer consumer) {
            calls.add("assignment " + partitionNumbers(consumer.assignment()));
            calls.add("beginning " + consumer.beginningOffsets(partitions).get(partition));
            calls.add("end " + consumer.endOffsets(partitions).get(partition));
            calls.add(
                "by time "
                    + consumer.offsetsForTimes(Map.of(partition, 0L)).get(partition).offset());
            calls.add("committed " + consumer.committed(partitions).get(partition).offset());
            calls.add("position " + consumer.position(partition));
            consumer.seekToEnd(partitions);
            calls.add("position " + consumer.position(partition));
            consumer.seek(partition, 7);
          }
        };
    read(consuming(), topic, seeking);
    expectEventually("values", numbers(7, 10), () -> values);
    expect(
        "lookups",
        List.of(
            "assignment [0]",
            "beginning 0",
            "end 10",
            "by time 0",
            "committed 2",
            "position 2",
            "position 10"),
        seeking.calls);
  }

  public void latestStartsAtThePositionThatAHandlerSees() throws Exception {
    String topic = topic(1, 5);
    RecordingHandler positions =
        new RecordingHandler() {
          @Override
          public void onAssign(Set<TopicPartition> partitions, RestrictedConsumer consumer) {
            partitions.forEach(partition -> calls.add("position " + consumer.position(partition)));
          }
        };
    read(consuming().withProperty("auto.offset.reset", "latest"), topic, positions);
    expectEventually("calls", List.of("position 5"), () -> positions.calls);
    write(topic, 0, List.of("new"));
    expectEventually("values", List.of("new"), () -> values);
  }

  public void aHandlerCommitsOnRevoke() throws Exception {
    String topic = topic(2, 5);
    read(
        member("a"),
        topic,
        new RecordingHandler() {
          @Override
          public void onRevoke(Set<TopicPartition> partitions, RestrictedConsumer consumer) {
            partitions.forEach(
                partition ->
                    consumer.commitSync(
                        Map.of(
                            partition, new OffsetAndMetadata(consumer.position(partition) - 2))));
          }
        });
    until("all are read", () -> values.size() == 10);
    List<String> second = sharedList();
    collect(
        Consumer.plainSource(member("b"), Subscriptions.topics(topic)).map(ConsumerRecord::value),
        second);
    expectEventually("second member", numbers(3, 5), () -> second);
  }

  public void aHandlerCommitsOnStop() throws Exception {
    String topic = topic(1, 5);
    RecordingHandler committing =
        new RecordingHandler() {
          @Override
          public void onStop(Set<TopicPartition> partitions, RestrictedConsumer consumer) {
            partitions.forEach(
                partition -> consumer.commitSync(Map.of(partition, new OffsetAndMetadata(4))));
          }
        };
    DrainingControl<Done> stream = read(consuming(), topic, committing);
    until("all are read", () -> values.size() == 5);
    drain(stream);
    expect("committed", Map.of(0, 4L), committed(topic));
  }

  public void aHandlerThatThrowsFailsTheSource() throws Exception {
    RecordingHandler throwing =
        new RecordingHandler() {
          @Override
          public void onAssign(Set<TopicPartition> partitions, RestrictedConsumer consumer) {
            throw new StepFailed();
          }
        };
    Throwable failure = failure(read(consuming(), topic(1, 1), throwing).streamCompletion());
    expect("failure", KafkaException.class, failure.getClass());
    expect("cause", StepFailed.class, rootCause(failure).getClass());
  }

  public void aListenerIsToldOfAssignedAndRevokedPartitions() throws Exception {
    String topic = topic(2, 0);
    List<String> events = sharedList();
    ActorRef listener =
        Source.actorRef(
                message -> Optional.empty(),
                message -> Optional.empty(),
                100,
                OverflowStrategy.fail())
            .map(
                event ->
                    event instanceof TopicPartitionsAssigned assigned
                        ? "assigned " + assigned.topicPartitions().size()
                        : "revoked " + ((TopicPartitionsRevoked) event).topicPartitions().size())
            .to(Sink.foreach(events::add))
            .run(materializer);
    DrainingControl<Done> first =
        collect(
            Consumer.plainSource(
                member("a"), handler.subscribe(topic).withRebalanceListener(listener)),
            sharedList());
    expectEventually("alone", List.of("assigned 2"), () -> events);
    joinSecondMember(topic, handler);
    drain(first);
    expectEventually(
        "events", List.of("assigned 2", "revoked 2", "assigned 1", "revoked 1"), () -> events);
  }

  private DrainingControl<Done> read(
      ConsumerSettings<String, String> settings, String topic, RecordingHandler handling) {
    return collect(
        Consumer.plainSource(settings, handling.subscribe(topic)).map(ConsumerRecord::value),
        values);
  }
}
