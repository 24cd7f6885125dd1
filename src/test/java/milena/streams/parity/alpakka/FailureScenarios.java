package milena.streams.parity.alpakka;

import akka.Done;
import akka.kafka.CommitWhen;
import akka.kafka.CommitterSettings;
import akka.kafka.ConsumerMessage.Committable;
import akka.kafka.ConsumerMessage.CommittableMessage;
import akka.kafka.ConsumerMessage.CommittableOffset;
import akka.kafka.ProducerMessage;
import akka.kafka.ProducerMessage.Envelope;
import akka.kafka.Subscriptions;
import akka.kafka.javadsl.Committer;
import akka.kafka.javadsl.Consumer;
import akka.kafka.javadsl.Consumer.Control;
import akka.kafka.javadsl.Consumer.DrainingControl;
import akka.kafka.javadsl.Producer;
import akka.stream.javadsl.Keep;
import akka.stream.javadsl.RestartSource;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;

/** What is committed when a step or a commit fails, and how a restarted stream advances. */
public final class FailureScenarios extends StreamScenario {
  /** More than the brokers' {@code offset.metadata.max.bytes}. */
  private static final String TOO_MUCH_METADATA = "m".repeat(5_000);

  public void aFailureCommitsTheOffsetsBeforeIt() throws Exception {
    String topic = topic(1, 40);
    CompletionStage<Done> stream =
        messages(topic)
            .via(failAt(25))
            .map(CommittableMessage::committableOffset)
            .runWith(Committer.sink(committing().withMaxBatch(10)), materializer);
    expect("failure", "StepFailed", failureName(stream));
    expectEventually("committed", Map.of(0, 25L), () -> committed(topic));
  }

  public void aFailureCommitsTheOffsetsInTheContext() throws Exception {
    String topic = topic(1, 10);
    CompletionStage<Done> stream =
        messages(topic)
            .via(failAt(7))
            .asSourceWithContext(CommittableMessage::committableOffset)
            .runWith(Committer.sinkWithOffsetContext(committing()), materializer);
    expect("failure", "StepFailed", failureName(stream));
    expectEventually("committed", Map.of(0, 7L), () -> committed(topic));
  }

  public void aFailureDoesNotCommitAnOffsetThatIsHeldBack() throws Exception {
    String topic = topic(1, 10);
    DrainingControl<Done> stream =
        messages(topic)
            .via(failAt(7))
            .map(CommittableMessage::committableOffset)
            .toMat(
                Committer.sink(committing().withCommitWhen(CommitWhen.nextOffsetObserved())),
                Consumer::createDrainingControl)
            .run(materializer);
    expect("failure", "StepFailed", failureName(stream.streamCompletion()));
    await(stream.isShutdown().exceptionally(failure -> Done.done()));
    expect("committed", Map.of(0, 6L), committed(topic));
  }

  public void aFailureCommitsWhatCommittableSinkHasFinished() throws Exception {
    String topic = topic(1, 10);
    CompletionStage<Done> stream =
        messages(topic)
            .via(failAt(7))
            .map(
                message ->
                    ProducerMessage.<String, String, Committable>passThrough(
                        message.committableOffset()))
            .runWith(Producer.committableSink(producing(), committing()), materializer);
    expect("failure", "StepFailed", failureName(stream));
    expectEventually("committed", Map.of(0, 7L), () -> committed(topic));
  }

  public void aRestartedStreamAdvancesPastAStepThatKeepsFailing() throws Exception {
    String topic = topic(1, 100);
    List<String> processed = sharedList();
    AtomicInteger runs = new AtomicInteger();
    RestartSource.onFailuresWithBackoff(
            restarting(),
            () ->
                messages(topic)
                    .via(failAt(30L * runs.incrementAndGet()))
                    .via(process(processed))
                    .via(Committer.flow(committing())))
        .runWith(Sink.ignore(), materializer);
    until("the last record is processed", () -> processed.contains("99"));
    expect("processed", numbers(0, 100), processed);
    expect("runs", 4, runs.get());
    expect("committed", Map.of(0, 90L), committed(topic));
  }

