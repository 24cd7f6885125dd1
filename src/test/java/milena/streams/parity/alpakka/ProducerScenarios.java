package milena.streams.parity.alpakka;

import static java.nio.charset.StandardCharsets.UTF_8;

import akka.Done;
import akka.NotUsed;
import akka.actor.ClassicActorSystemProvider;
import akka.kafka.ProducerMessage;
import akka.kafka.ProducerMessage.Envelope;
import akka.kafka.ProducerMessage.MultiResult;
import akka.kafka.ProducerMessage.PassThroughResult;
import akka.kafka.ProducerMessage.Result;
import akka.kafka.ProducerMessage.Results;
import akka.kafka.ProducerSettings;
import akka.kafka.javadsl.Producer;
import akka.kafka.javadsl.SendProducer;
import akka.stream.ActorAttributes;
import akka.stream.Attributes;
import akka.stream.KillSwitches;
import akka.stream.SharedKillSwitch;
import akka.stream.Supervision;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.serialization.Serializer;

/** Sinks, flows and {@code SendProducer}: results, failures and supervision. */
public final class ProducerScenarios extends StreamScenario {
  public void aRecordIsWrittenWithAllOfItsFields() throws Exception {
    String topic = topic(3, 0);
    long timestamp = System.currentTimeMillis() - 1_000;
    List<Header> headers = List.of(new RecordHeader("h", "1".getBytes(UTF_8)));
    write(
        producing().withProperty("compression.type", "lz4"),
        List.of(new ProducerRecord<>(topic, 2, timestamp, "key", null, headers)));
    ConsumerRecord<String, String> record = records(topic).get(0);
    expect("partition", 2, record.partition());
    expect("value", null, record.value());
    expect("key", "key", record.key());
    expect("timestamp", 0L, record.timestamp() - timestamp);
    expect("headers", List.of("h=1"), headers(record.headers()));
  }

  public void resultsComeInTheOrderOfTheirEnvelopes() throws Exception {
    String one = topic(1, 0);
    String other = topic(1, 7);
    List<Envelope<String, String, String>> envelopes =
        List.of(
            ProducerMessage.single(new ProducerRecord<>(one, "key", "a"), "single"),
            ProducerMessage.passThrough("nothing"),
            ProducerMessage.multi(List.of(record(other, "bb"), record(one, "ccc")), "multi"),
            ProducerMessage.multi(List.<ProducerRecord<String, String>>of(), "empty"));
    expect(
        "results",
        List.of(
            "single: a at 0, 3+1 bytes",
            "nothing",
            "multi: [bb at 7, -1+2 bytes, ccc at 1, -1+3 bytes]",
            "empty: []"),
        await(
            Source.from(envelopes)
                .via(Producer.flexiFlow(producing()))
                .map(ProducerScenarios::describe)
                .runWith(Sink.seq(), materializer)));
  }

  public void theContextPassesThroughAFlow() throws Exception {
    String topic = topic(1, 0);
    List<String> results =
        await(
            Source.from(List.of("a", "skip", "b"))
                .asSourceWithContext(value -> "context " + value)
                .map(
                    value ->
                        value.equals("skip")
                            ? ProducerMessage.<String, String>passThrough()
                            : ProducerMessage.single(record(topic, value)))
                .via(Producer.flowWithContext(producing()))
                .asSource()
                .map(pair -> pair.second() + " / " + describe(pair.first()))
                .runWith(Sink.seq(), materializer));
    expect(
        "results",
        List.of(
            "context a / context a: a at 0, -1+1 bytes",
            "context skip / context skip",
            "context b / context b: b at 1, -1+1 bytes"),
        results);
  }

  public void aResultHasTheBrokersTimestampWithLogAppendTime() throws Exception {
    String topic = topic(1, Map.of("message.timestamp.type", "LogAppendTime"));
    RecordMetadata metadata = send(producing(), new ProducerRecord<>(topic, 0, 5L, "key", "value"));
    expect("timestamp", 0L, metadata.timestamp() - records(topic).get(0).timestamp());
  }

