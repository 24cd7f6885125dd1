package milena.streams.parity.alpakka;

import static java.nio.charset.StandardCharsets.UTF_8;

import akka.Done;
import akka.kafka.ConsumerSettings;
import akka.kafka.Subscription;
import akka.kafka.Subscriptions;
import akka.kafka.javadsl.Committer;
import akka.kafka.javadsl.Consumer;
import akka.kafka.javadsl.Consumer.DrainingControl;
import akka.stream.javadsl.Sink;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import milena.streams.parity.Plugins;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RecordDeserializationException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.StringDeserializer;

/** Subscriptions, start offsets, deserializers and consumer properties. */
public final class SourceScenarios extends StreamScenario {
  public void aRecordArrivesWithAllOfItsFields() throws Exception {
    String topic = topic(1, 0);
    long now = System.currentTimeMillis();
    List<Header> headers =
        List.of(new RecordHeader("h", "1".getBytes(UTF_8)), new RecordHeader("h", null));
    clients.write(
        List.of(
            new ProducerRecord<>(topic, 0, now, "key", "value", headers),
            new ProducerRecord<String, String>(topic, 0, now - 5, "key", null),
            new ProducerRecord<>(topic, 0, now + 5, null, "")));
    List<String> records =
        await(
            Consumer.plainSource(consuming(), Subscriptions.topics(topic))
                .take(3)
                .map(
                    record ->
                        String.format(
                            "%d %s=%s %d+%d bytes %s %d %s %s",
                            record.offset(),
                            record.key(),
                            record.value(),
                            record.serializedKeySize(),
                            record.serializedValueSize(),
                            record.timestampType(),
                            record.timestamp() - now,
                            headers(record.headers()),
                            record.leaderEpoch()))
                .runWith(Sink.seq(), materializer));
    expect(
        "records",
        List.of(
            "0 key=value 3+5 bytes CreateTime 0 [h=1, h=null] Optional[0]",
            "1 key=null 3+-1 bytes CreateTime -5 [] Optional[0]",
            "2 null= -1+0 bytes CreateTime 5 [] Optional[0]"),
        records);
  }

  public void aPlainSourceCommitsNothing() throws Exception {
    String topic = topic(1, 5);
    drain(readAll(consuming(), topic, 5));
    expect("committed", Map.of(), committed(topic));
  }

  public void aPlainSourceCommitsWithAutoCommit() throws Exception {
    String topic = topic(1, 5);
    readAll(
        consuming()
            .withProperty("enable.auto.commit", "true")
            .withProperty("auto.commit.interval.ms", "50"),
        topic,
        5);
    expectEventually("committed", Map.of(0, 5L), () -> committed(topic));
  }

  public void aPatternMatchesWholeTopicNames() throws Exception {
    String one = topic(1, 1);
    String other = topic(1, 2);
    clients.createTopic(one + "-more", 1, Map.of());
    write(one + "-more", 0, List.of("unmatched"));
    List<String> values = sharedList();
    collect(
        Consumer.plainSource(consuming(), Subscriptions.topicPattern(one + "|" + other))
            .map(ConsumerRecord::value),
        values);
    expectEventually("values", List.of("0", "0", "1"), () -> values.stream().sorted().toList());
    expect(
        "partitions",
        2,
        clients.members(group).iterator().next().assignment().topicPartitions().size());
  }

  public void aSubscriptionFindsNewTopicsAndPartitions() throws Exception {
    List<String> values = sharedList();
    ConsumerSettings<String, String> settings =
        consuming().withProperty("metadata.max.age.ms", "300");
    collect(
        Consumer.plainSource(settings, Subscriptions.topicPattern(group + "-.*"))
            .map(ConsumerRecord::value),
        values);
    String topic = topic(1, 1);
    until("the new topic is read", () -> values.contains("0"));
    clients.admin().createPartitions(Map.of(topic, NewPartitions.increaseTo(2))).all().get();
    write(topic, 1, List.of("added"));
    until("the new partition is read", () -> values.contains("added"));
  }

  public void anAssignmentWithOffsetNeedsNoGroup() throws Exception {
    Subscription subscription =
        Subscriptions.assignmentWithOffset(new TopicPartition(topic(1, 10), 0), 7L);
    expect(
        "values",
        numbers(7, 10),
        first(3, Consumer.plainSource(withoutGroup(new StringDeserializer()), subscription)));
  }

  public void aTopicSubscriptionNeedsAGroup() throws Exception {
    Subscription subscription = Subscriptions.topics(topic(1, 1));
    expect(
        "failure",
        "InvalidGroupIdException",
        failureName(run(withoutGroup(new StringDeserializer()), subscription)));
  }

  public void anAssignmentStartsAtATime() throws Exception {
    String topic = topic(1, 0);
    long now = System.currentTimeMillis();
    clients.write(
        IntStream.range(0, 5)
            .mapToObj(i -> new ProducerRecord<>(topic, 0, now + 10L * i, "key", "" + i))
            .toList());
    Subscription subscription =
        Subscriptions.assignmentOffsetsForTimes(new TopicPartition(topic, 0), now + 15);
    expect("values", numbers(2, 5), first(3, Consumer.plainSource(consuming(), subscription)));
  }

