package milena.streams.parity.alpakka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.Assert.assertEquals;

import akka.kafka.ConsumerMessage.CommittableOffset;
import akka.kafka.Subscription;
import akka.kafka.Subscriptions;
import akka.kafka.javadsl.Committer;
import akka.kafka.javadsl.Consumer;
import akka.kafka.javadsl.Consumer.Control;
import akka.stream.KillSwitches;
import akka.stream.SharedKillSwitch;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Deserializer;

/** The deliberate differences that docs/streams.md lists, with the outcome of each library. */
public final class DifferenceScenarios extends StreamScenario {
  private final List<String> processed = sharedList();

  public void aCancelledCommitterCommitsItsLastBatch() throws Exception {
    String topic = topic(1, 5);
    SharedKillSwitch killSwitch = KillSwitches.shared(group);
    Control control =
        messages(topic)
            .via(process(processed))
            .via(Committer.flow(committing()))
            .via(killSwitch.flow())
            .to(Sink.ignore())
            .run(materializer);
    until("all are processed", () -> processed.size() == 5);
    killSwitch.shutdown();
    await(control.isShutdown());
    differs("committed", Map.of(), Map.of(0, 5L), committed(topic));
  }

  public void aCommitterCommitsBeforeARebalance() throws Exception {
    String topic = topic(2, 3);
    RecordingHandler handler = new RecordingHandler();
    Consumer.committableSource(member("a"), handler.subscribe(topic))
        .via(process(processed))
        .runWith(Committer.sink(committing()), materializer);
    until("all are processed", () -> processed.size() == 6);
    List<String> second = joinSecondMember(topic, handler);
    write(topic, 1, List.of("new"));
    until("the new record is read", () -> second.contains("new"));
    differs("second member", List.of("0", "1", "2", "new"), List.of("new"), second);
  }

  public void aPartitionThatIsKeptInAnEagerRebalanceContinues() throws Exception {
    String topic = topic(2, 0);
    write(topic, 0, numbers(0, 2));
    RecordingHandler handler = new RecordingHandler();
    collect(
        Consumer.plainSource(member("a"), handler.subscribe(topic)).map(ConsumerRecord::value),
        processed);
    until("all are read", () -> processed.size() == 2);
    joinSecondMember(topic, handler);
    write(topic, 0, List.of("new"));
    until("the new record is read", () -> processed.contains("new"));
    differs("values", List.of("0", "1", "0", "1", "new"), List.of("0", "1", "new"), processed);
  }

  public void aBatchCommitsItsHighestOffset() throws Exception {
    String topic = topic(1, 5);
    List<CommittableOffset> offsets = sharedList();
    collect(offsets(topic), offsets);
    until("all are read", () -> offsets.size() == 5);
    await(
        Source.from(List.of(offsets.get(4), offsets.get(1)))
            .runWith(Committer.sink(committing()), materializer));
    differs("committed", Map.of(0, 2L), Map.of(0, 5L), committed(topic));
  }

  public void aTimeAfterTheLastRecordStartsAtTheEnd() throws Exception {
    String topic = topic(1, 1);
    long later = System.currentTimeMillis() + NEVER.toMillis();
    Subscription subscription =
        Subscriptions.assignmentOffsetsForTimes(new TopicPartition(topic, 0), later);
    collect(Consumer.plainSource(consuming(), subscription).map(ConsumerRecord::value), processed);
    until(
        "a record is read",
        () -> {
          write(topic, 0, List.of("new"));
          return !processed.isEmpty();
        });
    differs("first value", "0", "new", processed.get(0));
  }

  public void resumeSkipsARecordThatCannotBeDeserialized() throws Exception {
    String topic = topic(1, 0);
    write(topic, 0, List.of("1", "two", "3"));
    Deserializer<Integer> integers = (name, bytes) -> Integer.valueOf(new String(bytes, UTF_8));
    CompletionStage<List<Integer>> stream =
        Consumer.plainSource(consuming(integers), Subscriptions.topics(topic))
            .addAttributes(resuming())
            .map(ConsumerRecord::value)
            .take(2)
            .runWith(Sink.seq(), materializer);
    differs("result", "RecordDeserializationException", "[1, 3]", result(stream));
  }

  public void aNoopControlSucceeds() throws Exception {
    differs(
        "shutdown", "RuntimeException", "Done", result(Consumer.createNoopControl().shutdown()));
  }

  private <T> void differs(String what, T withAlpakka, T withMilena, T actual) {
    assertEquals(what, IS_ALPAKKA ? withAlpakka : withMilena, actual);
  }

  private static String result(CompletionStage<?> stage) throws Exception {
    return await(stage.handle((value, failure) -> failure == null))
        ? await(stage).toString()
        : failureName(stage);
  }
}
