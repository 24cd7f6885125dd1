package milena.streams.testkit.javadsl;

import akka.Done;
import akka.stream.KillSwitch;
import akka.stream.KillSwitches;
import akka.stream.javadsl.Flow;
import akka.stream.javadsl.Keep;
import akka.stream.javadsl.Source;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import milena.streams.javadsl.Consumer;

/** Gives any source a {@link Consumer.Control}, so that it can replace a consumer source. */
public final class ConsumerControlFactory {
  private ConsumerControlFactory() {}

  /** Returns the source with a control that completes it. */
  public static <A, B> Source<A, Consumer.Control> attachControl(Source<A, B> source) {
    return source.viaMat(ConsumerControlFactory.<A>controlFlow(), Keep.right());
  }

  /** Passes elements through until its control is stopped. */
  public static <A> Flow<A, A, Consumer.Control> controlFlow() {
    return Flow.fromGraph(KillSwitches.<A>single())
        .mapMaterializedValue(ConsumerControlFactory::control);
  }

  /** A control that shuts the kill switch down. */
  public static Consumer.Control control(KillSwitch killSwitch) {
    return new KillSwitchControl(killSwitch, new CompletableFuture<>());
  }

  private record KillSwitchControl(KillSwitch killSwitch, CompletableFuture<Done> stopped)
      implements Consumer.Control {
    @Override
    public CompletionStage<Done> stop() {
      killSwitch.shutdown();
      stopped.complete(Done.getInstance());
      return isShutdown();
    }

    @Override
    public CompletionStage<Done> shutdown() {
      return stop();
    }

    @Override
    public <T> CompletionStage<T> drainAndShutdown(
        CompletionStage<T> streamCompletion, Executor executor) {
      return stop().thenCompose(done -> streamCompletion);
    }

    @Override
    public CompletionStage<Done> isShutdown() {
      return stopped.copy();
    }
  }
}
