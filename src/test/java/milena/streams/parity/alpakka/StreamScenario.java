package milena.streams.parity.alpakka;

import akka.Done;
import akka.NotUsed;
import akka.kafka.CommitterSettings;
import akka.kafka.ConsumerMessage.CommittableMessage;
import akka.kafka.ConsumerMessage.CommittableOffset;
import akka.kafka.ConsumerSettings;
import akka.kafka.ProducerSettings;
import akka.kafka.Subscriptions;
import akka.kafka.javadsl.Consumer;
import akka.kafka.javadsl.Consumer.Control;
import akka.kafka.javadsl.Consumer.DrainingControl;
import akka.kafka.javadsl.Producer;
import akka.stream.ActorAttributes;
import akka.stream.Attributes;
import akka.stream.RestartSettings;
import akka.stream.Supervision;
import akka.stream.javadsl.Flow;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import milena.streams.parity.Scenario;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.Serializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** The settings and stream parts that several scenario classes use. */
abstract class StreamScenario extends Scenario {
  static final Duration NEVER = Duration.ofHours(1);

  static final boolean IS_ALPAKKA = Consumer.class.getPackageName().startsWith("akka.");
  static final List<String> PROTOCOLS = List.of("classic", "consumer");

  /** A value that is too large for {@link #smallRequests}. */
  static final String LARGE = "x".repeat(2_000);

  /** Long enough for the commit that follows a cancellation to reach the source. */
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(1);

  final ConsumerSettings<String, String> consuming() {
    return consuming(new StringDeserializer());
  }

  final <V> ConsumerSettings<String, V> consuming(Deserializer<V> values) {
    return withoutGroup(values).withGroupId(group);
  }

  /** Settings for another group, with one of the {@link #PROTOCOLS}. */
  final ConsumerSettings<String, String> consuming(String groupId, String protocol) {
    return Settings.connect(
            ConsumerSettings.create(
                target.system(), new StringDeserializer(), new StringDeserializer()),
            target)
        .withGroupId(groupId)
        .withProperty("group.protocol", protocol)
        .withProperty("auto.offset.reset", "earliest")
        .withCommitTimeout(TIMEOUT)
        .withStopTimeout(STOP_TIMEOUT);
  }

  final <V> ConsumerSettings<String, V> withoutGroup(Deserializer<V> values) {
    return Settings.connect(
            ConsumerSettings.create(target.system(), new StringDeserializer(), values), target)
        .withProperty("auto.offset.reset", "earliest")
        .withProperty("heartbeat.interval.ms", "200")
        .withProperty("fetch.max.wait.ms", "100")
        .withCommitTimeout(TIMEOUT)
        .withPositionTimeout(TIMEOUT)
        .withOffsetForTimesTimeout(TIMEOUT)
        .withMetadataRequestTimeout(TIMEOUT)
        .withPartitionHandlerWarning(TIMEOUT)
        .withStopTimeout(STOP_TIMEOUT);
  }

  /** Settings of one of several members. The range assignor orders members by their client id. */
  final ConsumerSettings<String, String> member(String name) {
    return consuming().withClientId(group + "-" + name);
  }

  final ProducerSettings<String, String> producing() {
    return producing(new StringSerializer());
  }

  final <V> ProducerSettings<String, V> producing(Serializer<V> values) {
    return Settings.connect(
        ProducerSettings.create(target.system(), new StringSerializer(), values), target);
  }

  final ProducerSettings<String, String> smallRequests() {
    return producing().withProperty("max.request.size", "1000");
  }

  /** Commits only when a batch of 1,000 offsets is full, or the stream ends. */
  final CommitterSettings committing() {
    return CommitterSettings.create(target.system()).withMaxInterval(NEVER);
  }

  final Source<CommittableMessage<String, String>, Control> messages(String topic) {
    return Consumer.committableSource(consuming(), Subscriptions.topics(topic));
  }

  final Source<CommittableOffset, Control> offsets(String topic) {
    return messages(topic).map(CommittableMessage::committableOffset);
  }

  final void write(
      ProducerSettings<String, String> settings, List<ProducerRecord<String, String>> records)
      throws Exception {
    await(Source.from(records).runWith(Producer.plainSink(settings), materializer));
  }

  /** The values of the first records that a source emits. */
  final <V> List<V> first(int count, Source<ConsumerRecord<String, V>, ?> source) throws Exception {
    return await(source.map(ConsumerRecord::value).take(count).runWith(Sink.seq(), materializer));
  }

  /** Runs a source to its end, or for as long as the scenario lasts. */
  final <T> DrainingControl<Done> collect(Source<T, Control> source, List<T> into) {
    return source.toMat(Sink.foreach(into::add), Consumer::createDrainingControl).run(materializer);
  }

  final Done drain(DrainingControl<Done> control) throws Exception {
    return await(control.drainAndShutdown(materializer.executionContext()));
  }

  /**
   * Starts member "b", which takes partition 1 of two from member "a".
   *
   * @return the values that the new member reads
   */
  final List<String> joinSecondMember(String topic, RecordingHandler first) throws Exception {
    List<String> read = sharedList();
    RecordingHandler second = new RecordingHandler();
    collect(
        Consumer.plainSource(member("b"), second.subscribe(topic)).map(ConsumerRecord::value),
        read);
    until(
        "both have a partition",
        () -> first.calls.contains("assign [0]") && second.calls.contains("assign [1]"));
    return read;
  }

  /** Adds each message's value to a list, and passes its offset on. */
  static Flow<CommittableMessage<String, String>, CommittableOffset, NotUsed> process(
      List<String> processed) {
    return Flow.fromFunction(
        message -> {
          processed.add(message.record().value());
          return message.committableOffset();
        });
  }

  /** A step that throws at the record with this offset. */
  static Flow<CommittableMessage<String, String>, CommittableMessage<String, String>, NotUsed>
      failAt(long offset) {
    return Flow.fromFunction(
        message -> {
          if (message.record().offset() == offset) {
            throw new StepFailed();
          }
          return message;
        });
  }

  static Attributes resuming() {
    return ActorAttributes.withSupervisionStrategy(Supervision.getResumingDecider());
  }

  static RestartSettings restarting() {
    return RestartSettings.create(Duration.ofMillis(10), Duration.ofMillis(10), 0);
  }

  static ProducerRecord<String, String> record(String topic, String value) {
    return new ProducerRecord<>(topic, value);
  }

  /** A list that streams add to while the scenario reads it. */
  static <T> List<T> sharedList() {
    return new CopyOnWriteArrayList<>();
  }
}
