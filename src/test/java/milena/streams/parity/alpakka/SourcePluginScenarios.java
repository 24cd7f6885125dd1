package milena.streams.parity.alpakka;

import static java.nio.charset.StandardCharsets.UTF_8;

import akka.stream.Attributes;
import akka.stream.javadsl.Sink;
import java.net.ConnectException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import milena.streams.parity.OverlappingCalls;
import milena.streams.parity.Plugins;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.serialization.Deserializer;

/** Deserializers and interceptors, with each kind of source and both group protocols. */
public final class SourcePluginScenarios extends StreamScenario {
  private static final List<String> PROTOCOLS = List.of("classic", "consumer");

  public void noPluginIsCalledConcurrently() throws Exception {
    String topic = topic(4, 50);
    for (ReadingStyle style : ReadingStyle.values()) {
      for (String protocol : PROTOCOLS) {
        String run = group + "-" + style + "-" + protocol;
        OverlappingCalls values = new OverlappingCalls();
        values.configure(Map.of(Plugins.RUN, run));
        var settings =
            ReadingStyle.settings(target, run, protocol, values)
                .withProperty(Plugins.RUN, run)
                .withProperty("interceptor.classes", OverlappingCalls.class.getName());
        AtomicInteger count = new AtomicInteger();
        var stream =
            style.run(
                settings,
                topic,
                Attributes.none(),
                () -> Sink.foreach(record -> count.incrementAndGet()),
                materializer);
        expectEventually("records of " + style + ", " + protocol, 200, count::get);
        stream.first().shutdown();
        expect("overlaps of " + style + ", " + protocol, List.of(), Plugins.calls(run));
      }
    }
  }

  public void anOutageOfTheSchemaRegistryFailsEvenAResumingSource() throws Exception {
    String topic = topic(1, 3);
    Deserializer<String> values =
        (name, bytes) -> {
          if (bytes[0] == '1') {
            throw new SerializationException("Can't get the schema", new ConnectException());
          }
          return new String(bytes, UTF_8);
        };
    for (ReadingStyle style : ReadingStyle.values()) {
      for (String protocol : PROTOCOLS) {
        var stream =
            style.run(
                ReadingStyle.settings(target, group + "-" + style + protocol, protocol, values),
                topic,
                resuming(),
                () ->
                    Sink.foreach(
                        record -> {
                          if (record.offset() > 1) {
                            throw new StepFailed();
                          }
                        }),
                materializer);
        expect(
            "failure of " + style + ", " + protocol,
            "ConnectException",
            rootCause(failure(stream.second())).getClass().getSimpleName());
      }
    }
  }
}
