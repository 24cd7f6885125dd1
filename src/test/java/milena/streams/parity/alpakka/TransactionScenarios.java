package milena.streams.parity.alpakka;

import akka.Done;
import akka.kafka.ConsumerMessage.PartitionOffset;
import akka.kafka.ConsumerSettings;
import akka.kafka.ProducerMessage;
import akka.kafka.ProducerMessage.Envelope;
import akka.kafka.ProducerSettings;
import akka.kafka.RestrictedConsumer;
import akka.kafka.Subscription;
import akka.kafka.Subscriptions;
import akka.kafka.javadsl.Consumer;
import akka.kafka.javadsl.Consumer.Control;
import akka.kafka.javadsl.Consumer.DrainingControl;
import akka.kafka.javadsl.Transactional;
import akka.stream.KillSwitches;
import akka.stream.SharedKillSwitch;
import akka.stream.javadsl.Source;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import milena.streams.parity.Plugins;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.ProducerFencedException;

/** Reading, transforming and writing exactly once. */
public final class TransactionScenarios extends StreamScenario {
  public void resultsAndOffsetsAreCommittedTogether() throws Exception {
    String from = topic(2, 5);
    String to = topic(2, 0);
    copies(consuming(), subscription(from), to)
        .runWith(Transactional.sink(producing(), group), materializer);
    expectEventually("committed", Map.of(0, 5L, 1, 5L), () -> committed(from));
    expectEventually(
        "written",
        Stream.concat(numbers(0, 5).stream(), numbers(0, 5).stream()).toList(),
        () -> values(to));
  }

  public void completionCommitsTheOpenTransaction() throws Exception {
    String from = topic(1, 5);
    String to = topic(1, 0);
    DrainingControl<Done> stream =
        copies(consuming(), subscription(from), to)
            .toMat(Transactional.sink(neverCommitting(), group), Consumer::createDrainingControl)
            .run(materializer);
    awaitUncommitted(to, 5);
    expect("written before", List.of(), values(to));
    expect("committed before", Map.of(), committed(from));
    drain(stream);
    expectEventually("written", numbers(0, 5), () -> values(to));
    expectEventually("committed", Map.of(0, 5L), () -> committed(from));
  }

  public void aFailureAbortsAndTheNextRunWritesEachResultOnce() throws Exception {
    String from = topic(1, 5);
    String to = topic(1, 0);
    // Not a member of the group: Alpakka's source would stay in it, and hold up the next run.
    Subscription assignment = Subscriptions.assignment(new TopicPartition(from, 0));
    SharedKillSwitch killSwitch = KillSwitches.shared(group);
    CompletionStage<Done> failing =
        copies(consuming(), assignment, to)
            .via(killSwitch.flow())
            .runWith(Transactional.sink(neverCommitting(), group), materializer);
    awaitUncommitted(to, 5);
    killSwitch.abort(new StepFailed());
    expect("failure", "StepFailed", failureName(failing));
    write(to, 0, List.of("after the abort"));
    expectEventually("aborted", List.of("after the abort"), () -> values(to));
    expect("committed after the abort", Map.of(), committed(from));

    copies(consuming(), subscription(from), to)
        .runWith(Transactional.sink(producing(), group), materializer);
    expectEventually("committed", Map.of(0, 5L), () -> committed(from));
    expectEventually(
        "written", List.of("after the abort", "0", "1", "2", "3", "4"), () -> values(to));
  }

  public void aFlowCommitsMultiAndPassThroughMessages() throws Exception {
    String from = topic(1, 4);
    String to = topic(1, 0);
    List<Long> results = sharedList();
    Source<Envelope<String, String, PartitionOffset>, Control> envelopes =
        Transactional.source(consuming(), subscription(from))
            .map(
                message ->
                    message.record().offset() % 2 == 0
                        ? ProducerMessage.multi(
                            List.of(record(to, message.record().value()), record(to, "and")),
                            message.partitionOffset())
                        : ProducerMessage.passThrough(message.partitionOffset()));
    collect(
        envelopes
            .via(Transactional.flow(producing(), group))
            .map(result -> result.passThrough().offset()),
        results);
    expectEventually("results", List.of(0L, 1L, 2L, 3L), () -> results);
    expectEventually("committed", Map.of(0, 4L), () -> committed(from));
    expectEventually("written", List.of("0", "and", "2", "and"), () -> values(to));
  }