  public void aRecordIsWrittenWithoutAcks() throws Exception {
    String topic = topic(1, 0);
    write(producing().withProperty("acks", "0"), List.of(record(topic, "a")));
    expectEventually("written", List.of("a"), () -> values(topic));
  }

  public void aMissingTopicIsCreated() throws Exception {
    write(producing(), List.of(record(group + "-new", "a")));
    expect("written", List.of("a"), values(group + "-new"));
  }

  public void aPartitionThatDoesNotExistFailsTheStream() throws Exception {
    CompletionStage<Done> stream =
        Source.single(new ProducerRecord<>(topic(1, 0), 5, "key", "a"))
            .runWith(
                Producer.plainSink(producing().withProperty("max.block.ms", "300")), materializer);
    expect("failure", "TimeoutException", failureName(stream));
  }

  public void aRecordThatIsTooLargeFailsTheStream() throws Exception {
    expect(
        "failure",
        "RecordTooLargeException",
        failureName(tenWithOneLarge(topic(1, 0), smallRequests(), Attributes.none())));
  }

  public void resumeSkipsARecordThatIsTooLargeForTheProducer() throws Exception {
    String topic = topic(1, 0);
    List<String> others = List.of("0", "1", "2", "3", "5", "6", "7", "8", "9");
    expect("results", others, await(tenWithOneLarge(topic, smallRequests(), resuming())));
    expect("written", others, values(topic));
  }

  public void resumeSkipsARecordThatIsTooLargeForTheTopic() throws Exception {
    String topic = topic(1, Map.of("max.message.bytes", "1000"));
    List<String> others = List.of("0", "1", "2", "3", "5", "6", "7", "8", "9");
    expect(
        "results",
        others,
        await(tenWithOneLarge(topic, producing().withProperty("batch.size", "500"), resuming())));
    expect("written", others, values(topic));
  }

  public void resumeDropsTheResultOfAMultiMessageWithOneFailedRecord() throws Exception {
    String topic = topic(1, 0);
    List<Envelope<String, String, String>> envelopes =
        List.of(
            ProducerMessage.multi(
                List.of(record(topic, "a"), record(topic, LARGE), record(topic, "b")), "failed"),
            ProducerMessage.single(record(topic, "c"), "written"));
    expect(
        "results", List.of("written"), await(passThroughs(envelopes, smallRequests(), resuming())));
    expect("written", List.of("a", "b", "c"), values(topic));
  }

  public void aSerializersExceptionFailsTheStreamDespiteResume() throws Exception {
    Serializer<String> failing =
        (name, value) -> {
          throw new StepFailed();
        };
    CompletionStage<Done> stream =
        Source.single(record(topic(1, 0), "a"))
            .runWith(
                Producer.plainSink(producing(failing)).addAttributes(resuming()), materializer);
    expect("failure", "StepFailed", failureName(stream));
  }

  public void aDeciderChoosesByTheException() throws Exception {
    Attributes onlyLarge =
        ActorAttributes.withSupervisionStrategy(
            failure ->
                failure instanceof RecordTooLargeException
                    ? Supervision.resume()
                    : Supervision.stop());
    List<Envelope<String, String, String>> envelopes =
        List.of(
            ProducerMessage.single(record(topic(1, 0), LARGE), "skipped"),
            ProducerMessage.single(record("not a name", "a"), "fatal"));
    expect(
        "failure",
        "InvalidTopicException",
        failureName(passThroughs(envelopes, smallRequests(), onlyLarge)));
  }

  public void recordsThatTheSinkHasTakenAreWrittenBeforeItFails() throws Exception {
    String topic = topic(1, 0);
    AtomicInteger taken = new AtomicInteger();
    Serializer<String> counting =
        (name, value) -> {
          taken.incrementAndGet();
          return value.getBytes(UTF_8);
        };
    SharedKillSwitch killSwitch = KillSwitches.shared(group);
    CompletionStage<Done> stream =
        Source.from(numbers(0, 7))
            .concat(Source.never())
            .map(value -> record(topic, value))
            .via(killSwitch.flow())
            .runWith(
                Producer.plainSink(producing(counting).withProperty("linger.ms", "500")),
                materializer);
    until("all are taken", () -> taken.get() == 7);
    killSwitch.abort(new StepFailed());
    expect("failure", "StepFailed", failureName(stream));
    expect("written", numbers(0, 7), values(topic));
  }

