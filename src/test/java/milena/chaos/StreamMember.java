package milena.chaos;

import akka.Done;
import akka.actor.ActorSystem;
import akka.stream.javadsl.RunnableGraph;
import akka.testkit.javadsl.TestKit;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import milena.chaos.process.ProcessCluster;
import milena.streams.javadsl.Consumer.DrainingControl;

/**
 * A group member that runs a stream again and again. Each run is drained, or killed with its actor
 * system, so that it neither commits nor leaves its group.
 *
 * @param onFailure gets the failures of streams that were not killed
 */
record StreamMember(
    Supplier<RunnableGraph<DrainingControl<Done>>> stream,
    Random random,
    BooleanSupplier goOn,
    Runnable onRun,
    Consumer<Throwable> onFailure)
    implements Runnable {
  private static final int DRAIN_SECONDS = 15;
  private static final Config CONFIG =
      ConfigFactory.parseString(
              """
              akka.actor.provider = local
              akka.loglevel = ERROR
              akka.actor.default-dispatcher.fork-join-executor.parallelism-max = 2
              akka.scheduler.tick-duration = 20ms
              """)
          .withFallback(ConfigFactory.load());

  @Override
  public void run() {
    while (goOn.getAsBoolean()) {
      ActorSystem system = ActorSystem.create("chaos-stream", CONFIG);
      try {
        runOnce(system);
      } finally {
        TestKit.shutdownActorSystem(system);
      }
      ProcessCluster.await(1 + random.nextInt(3), () -> !goOn.getAsBoolean());
    }
  }

  private void runOnce(ActorSystem system) {
    onRun.run();
    DrainingControl<Done> running = stream.get().run(system);
    CompletableFuture<Done> ended = running.streamCompletion().toCompletableFuture();
    ProcessCluster.await(8 + random.nextInt(30), () -> ended.isDone() || !goOn.getAsBoolean());
    if (random.nextBoolean() && goOn.getAsBoolean()) {
      CompletableFuture<Done> drained =
          running.drainAndShutdown(system.dispatcher()).toCompletableFuture();
      ProcessCluster.await(DRAIN_SECONDS, drained::isDone);
    }
    if (ended.isCompletedExceptionally()) {
      onFailure.accept(ended.handle((done, failure) -> failure).join());
    }
  }
}
