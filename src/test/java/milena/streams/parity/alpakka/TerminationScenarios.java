package milena.streams.parity.alpakka;

import akka.actor.ActorSystem;
import akka.actor.CoordinatedShutdown;
import akka.stream.Materializer;
import akka.stream.javadsl.RestartSource;
import akka.stream.javadsl.Source;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Consumer;

/** An application ends without draining its streams: each kind of source, with both protocols. */
public final class TerminationScenarios extends StreamScenario {
  /** After the session timeout of 45 s, the coordinator would remove the members itself. */
  private static final Duration BEFORE_EXPIRY = Duration.ofSeconds(30);

  private Materializer running;

  public void sourcesLeaveOnCoordinatedShutdown() throws Exception {
    expectLeaving(
        "", system -> CoordinatedShutdown.get(system).runAll(CoordinatedShutdown.jvmExitReason()));
  }

  public void sourcesLeaveWhenTheSystemTerminatesWithoutCoordinatedShutdown() throws Exception {
    expectLeaving(
        "akka.coordinated-shutdown.run-by-actor-system-terminate = off", ActorSystem::terminate);
  }

  public void sourcesLeaveWhenTheirMaterializerShutsDown() throws Exception {
    expectLeaving("", system -> running.shutdown());
  }

  private void expectLeaving(String config, Consumer<ActorSystem> end) throws Exception {
    String topic = topic(1, 1);
    String output = topic(1, 0);
    ActorSystem system =
        ActorSystem.create(
            group,
            ConfigFactory.parseString(config).withFallback(target.system().settings().config()));
    try {
      CoordinatedShutdown.get(system);
      running = Materializer.createMaterializer(system);
      Set<String> groups = new TreeSet<>();
      Set<String> reading = new ConcurrentSkipListSet<>();
      for (String protocol : PROTOCOLS) {
        for (SourcePipeline kind : SourcePipeline.values()) {
          if (kind == SourcePipeline.TRANSACTIONAL && IS_ALPAKKA) {
            continue; // It may wait for its stopped stream until commit-timeout.
          }
          String name = group + "-" + protocol + "-" + kind;
          groups.add(name);
          Source<Object, ?> source =
              kind.of(
                      consuming(name, protocol),
                      producing(),
                      committing().withMaxBatch(1),
                      topic,
                      output)
                  .map(any -> any);
          RestartSource.onFailuresWithBackoff(restarting(), () -> source)
              .runForeach(any -> reading.add(name), running);
        }
      }
      until("all have read", () -> reading.equals(groups));

      end.accept(system);

      expectWithin(
          BEFORE_EXPIRY, "groups with a member", Set.of(), () -> clients.withMembers(groups));
    } finally {
      system.terminate();
    }
  }
}
