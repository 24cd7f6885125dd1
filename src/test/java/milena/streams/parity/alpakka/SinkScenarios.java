package milena.streams.parity.alpakka;

import akka.actor.ClassicActorSystemProvider;
import akka.kafka.ConsumerMessage.Committable;
import akka.kafka.ProducerMessage;
import akka.kafka.ProducerSettings;
import akka.kafka.Subscriptions;
import akka.kafka.javadsl.Committer;
import akka.kafka.javadsl.MetadataClient;
import akka.kafka.javadsl.Producer;
import akka.kafka.javadsl.SendProducer;
import akka.kafka.javadsl.Transactional;
import akka.stream.javadsl.Source;
import akka.util.Timeout;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.LockSupport;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import milena.streams.parity.Plugins;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.Assert;

/** What a sink does independently of its stream: sending, metadata, metrics and resources. */
public final class SinkScenarios extends StreamScenario {
  public void recordsAreSentWhileAStepBlocks() throws Exception {
    String topic = topic(1, 0);
    CompletableFuture<Void> connected = new CompletableFuture<>();
    CompletionStage<?> done =
        numbersPausedAfter(0, 5, connected)
            .map(
                i -> {
                  if (i == 5) {
                    expectEventually("written", numbers(0, 5), () -> values(topic));
                  }
                  return record(topic, i.toString());
                })
            .runWith(Producer.plainSink(producing().withProperty("linger.ms", "20")), materializer);
    until("the first record is written", () -> !values(topic).isEmpty());
    connected.complete(null);
    await(done);
  }

  public void resultsAreEmittedBehindASlowStep() throws Exception {
    String topic = topic(1, 0);
    List<Object> results = sharedList();
    CompletableFuture<Void> connected = new CompletableFuture<>();
    await(
        numbersPausedAfter(-1, 60, connected)
            .<ProducerMessage.Envelope<String, String, Integer>>map(
                i -> {
                  if (i < 0) {
                    return ProducerMessage.passThrough(i);
                  }
                  slowStep(i, topic, () -> !results.isEmpty());
                  return ProducerMessage.single(record(topic, "a"), i);
                })
            .via(Producer.flexiFlow(producing()))
            .runForeach(
                result -> {
                  if (result.passThrough() < 0) {
                    connected.complete(null);
                  } else {
                    results.add(result);
                  }
                },
                materializer));
  }

  /**
   * A step must not block before an element has passed the whole stream. The stream's end shares
   * the step's actor, and might never subscribe to a producer that has its own.
   */
  private static Source<Integer, ?> numbersPausedAfter(
      int first, int last, CompletableFuture<Void> connected) {
    return Source.range(first, last)
        .mapAsync(
            1,
            i -> i == first ? CompletableFuture.completedFuture(i) : connected.thenApply(any -> i));
  }

  public void offsetsAreCommittedBehindASlowStep() throws Exception {
    String from = topic(1, 61);
    String to = topic(1, 0);
    messages(from)
        .map(
            message -> {
              slowStep(message.record().offset(), to, () -> !committed(from).isEmpty());
              return ProducerMessage.<String, String, Committable>single(
                  record(to, "a"), message.committableOffset());
            })
        .via(Producer.flexiFlow(producing()))
        .map(result -> result.passThrough())
        .runWith(Committer.sink(committing().withMaxBatch(1)), materializer);
    expectEventually("committed", Map.of(0, 61L), () -> committed(from));
  }

  /** Akka would deliver a callback to a fused stage only after far more than 60 elements. */
  private void slowStep(long index, String topic, Callable<Boolean> hasResult) throws Exception {
    if (index == 1) {
      until("the first record is written", () -> !values(topic).isEmpty());
    } else if (index == 60) {
      until("its result has arrived", hasResult);
    } else if (!hasResult.call()) {
      LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
    }
  }

  public void aTransactionIsCommittedWhileAStepBlocks() throws Exception {
    String from = topic(1, 2);
    String to = topic(1, 0);
    CompletableFuture<Void> unblocked = new CompletableFuture<>();
    Transactional.source(consuming(), Subscriptions.topics(from))
        .map(
            message -> {
              if (message.record().offset() == 1) {
                unblocked.join();
              }
              return ProducerMessage.single(
                  record(to, message.record().value()), message.partitionOffset());
            })
        .runWith(Transactional.sink(producing(), group), materializer);
    try {
      expectEventually("committed", Map.of(0, 1L), () -> committed(from));
    } finally {
      unblocked.complete(null);
    }
    expectEventually("written", numbers(0, 2), () -> values(to));
  }

