package milena.streams;

import static milena.streams.StreamsRule.await;
import static milena.streams.StreamsRule.until;
import static org.junit.Assert.assertEquals;

import akka.Done;
import akka.stream.RestartSettings;
import akka.stream.javadsl.Keep;
import akka.stream.javadsl.RestartSource;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import milena.streams.ConsumerMessage.Committable;
import milena.streams.ConsumerMessage.CommittableMessage;
import milena.streams.ProducerMessage.Envelope;
import milena.streams.javadsl.Committer;
import milena.streams.javadsl.Consumer;
import milena.streams.javadsl.Producer;
import milena.streams.link.BrokerLink;
import milena.streams.link.WriteRequest;
import milena.streams.link.WriteResponse;
import milena.testing.Slow;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.Assert;
import org.junit.Before;
import org.junit.ClassRule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/** An unfinished batch of offsets is committed while its source can still commit. */
@Category(Slow.class)
public class GatheredOffsetsIT extends JUnitSuite {
  @ClassRule public static final StreamsRule STREAMS = new StreamsRule();

  private static final CommitterSettings NEVER_FULL =
      CommitterSettings.create().withMaxBatch(10_000).withMaxInterval(Duration.ofHours(1));

  private String topic;

  @Before
  public void writeRecords() throws Exception {
    topic = STREAMS.topic(1);
    await(STREAMS.write(topic, IntStream.range(0, 1_000).mapToObj(String::valueOf).toList()));
  }

  private Source<CommittableMessage<String, String>, Consumer.Control> source() {
    return Consumer.committableSource(
        STREAMS
            .consuming()
            .withGroupId(topic + "-group")
            .withProperty("heartbeat.interval.ms", "100"),
        Subscriptions.topics(topic));
  }

  private static <T> T failIf(boolean fails, T element) {
    if (fails) {
      throw new IllegalStateException("struck");
    }
    return element;
  }

  private void assertCommitted(long offset) throws Exception {
    assertEquals(Map.of(new TopicPartition(topic, 0), offset), STREAMS.committed(topic));
  }

  @Test
  public void aStreamWithAFailingStepAdvances() throws Exception {
    List<Long> processed = new CopyOnWriteArrayList<>();
    await(
        RestartSource.onFailuresWithBackoff(
                RestartSettings.create(Duration.ofMillis(10), Duration.ofMillis(10), 0)
                    .withMaxRestarts(3, Duration.ofHours(1)),
                () -> {
                  AtomicInteger seen = new AtomicInteger();
                  return source()
                      .map(message -> failIf(seen.incrementAndGet() > 300, message))
                      .takeWhile(message -> message.record().offset() < 999, true)
                      .map(
                          message -> {
                            processed.add(message.record().offset());
                            return message.committableOffset();
                          })
                      .via(Committer.flow(NEVER_FULL));
                })
            .runWith(Sink.ignore(), STREAMS.system()));
    assertEquals(LongStream.range(0, 1_000).boxed().toList(), processed);
    assertCommitted(1_000);
  }

  @Test
  public void committableSinkCommitsTheRecordsBeforeAFailingStep() throws Exception {
    assertFailsAndCommits500(true, "small", STREAMS.producing());
  }

  @Test
  public void committableSinkCommitsTheRecordsBeforeOneThatCannotBeWritten() throws Exception {
    assertFailsAndCommits500(false, "x".repeat(2_000_000), STREAMS.producing());
  }

  @Test
  public void aFailedSourceWaitsForSlowAcknowledgementsOfItsFirstRecords() throws Exception {
    CompletableFuture<Void> acknowledged = new CompletableFuture<>();
    BrokerLink slow =
        new ForwardingLink(STREAMS.node().brokers()) {
          @Override
          public CompletionStage<WriteResponse> write(int broker, WriteRequest request) {
            // Longer than a failed source waits for a committer.
            acknowledged.completeOnTimeout(null, 6, TimeUnit.SECONDS);
            return super.write(broker, request)
                .thenCombine(acknowledged, (response, now) -> response);
          }
        };
    assertFailsAndCommits500(true, "small", STREAMS.producing(new Brokers(slow)));
  }

  private void assertFailsAndCommits500(
      boolean stepFails, String valueAt500, ProducerSettings<String, String> producing)
      throws Exception {
    String out = STREAMS.topic(2);
    CompletionStage<Done> stream =
        source()
            .<Envelope<String, String, Committable>>map(
                message -> {
                  boolean is500 = message.record().offset() == 500;
                  String value = is500 ? failIf(stepFails, valueAt500) : "small";
                  return ProducerMessage.single(
                      new ProducerRecord<>(out, message.record().key(), value),
                      message.committableOffset());
                })
            .runWith(Producer.committableSink(producing, NEVER_FULL), STREAMS.system());
    Assert.assertThrows(ExecutionException.class, () -> await(stream));
    assertCommitted(500);
  }

  @Test
  public void aRebalanceAndAShutdownCommitTheUnfinishedBatch() throws Exception {
    AtomicInteger seen = new AtomicInteger();
    Consumer.DrainingControl<Done> first =
        source()
            .map(CommittableMessage::committableOffset)
            .map(
                offset -> {
                  seen.set((int) offset.offset() + 1);
                  return offset;
                })
            .toMat(Committer.sink(NEVER_FULL), Consumer::createDrainingControl)
            .run(STREAMS.system());
    until("all are gathered", () -> seen.get() == 1_000);
    Consumer.Control second = source().toMat(Sink.ignore(), Keep.left()).run(STREAMS.system());
    until("the rebalance has committed them", this::hasCommitted);
    assertCommitted(1_000);

    await(second.shutdown());
    await(STREAMS.write(topic, List.of("one more")));
    until("it is gathered", () -> seen.get() == 1_001);
    await(first.shutdown());
    await(first.streamCompletion());
    assertCommitted(1_001);
  }

  private boolean hasCommitted() {
    try {
      return !STREAMS.committed(topic).isEmpty();
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }
}