  public void aDeletedOffsetIsResetToTheEarliest() throws Exception {
    TopicPartition partition = new TopicPartition(topic(1, 10), 0);
    clients.admin().deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(6))).all().get();
    expect(
        "values",
        numbers(6, 10),
        first(
            4,
            Consumer.plainSource(consuming(), Subscriptions.assignmentWithOffset(partition, 2L))));
  }

  public void withoutAResetPolicyAMissingOrInvalidOffsetFails() throws Exception {
    TopicPartition partition = new TopicPartition(topic(1, 3), 0);
    ConsumerSettings<String, String> settings =
        consuming().withProperty("auto.offset.reset", "none");
    expect(
        "missing",
        "NoOffsetForPartitionException",
        failureName(run(settings, Subscriptions.assignment(partition))));
    expect(
        "invalid",
        "OffsetOutOfRangeException",
        failureName(run(settings, Subscriptions.assignmentWithOffset(partition, 99L))));
  }

  public void theIsolationLevelDecidesAboutAbortedRecords() throws Exception {
    String topic = topic(1, 0);
    try (KafkaProducer<String, String> producer =
        clients.producer(Map.of("transactional.id", group))) {
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(record(topic, "aborted")).get();
      producer.abortTransaction();
    }
    write(topic, 0, List.of("plain"));
    Subscription subscription = Subscriptions.assignment(new TopicPartition(topic, 0));
    expect(
        "by default",
        List.of("aborted", "plain"),
        first(2, Consumer.plainSource(consuming(), subscription)));
    expect(
        "read_committed",
        List.of("plain"),
        first(
            1,
            Consumer.plainSource(
                consuming().withProperty("isolation.level", "read_committed"), subscription)));
  }

  public void aRecordThatCannotBeDeserializedFailsTheSourceWithItsBytes() throws Exception {
    String topic = topic(1, 3);
    clients.write(
        List.of(
            new ProducerRecord<>(
                topic, 0, "key", "three", List.of(new RecordHeader("h", "1".getBytes(UTF_8))))));
    Deserializer<Integer> integers = (name, bytes) -> Integer.valueOf(new String(bytes, UTF_8));
    TopicPartition partition = new TopicPartition(topic, 0);
    List<Integer> values = sharedList();
    DrainingControl<Done> stream =
        collect(
            Consumer.plainSource(consuming(integers), Subscriptions.assignment(partition))
                .map(ConsumerRecord::value),
            values);
    RecordDeserializationException failure =
        (RecordDeserializationException) failure(stream.streamCompletion());
    expect("values before it", List.of(0, 1, 2), values);
    expect("partition", true, partition.equals(failure.topicPartition()));
    expect("offset", 3L, failure.offset());
    expect("origin", "VALUE", failure.origin().name());
    expect("key", "key", UTF_8.decode(failure.keyBuffer()).toString());
    expect("value", "three", UTF_8.decode(failure.valueBuffer()).toString());
    expect("headers", List.of("h=1"), headers(failure.headers()));
    expect("cause", NumberFormatException.class, failure.getCause().getClass());
  }

  public void aDeserializerSeesHeadersButNoTombstones() throws Exception {
    String topic = topic(1, 0);
    clients.write(
        List.of(
            new ProducerRecord<>(
                topic, 0, "key", "value", List.of(new RecordHeader("h", "1".getBytes(UTF_8)))),
            new ProducerRecord<>(topic, 0, "key", null)));
    Deserializer<String> headersOnly =
        new Deserializer<>() {
          @Override
          public String deserialize(String name, byte[] bytes) {
            return "called without headers";
          }

          @Override
          public String deserialize(String name, Headers headers, byte[] bytes) {
            return headers(headers).toString();
          }
        };
    List<String> values =
        await(
            Consumer.plainSource(consuming(headersOnly), Subscriptions.topics(topic))
                .map(record -> String.valueOf(record.value()))
                .take(2)
                .runWith(Sink.seq(), materializer));
    expect("values", List.of("[h=1]", "null"), values);
  }

  public void anInterceptorChangesRecordsAndSeesCommits() throws Exception {
    String topic = topic(1, 3);
    List<String> processed = sharedList();
    ConsumerSettings<String, String> settings =
        consuming()
            .withProperty("interceptor.classes", Plugins.Reading.class.getName())
            .withProperty(Plugins.RUN, group);
    DrainingControl<Done> stream =
        Consumer.committableSource(settings, Subscriptions.topics(topic))
            .via(process(processed))
            .toMat(Committer.sink(committing()), Consumer::createDrainingControl)
            .run(materializer);
    expectEventually("values", List.of("0!", "1!", "2!"), () -> processed);
    drain(stream);
    expectEventually(
        "calls", List.of("configure", "commit 3", "close"), () -> Plugins.calls(group));
  }

  private DrainingControl<Done> readAll(
      ConsumerSettings<String, String> settings, String topic, int count) throws Exception {
    List<ConsumerRecord<String, String>> records = sharedList();
    DrainingControl<Done> stream =
        collect(Consumer.plainSource(settings, Subscriptions.topics(topic)), records);
    until("all are read", () -> records.size() == count);
    return stream;
  }

  private CompletionStage<Done> run(
      ConsumerSettings<String, String> settings, Subscription subscription) {
    return Consumer.plainSource(settings, subscription).runWith(Sink.ignore(), materializer);
  }
}
