package milena.streams.parity.alpakka;

import static java.nio.charset.StandardCharsets.UTF_8;

import akka.Done;
import akka.kafka.ProducerSettings;
import akka.kafka.javadsl.Producer;
import akka.stream.javadsl.Source;
import java.util.List;
import java.util.concurrent.CompletionStage;
import milena.streams.parity.Plugins;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RoundRobinPartitioner;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.serialization.Serializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Partitioners, interceptors and serializers of sinks. */
public final class PluginScenarios extends StreamScenario {
  public void keysGoToTheSamePartitionsAsWithKafkasProducer() throws Exception {
    String topic = topic(5, 0);
    String reference = topic(5, 0);
    write(
        producing(),
        numbers(0, 50).stream().map(key -> new ProducerRecord<>(topic, key, key)).toList());
    clients.write(
        numbers(0, 50).stream().map(key -> new ProducerRecord<>(reference, key, key)).toList());
    expect("placement", placement(reference), placement(topic));
  }

  public void kafkasRoundRobinPartitionerIgnoresKeys() throws Exception {
    String topic = topic(3, 0);
    write(
        producing().withProperty("partitioner.class", RoundRobinPartitioner.class.getName()),
        numbers(0, 6).stream().map(value -> new ProducerRecord<>(topic, "key", value)).toList());
    expect(
        "partitions",
        List.of(0, 0, 1, 1, 2, 2),
        records(topic).stream().map(ConsumerRecord::partition).toList());
  }

  public void aPartitionerPlacesRecordsThatNameNoPartition() throws Exception {
    String topic = topic(4, 0);
    write(
        withPlugin("partitioner.class", Plugins.Backwards.class.getName()),
        List.of(
            record(topic, "0"),
            new ProducerRecord<>(topic, "key", "1"),
            new ProducerRecord<>(topic, 0, "key", "2")));
    expect("placement", List.of("0:2", "2:1", "3:0"), placement(topic));
    expectEventually("calls", List.of("configure", "close"), () -> Plugins.calls(group));
  }

  public void aNegativePartitionFromAPartitionerFailsTheStream() throws Exception {
    CompletionStage<Done> stream =
        Source.single(record(topic(1, 0), "5"))
            .runWith(
                Producer.plainSink(
                    withPlugin("partitioner.class", Plugins.Backwards.class.getName())),
                materializer);
    expect("failure", "IllegalArgumentException", failureName(stream));
  }

  public void anInterceptorChangesRecordsAndSeesAcknowledgements() throws Exception {
    String topic = topic(1, 0);
    write(
        withPlugin("interceptor.classes", Plugins.Writing.class.getName()),
        List.of(record(topic, "a"), record(topic, "b")));
    expect("written", List.of("a!", "b!"), values(topic));
    expect("headers", List.of("intercepted=yes"), headers(records(topic).get(1).headers()));
    expectEventually(
        "calls", List.of("configure", "offset 0", "offset 1", "close"), () -> Plugins.calls(group));
  }

  public void anInterceptorSeesAFailure() throws Exception {
    ProducerSettings<String, String> settings =
        withPlugin("interceptor.classes", Plugins.Writing.class.getName())
            .withProperty("max.request.size", "1000");
    failure(
        Source.single(record(topic(1, 0), LARGE))
            .runWith(Producer.plainSink(settings), materializer));
    expectEventually(
        "calls",
        List.of("configure", "RecordTooLargeException", "close"),
        () -> Plugins.calls(group));
  }

  public void anInterceptorThatThrowsIsSkipped() throws Exception {
    String topic = topic(1, 0);
    write(
        withPlugin(
            "interceptor.classes",
            Plugins.Throwing.class.getName() + "," + Plugins.Writing.class.getName()),
        List.of(record(topic, "a")));
    expect("written", List.of("a!"), values(topic));
  }

  public void aSerializerAddsHeaders() throws Exception {
    String topic = topic(1, 0);
    Serializer<String> typed =
        new StringSerializer() {
          @Override
          public byte[] serialize(String name, Headers headers, String value) {
            headers.add("type", "text".getBytes(UTF_8));
            return serialize(name, value);
          }
        };
    write(producing(typed), List.of(record(topic, "a")));
    expect("headers", List.of("type=text"), headers(records(topic).get(0).headers()));
  }

  public void aSerializersExceptionFailsTheStream() throws Exception {
    Serializer<String> failing =
        (topic, value) -> {
          throw new SerializationException("The scenario makes this serializer fail.");
        };
    CompletionStage<Done> stream =
        Source.single(record(topic(1, 0), "a"))
            .runWith(Producer.plainSink(producing(failing)), materializer);
    expect("failure", "SerializationException", failureName(stream));
  }

  private ProducerSettings<String, String> withPlugin(String property, String classNames) {
    return producing().withProperty(property, classNames).withProperty(Plugins.RUN, group);
  }

  private List<String> placement(String topic) {
    return records(topic).stream()
        .map(record -> record.partition() + ":" + record.value())
        .toList();
  }
}
