package milena.streams.parity.alpakka;

import akka.stream.Materializer;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import milena.streams.parity.Plugins;
import milena.streams.parity.SinkProbes;

/** The heap of a sink with an open batch for each of many partitions. Nothing else may run. */
public final class SinkHeapCases extends StreamScenario {
  private static final int PARTITIONS = 200;

  /** Observes the bytes of heap by kind of sink and codec. */
  public void heapOfOpenBatches() throws Exception {
    String topic = topic(1, PARTITIONS);
    String output = topic(PARTITIONS, 0);
    for (SinkPipeline kind : SinkPipeline.values()) {
      for (String codec : List.of("none", "lz4", "zstd")) {
        String name = kind + "-" + codec;
        SinkProbes probes = SinkProbes.of(group + name);
        var producing =
            producing()
                .withEosCommitInterval(NEVER)
                .withProperties(
                    Map.of(
                        Plugins.RUN,
                        group + name,
                        "partitioner.class",
                        SinkProbes.Probe.class.getName(),
                        "compression.type",
                        codec,
                        "linger.ms",
                        "60000"));
        var consuming =
            consuming(group + name, PROTOCOLS.get(kind.ordinal() % 2))
                .withStopTimeout(Duration.ZERO)
                .withCommitTimeout(Duration.ofMillis(200));
        long before = liveBytes();
        Materializer own = Materializer.createMaterializer(target.system());
        kind.of(consuming, producing, committing(), topic, value -> record(output, value)).run(own);
        until(name + " has all records", () -> probes.calls("partition") >= PARTITIONS);
        observe(name, liveBytes() - before);
        own.shutdown();
        until(name + " is collected", probes::isCollected);
      }
    }
  }

  private static long liveBytes() {
    System.gc();
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
  }
}