  public void theRecordsBeforeAPoisonRecordAreProcessedOnce() throws Exception {
    String topic = topic(1, 100);
    List<String> processed = sharedList();
    CompletionStage<Done> stream =
        RestartSource.onFailuresWithBackoff(
                restarting().withMaxRestarts(2, NEVER),
                () ->
                    messages(topic)
                        .via(failAt(50))
                        .via(process(processed))
                        .via(Committer.flow(committing())))
            .runWith(Sink.ignore(), materializer);
    expect("failure", "StepFailed", failureName(stream));
    expect("processed", numbers(0, 50), processed);
    expect("committed", Map.of(0, 50L), committed(topic));
  }

  public void resumeSkipsAPoisonRecord() throws Exception {
    String topic = topic(1, 5);
    List<String> processed = sharedList();
    await(
        messages(topic)
            .take(5)
            .via(failAt(2))
            .via(process(processed))
            .toMat(Committer.sink(committing()), Keep.right())
            .withAttributes(resuming())
            .run(materializer));
    expect("processed", List.of("0", "1", "3", "4"), processed);
    expect("committed", Map.of(0, 5L), committed(topic));
  }

  public void aRejectedCommitFailsTheStream() throws Exception {
    String topic = topic(1, 3);
    CompletionStage<Done> stream =
        offsetsWithTooMuchMetadataAt(1, topic).runWith(Committer.sink(oneByOne()), materializer);
    expect("failure", "OffsetMetadataTooLarge", failureName(stream));
  }

  public void resumeSkipsARejectedCommit() throws Exception {
    String topic = topic(1, 3);
    List<Done> commits = sharedList();
    collect(
        offsetsWithTooMuchMetadataAt(1, topic)
            .via(Committer.<CommittableOffset>flow(oneByOne()).withAttributes(resuming())),
        commits);
    expectEventually("committed", Map.of(0, 3L), () -> committed(topic));
    expectEventually("commits", 2, commits::size);
  }

  public void aRecordThatCannotBeWrittenIsNotCommitted() throws Exception {
    String from = topic(1, 5);
    DrainingControl<Done> stream =
        copyWithARecordTooLargeAt(3, from, topic(1, 0))
            .toMat(
                Producer.committableSink(smallRequests(), committing()),
                Consumer::createDrainingControl)
            .run(materializer);
    expect("failure", "RecordTooLargeException", failureName(stream.streamCompletion()));
    await(stream.isShutdown().exceptionally(failure -> Done.done()));
    expect("not past the record", true, committed(from).getOrDefault(0, 0L) <= 3);
  }

  public void resumeLetsCommittableSinkSkipARecordThatCannotBeWritten() throws Exception {
    String from = topic(1, 5);
    String to = topic(1, 0);
    copyWithARecordTooLargeAt(3, from, to)
        .to(Producer.committableSink(smallRequests(), committing().withMaxBatch(1)))
        .withAttributes(resuming())
        .run(materializer);
    expectEventually("committed", Map.of(0, 5L), () -> committed(from));
    expect("written", List.of("0", "1", "2", "4"), values(to));
  }

  private CommitterSettings oneByOne() {
    return committing().withMaxBatch(1).withParallelism(1);
  }

  private Source<CommittableOffset, Control> offsetsWithTooMuchMetadataAt(
      long offset, String topic) {
    return Consumer.commitWithMetadataSource(
            consuming(),
            Subscriptions.topics(topic),
            record -> record.offset() == offset ? TOO_MUCH_METADATA : "")
        .map(CommittableMessage::committableOffset);
  }

  private Source<Envelope<String, String, Committable>, Control> copyWithARecordTooLargeAt(
      long offset, String from, String to) {
    return messages(from)
        .map(
            message ->
                ProducerMessage.single(
                    record(
                        to,
                        message
                            .record()
                            .value()
                            .repeat(message.record().offset() == offset ? 2_000 : 1)),
                    message.committableOffset()));
  }
}
