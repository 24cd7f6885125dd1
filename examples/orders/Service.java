import akka.Done;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.PreRestart;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.Behaviors;
import akka.stream.javadsl.RunnableGraph;
import java.time.Duration;
import milena.streams.javadsl.Consumer.DrainingControl;

/**
 * A supervised actor that runs one stream. After a crash its supervisor restarts it, and the stream
 * continues from its committed offsets.
 */
final class Service {
  /** What one can tell a service. */
  sealed interface Command {}

  /** Fall over, as programs do. */
  record Die() implements Command {}

  /** The stream has ended by itself: so does the service, to be started again. */
  private record StreamEnded(Object stream, Throwable cause) implements Command {}

  private Service() {}

  static Behavior<Command> create(String name, RunnableGraph<DrainingControl<Done>> pipeline) {
    Behavior<Command> service =
        Behaviors.setup(
            context -> {
              DrainingControl<Done> stream = pipeline.run(context.getSystem());
              context.pipeToSelf(
                  stream.streamCompletion(), (done, cause) -> new StreamEnded(stream, cause));
              return Behaviors.receive(Command.class)
                  .onMessage(
                      Die.class,
                      die -> {
                        throw new IllegalStateException(name + " falls over");
                      })
                  .onMessage(
                      StreamEnded.class,
                      ended -> {
                        // The stream of a former life has been told to end, and does so later.
                        if (ended.stream() != stream) {
                          return Behaviors.same();
                        }
                        throw new IllegalStateException(name + "'s stream ended", ended.cause());
                      })
                  .onSignal(
                      PreRestart.class,
                      signal -> {
                        // The next stream reads again whatever this one has not committed.
                        stream.shutdown();
                        return Behaviors.same();
                      })
                  .onSignal(
                      PostStop.class,
                      signal -> {
                        stream.shutdown();
                        return Behaviors.same();
                      })
                  .build();
            });
    return Behaviors.supervise(service)
        .onFailure(
            SupervisorStrategy.restartWithBackoff(Duration.ofMillis(50), Duration.ofSeconds(1), 0.2)
                .withLoggingEnabled(false));
  }
}