  public void sendProducerSendsRecordsAndEnvelopes() throws Exception {
    String topic = topic(1, 0);
    SendProducer<String, String> producer = sendProducer(producing());
    expect("offset", 0L, await(producer.send(record(topic, "a"))).offset());
    expect(
        "single",
        "p: b at 1, -1+1 bytes",
        describe(await(producer.sendEnvelope(ProducerMessage.single(record(topic, "b"), "p")))));
    expect(
        "multi",
        "p: [c at 2, -1+1 bytes]",
        describe(
            await(producer.sendEnvelope(ProducerMessage.multi(List.of(record(topic, "c")), "p")))));
    expect(
        "pass-through",
        "p",
        describe(await(producer.sendEnvelope(ProducerMessage.passThrough("p")))));
    await(producer.close());
  }

  public void sendProducerGoesOnAfterAFailureAndFlushesOnClose() throws Exception {
    String topic = topic(1, 0);
    SendProducer<String, String> producer =
        sendProducer(smallRequests().withProperty("linger.ms", "60000"));
    CompletionStage<RecordMetadata> lingering = producer.send(record(topic, "a"));
    expect("failure", "RecordTooLargeException", failureName(producer.send(record(topic, LARGE))));
    await(producer.close());
    expect("offset", 0L, await(lingering).offset());
    expect("after close", "IllegalStateException", failureName(producer.send(record(topic, "b"))));
  }

  private SendProducer<String, String> sendProducer(ProducerSettings<String, String> settings) {
    ClassicActorSystemProvider system = target.system();
    return new SendProducer<>(settings, system);
  }

  private RecordMetadata send(
      ProducerSettings<String, String> settings, ProducerRecord<String, String> record)
      throws Exception {
    Results<String, String, NotUsed> result =
        await(
            Source.single(ProducerMessage.single(record))
                .via(Producer.flexiFlow(settings))
                .runWith(Sink.head(), materializer));
    return ((Result<String, String, NotUsed>) result).metadata();
  }

  private CompletionStage<List<String>> tenWithOneLarge(
      String topic, ProducerSettings<String, String> settings, Attributes supervision) {
    // A smaller record would share the large one's batch, which Kafka's producer splits endlessly.
    String key = "k".repeat(100);
    return passThroughs(
        numbers(0, 10).stream()
            .map(
                value ->
                    ProducerMessage.single(
                        new ProducerRecord<>(topic, key, value.equals("4") ? LARGE : value), value))
            .toList(),
        settings,
        supervision);
  }

  private CompletionStage<List<String>> passThroughs(
      List<Envelope<String, String, String>> envelopes,
      ProducerSettings<String, String> settings,
      Attributes supervision) {
    return Source.from(envelopes)
        .via(Producer.<String, String, String>flexiFlow(settings).addAttributes(supervision))
        .map(Results::passThrough)
        .runWith(Sink.seq(), materializer);
  }

  private static String describe(Results<String, String, String> results) {
    if (results instanceof Result<String, String, String> one) {
      return one.passThrough() + ": " + describe(one.message().record(), one.metadata());
    }
    if (results instanceof MultiResult<String, String, String> many) {
      return many.passThrough()
          + ": "
          + many.getParts().stream().map(part -> describe(part.record(), part.metadata())).toList();
    }
    return ((PassThroughResult<String, String, String>) results).passThrough();
  }

  private static String describe(ProducerRecord<String, String> record, RecordMetadata metadata) {
    return String.format(
        "%s at %d, %d+%d bytes",
        record.value(),
        metadata.offset(),
        metadata.serializedKeySize(),
        metadata.serializedValueSize());
  }
}