  public void aSinkCommitsTheOffsetInTheContext() throws Exception {
    String from = topic(1, 3);
    String to = topic(1, 0);
    Transactional.sourceWithOffsetContext(consuming(), subscription(from))
        .map(record -> ProducerMessage.single(record(to, record.value())))
        .runWith(Transactional.sinkWithOffsetContext(producing(), group), materializer);
    expectEventually("committed", Map.of(0, 3L), () -> committed(from));
    expectEventually("written", numbers(0, 3), () -> values(to));
  }

  public void aFlowKeepsTheOffsetInTheContext() throws Exception {
    String from = topic(1, 3);
    String to = topic(1, 0);
    List<Long> contexts = sharedList();
    collect(
        Transactional.sourceWithOffsetContext(consuming(), subscription(from))
            .map(record -> ProducerMessage.single(record(to, record.value())))
            .via(Transactional.flowWithOffsetContext(producing(), group))
            .asSource()
            .map(pair -> pair.second().offset()),
        contexts);
    expectEventually("contexts", List.of(0L, 1L, 2L), () -> contexts);
    expectEventually("committed", Map.of(0, 3L), () -> committed(from));
  }

  public void aRebalanceNeitherLosesNorRepeatsResults() throws Exception {
    String from = topic(2, 5);
    String to = topic(2, 0);
    copies(member("a"), subscription(from), to)
        .runWith(Transactional.sink(producing(), group + "-a"), materializer);
    awaitUncommitted(to, 10);
    copies(member("b"), subscription(from), to)
        .runWith(Transactional.sink(producing(), group + "-b"), materializer);
    until(
        "each member has a partition",
        () ->
            clients.members(group).stream()
                    .filter(member -> member.assignment().topicPartitions().size() == 1)
                    .count()
                == 2);
    write(from, 0, numbers(5, 10));
    write(from, 1, numbers(5, 10));
    expectEventually("committed", Map.of(0, 10L, 1, 10L), () -> committed(from));
    expectEventually(
        "written",
        Stream.concat(numbers(0, 10).stream(), numbers(0, 10).stream()).toList(),
        () -> values(to));
  }

  public void aProducerWithTheSameIdFencesTheSink() throws Exception {
    String from = topic(1, 1);
    String to = topic(1, 0);
    CompletionStage<Done> stream =
        copies(consuming(), subscription(from), to)
            .runWith(Transactional.sink(producing(), group), materializer);
    expectEventually("written before", List.of("0"), () -> values(to));
    try (KafkaProducer<String, String> successor =
        clients.producer(Map.of("transactional.id", group))) {
      successor.initTransactions();
    }
    write(from, 0, List.of("too late"));
    // Kafka's producer reports either, depending on which request is rejected first.
    Throwable cause = rootCause(failure(stream));
    expect(
        "fenced",
        true,
        cause instanceof ProducerFencedException || cause instanceof InvalidProducerEpochException);
    expect("written", List.of("0"), values(to));
  }

  public void interceptorsApplyInTransactions() throws Exception {
    String from = topic(1, 2);
    String to = topic(2, 0);
    ProducerSettings<String, String> settings =
        producing()
            .withProperty("interceptor.classes", Plugins.Writing.class.getName())
            .withProperty(Plugins.RUN, group);
    copies(consuming(), subscription(from), to)
        .runWith(Transactional.sink(settings, group), materializer);
    expectEventually("written", List.of("0!", "1!"), () -> values(to));
  }

  /** Copies each record to the partition with the same number. */
  private static Source<Envelope<String, String, PartitionOffset>, Control> copies(
      ConsumerSettings<String, String> settings, Subscription from, String to) {
    return Transactional.source(settings, from)
        .map(
            message ->
                ProducerMessage.single(
                    new ProducerRecord<>(
                        to, message.record().partition(), "key", message.record().value()),
                    message.partitionOffset()));
  }

  private ProducerSettings<String, String> neverCommitting() {
    return producing().withEosCommitInterval(NEVER);
  }

  /**
   * While it closes, Alpakka's transactional source blocks in {@code onRevoke} for the whole commit
   * timeout. An exception from the application's handler skips that wait.
   */
  private static Subscription subscription(String topic) {
    return Subscriptions.topics(topic)
        .withPartitionAssignmentHandler(
            new RecordingHandler() {
              @Override
              public void onRevoke(Set<TopicPartition> partitions, RestrictedConsumer consumer) {
                if (calls.stream().anyMatch(call -> call.startsWith("stop"))) {
                  throw new StepFailed();
                }
              }
            });
  }

  private void awaitUncommitted(String topic, int count) throws Exception {
    expectEventually("sent", count, () -> clients.read(topic, "read_uncommitted").size());
  }
}
