package milena.streams.parity.alpakka;

import akka.Done;
import akka.kafka.ConsumerMessage.CommittableOffset;
import akka.kafka.javadsl.Committer;
import akka.kafka.javadsl.Consumer;
import akka.kafka.javadsl.Consumer.Control;
import akka.kafka.javadsl.Consumer.DrainingControl;
import akka.stream.KillSwitches;
import akka.stream.SharedKillSwitch;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.Metric;

/** Stopping, draining and cancelling a source, and its metrics. */
public final class ControlScenarios extends StreamScenario {
  private final List<String> processed = sharedList();

  public void drainAndShutdownCommitsAllThatWasProcessedAndLeavesTheGroup() throws Exception {
    String topic = topic(2, 10);
    DrainingControl<Done> stream = processAndCommit(topic, 20);
    expect("result", Done.done(), drain(stream));
    expect("committed", Map.of(0, 10L, 1, 10L), committed(topic));
    expectEventually("members", 0, () -> clients.members(group).size());
  }

  public void shutdownCommitsAllThatWasProcessed() throws Exception {
    String topic = topic(1, 10);
    DrainingControl<Done> stream = processAndCommit(topic, 10);
    await(stream.shutdown());
    await(stream.streamCompletion());
    expect("committed", Map.of(0, 10L), committed(topic));
    expect("a second shutdown", Done.done(), await(stream.shutdown()));
    expect("a stop after it", Done.done(), await(stream.stop()));
  }

  public void aStoppedSourceStaysInTheGroupAndCommits() throws Exception {
    String topic = topic(1, 5);
    List<CommittableOffset> offsets = sharedList();
    DrainingControl<Done> stream = collect(offsets(topic), offsets);
    until("all are read", () -> offsets.size() == 5);
    await(stream.stop());
    await(stream.streamCompletion());
    await(Source.from(offsets).runWith(Committer.sink(committing()), materializer));
    expect("committed", Map.of(0, 5L), committed(topic));
    expect("members", 1, clients.members(group).size());
    expect("shut down", false, stream.isShutdown().toCompletableFuture().isDone());
  }

  public void drainAndShutdownReturnsTheStreamsFailure() throws Exception {
    String topic = topic(1, 5);
    DrainingControl<Done> stream = collect(messages(topic).via(failAt(2)), sharedList());
    failure(stream.streamCompletion());
    expect(
        "failure",
        "StepFailed",
        failureName(stream.drainAndShutdown(materializer.executionContext())));
    expectEventually("members", 0, () -> clients.members(group).size());
  }

  public void aKillSwitchBeforeTheCommitterCommitsTheLastBatch() throws Exception {
    String topic = topic(1, 15);
    SharedKillSwitch killSwitch = KillSwitches.shared(group);
    CompletionStage<Done> stream =
        messages(topic)
            .via(killSwitch.flow())
            .via(process(processed))
            .runWith(Committer.sink(committing().withMaxBatch(10)), materializer);
    until("all are processed", () -> processed.size() == 15);
    killSwitch.shutdown();
    await(stream);
    expect("committed", Map.of(0, 15L), committed(topic));
  }

  public void aCancelledSourceShutsDownAndLeavesTheGroup() throws Exception {
    await(offsets(topic(1, 5)).take(1).to(Sink.ignore()).run(materializer).isShutdown());
    expectEventually("members", 0, () -> clients.members(group).size());
  }

  public void aSourceShutsDownBeforeItsFirstRecord() throws Exception {
    DrainingControl<Done> stream = collect(offsets(topic(1, 0)), sharedList());
    expect("result", Done.done(), drain(stream));
  }

  public void metricsShowTheRecordsConsumedAndTheLag() throws Exception {
    String topic = topic(2, 10);
    DrainingControl<Done> stream = processAndCommit(topic, 20);
    String fetches = "consumer-fetch-manager-metrics";
    expectEventually(
        "consumed",
        List.of(20.0),
        () -> metric(stream, fetches, "records-consumed-total", Set.of("client-id")));
    expectEventually(
        "lag",
        List.of(0.0, 0.0),
        () -> metric(stream, fetches, "records-lag", Set.of("client-id", "topic", "partition")));
    expectEventually(
        "assigned",
        List.of(2.0),
        () ->
            metric(
                stream,
                "consumer-coordinator-metrics",
                "assigned-partitions",
                Set.of("client-id")));
  }

  private DrainingControl<Done> processAndCommit(String topic, int count) throws Exception {
    DrainingControl<Done> stream =
        messages(topic)
            .via(process(processed))
            .toMat(Committer.sink(committing()), Consumer::createDrainingControl)
            .run(materializer);
    until("all are processed", () -> processed.size() == count);
    return stream;
  }

  private static List<Object> metric(
      Control control, String metricGroup, String name, Set<String> tags) throws Exception {
    return await(control.getMetrics()).values().stream()
        .filter(metric -> metric.metricName().group().equals(metricGroup))
        .filter(metric -> metric.metricName().name().equals(name))
        .filter(metric -> metric.metricName().tags().keySet().equals(tags))
        .map(Metric::metricValue)
        .toList();
  }
}
