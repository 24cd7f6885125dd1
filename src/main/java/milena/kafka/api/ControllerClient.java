package milena.kafka.api;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Scheduler;
import akka.actor.typed.javadsl.AskPattern;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import milena.broker.controller.Controller;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.protocol.Errors;

/** Sends requests to the controller, with a timeout. */
public record ControllerClient(ActorRef<Controller.Command> gateway, Scheduler scheduler) {
  /** The shortest timeout, enough for a healthy controller. */
  private static final int MIN_TIMEOUT_MS = 1000;

  /** The default for requests without a timeout. */
  public static final int TIMEOUT_MS = 30_000;

  /** Fails with Kafka's TimeoutException if no reply comes; the outcome is then unknown. */
  public <R> CompletionStage<R> ask(
      int timeoutMs, Function<ActorRef<R>, Controller.Command> command) {
    return AskPattern.ask(
            gateway,
            command::apply,
            Duration.ofMillis(Math.max(timeoutMs, MIN_TIMEOUT_MS)),
            scheduler)
        .handle(
            (reply, failure) -> {
              if (failure == null) {
                return reply;
              }
              Throwable cause = Errors.maybeUnwrapException(failure);
              throw cause instanceof java.util.concurrent.TimeoutException
                  ? new TimeoutException("The controller did not respond in time.")
                  : new CompletionException(cause);
            });
  }
}
