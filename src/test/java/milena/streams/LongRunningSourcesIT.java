package milena.streams;

import static milena.streams.StreamsRule.await;
import static milena.streams.StreamsRule.until;
import static org.junit.Assert.assertEquals;

import akka.stream.OverflowStrategy;
import akka.stream.javadsl.Keep;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import milena.streams.ConsumerMessage.CommittableOffset;
import milena.streams.javadsl.Committer;
import milena.streams.javadsl.Consumer;
import milena.streams.javadsl.Producer;
import milena.streams.javadsl.Transactional;
import milena.testing.Slow;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.ClassRule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/** Tests sources that outlast their committers, their topic's size and their timeouts. */
@Category(Slow.class)
public class LongRunningSourcesIT extends JUnitSuite {
  @ClassRule public static final StreamsRule STREAMS = new StreamsRule();

  private static ConsumerSettings<String, String> member(String topic) {
    return STREAMS.consuming().withGroupId(topic + "-group");
  }

  private static String topicWith(int records) throws Exception {
    String topic = STREAMS.topic(1);
    await(STREAMS.write(topic, Collections.nCopies(records, "old")));
    return topic;
  }

  private static String firstValue(ConsumerSettings<String, String> settings, String topic)
      throws Exception {
    var running =
        Consumer.plainSource(settings, Subscriptions.topics(topic))
            .toMat(Sink.head(), Keep.both())
            .run(STREAMS.system());
    await(running.first().isShutdown());
    return await(running.second()).value();
  }

  @Test
  public void aMemberJoinsWithTheLargestPollInterval() throws Exception {
    String topic = topicWith(1);
    var settings = member(topic).withProperty("max.poll.interval.ms", "" + Integer.MAX_VALUE);
    try (Brokers port = Brokers.connect(STREAMS.node().bootstrapServers())) {
      assertEquals("old", firstValue(settings.withBrokers(port), topic));
    }
    assertEquals("old", firstValue(settings, topic));
  }

  @Test
  public void aRestartedStaticLeaderFindsNewPartitions() throws Exception {
    String topic = topicWith(1);
    var settings =
        member(topic)
            .withGroupInstanceId("only")
            .withProperties(Map.of("metadata.max.age.ms", "100", "heartbeat.interval.ms", "100"));
    firstValue(settings, topic);
    var restarted =
        Consumer.plainSource(settings, Subscriptions.topics(topic))
            .runWith(Sink.queue(), STREAMS.system());
    assertEquals("old", await(restarted.pull()).orElseThrow().value());

    try (Admin admin = STREAMS.admin()) {
      admin.createPartitions(Map.of(topic, NewPartitions.increaseTo(2))).all().get();
    }
    await(
        Source.single(new ProducerRecord<>(topic, 1, "key", "new"))
            .runWith(Producer.plainSink(STREAMS.producing()), STREAMS.system()));

    assertEquals("new", await(restarted.pull()).orElseThrow().value());
    restarted.cancel();
  }

  @Test
  public void aSourceKeepsNoCommitterThatHasEnded() throws Exception {
    String topic = topicWith(1);
    var running =
        Consumer.committableSource(member(topic), Subscriptions.topics(topic))
            .toMat(Sink.queue(), Keep.both())
            .run(STREAMS.system());

    WeakReference<?> committer =
        commitInOwnStream(await(running.second().pull()).orElseThrow().committableOffset());

    until(
        "the committer is garbage",
        () -> {
          System.gc();
          return committer.get() == null;
        });
    await(running.first().shutdown());
  }

  private static WeakReference<?> commitInOwnStream(CommittableOffset offset) throws Exception {
    CommitterSettings settings = CommitterSettings.create();
    await(Source.single(offset).runWith(Committer.sink(settings), STREAMS.system()));
    return new WeakReference<>(settings);
  }

  /** The stream needs longer than the 30 seconds for which a completed source awaits a commit. */
  @Test
  public void transactionsKeepACompletedSourceOpen() throws Exception {
    int records = 35;
    String topic = topicWith(records);

    await(
        Transactional.source(
                member(topic).withCompleteAtEndOffsets(true), Subscriptions.topics(topic))
            .buffer(records, OverflowStrategy.backpressure())
            .throttle(1, Duration.ofSeconds(1))
            .map(
                message ->
                    ProducerMessage.<String, String, CommittableOffset>passThrough(
                        message.partitionOffset()))
            .runWith(Transactional.sink(STREAMS.producing(), topic), STREAMS.system()));

    var rest = member(topic).withCompleteAtEndOffsets(true);
    assertEquals(
        List.of(),
        await(
            Transactional.source(rest, Subscriptions.topics(topic))
                .map(message -> message.record().offset())
                .runWith(Sink.seq(), STREAMS.system())));
  }
}
