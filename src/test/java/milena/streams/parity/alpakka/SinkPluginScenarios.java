package milena.streams.parity.alpakka;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import milena.streams.parity.Plugins;
import milena.streams.parity.SinkProbes;

/** Plugins that are not thread-safe, in each kind of sink. */
public final class SinkPluginScenarios extends StreamScenario {
  public void noMethodOfAPluginIsCalledConcurrently() throws Exception {
    List<String> values = numbers(1_000, 1_200);
    String topic = topic(2, 0);
    write(topic, 0, values.subList(0, 100));
    write(topic, 1, values.subList(100, 200));
    String probe = SinkProbes.Probe.class.getName();
    Map<String, String> outputs = new HashMap<>();
    for (String protocol : PROTOCOLS) {
      for (SinkPipeline kind : SinkPipeline.values()) {
        String name = protocol + "-" + kind;
        String output = topic(2, 0);
        outputs.put(name, output);
        var serializer = new SinkProbes.Probe();
        serializer.configure(Map.of(Plugins.RUN, output));
        var producing =
            producing(serializer)
                .withProperties(
                    Map.of(
                        Plugins.RUN,
                        output,
                        "partitioner.class",
                        probe,
                        "interceptor.classes",
                        probe));
        kind.of(
                consuming(group + name, protocol),
                producing,
                committing(),
                topic,
                value -> record(output, value))
            .run(materializer);
      }
    }
    for (var each : outputs.entrySet()) {
      String output = each.getValue();
      expectEventually(
          each.getKey() + " writes", values, () -> values(output).stream().sorted().toList());
      expect(each.getKey() + " overlaps", Set.of(), Set.copyOf(SinkProbes.of(output).overlapped()));
    }
  }
}