  public void aRecordCreatesItsDeletedTopicAgain() throws Exception {
    String topic = topic(1, 0);
    SendProducer<String, String> producer = sendProducer(producing());
    await(producer.send(record(topic, "old")));
    clients.admin().deleteTopics(List.of(topic)).all().get();
    // The leader may still accept a few records for the deleted topic.
    until("the log is new", () -> await(producer.send(record(topic, "new"))).offset() == 0);
    await(producer.close());
    expect("written", List.of("new"), values(topic));
  }

  public void sendsToAMissingPartitionDelayNoOtherSend() throws Exception {
    String topic = topic(1, 0);
    SendProducer<String, String> producer =
        sendProducer(producing().withProperty("max.block.ms", "600000"));
    CompletionStage<?> waiting = producer.send(new ProducerRecord<>(topic, 1, "key", "waits"));
    expect("offset", 0L, await(producer.send(record(topic, "good"))).offset());
    clients.admin().createPartitions(Map.of(topic, NewPartitions.increaseTo(2))).all().get();
    await(waiting);
    await(producer.close());
    expect("written", List.of("good", "waits"), values(topic));
  }

  public void aProducerHasMBeansUntilItIsClosed() throws Exception {
    String topic = topic(1, 0);
    MBeanServer server = ManagementFactory.getPlatformMBeanServer();
    String prefix = "kafka.producer:client-id=" + group;
    ObjectName all = new ObjectName(prefix + ",type=producer-metrics");
    ObjectName ofTopic = new ObjectName(prefix + ",type=producer-topic-metrics,topic=" + topic);
    SendProducer<String, String> producer =
        sendProducer(smallRequests().withProperty("client.id", group));
    await(producer.send(record(topic, "a")));
    await(producer.send(record(topic, "b")));
    failure(producer.send(record(topic, LARGE)));

    double retries = (Double) server.getAttribute(all, "record-retry-total");
    expect("sent", 2.0, (Double) server.getAttribute(all, "record-send-total") - retries);
    expect("to topic", 2.0, (Double) server.getAttribute(ofTopic, "record-send-total") - retries);
    expectEventually("errors", 1.0, () -> server.getAttribute(all, "record-error-total"));
    expect("batch size", 69.0, server.getAttribute(all, "batch-size-max"));
    expect("latency", true, (Double) server.getAttribute(all, "request-latency-avg") >= 0);
    expectEventually(
        "buffer", 32.0 * (1 << 20), () -> server.getAttribute(all, "buffer-available-bytes"));
    await(producer.close());
    until("unregistered", () -> !server.isRegistered(all) && !server.isRegistered(ofTopic));
  }

  public void aSinkThatNeverStartsOpensNothing() throws Exception {
    ProducerSettings<String, String> settings =
        producing()
            .withDispatcher("")
            .withProperty("interceptor.classes", Plugins.Writing.class.getName())
            .withProperty(Plugins.RUN, group);
    Assert.assertThrows(
        StepFailed.class,
        () ->
            Source.single(record(group, "a"))
                .runWith(
                    Producer.plainSink(settings)
                        .mapMaterializedValue(
                            done -> {
                              throw new StepFailed();
                            }),
                    materializer));
    expect("calls", List.of(), Plugins.calls(group));
  }

  public void aClosedMetadataClientFinishesItsCalls() throws Exception {
    TopicPartition partition = new TopicPartition(topic(1, 3), 0);
    MetadataClient client =
        MetadataClient.create(
            consuming(), Timeout.create(TIMEOUT), target.system(), target.system().dispatcher());
    CompletionStage<Long> end = client.getEndOffsetForPartition(partition);
    client.close();
    expect("end offset", 3L, await(end));
  }

  private SendProducer<String, String> sendProducer(ProducerSettings<String, String> settings) {
    ClassicActorSystemProvider system = target.system();
    return new SendProducer<>(settings, system);
  }
}
