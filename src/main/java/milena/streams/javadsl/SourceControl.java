package milena.streams.javadsl;

import akka.Done;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import milena.streams.engine.SessionControl;
import milena.streams.source.SourceEnd;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.MetricName;

/** Implements the control of a running source. */
record SourceControl(SessionControl session) implements Consumer.Control {
  @Override
  public CompletionStage<Done> stop() {
    return session.end(SourceEnd.STOPPED);
  }

  @Override
  public CompletionStage<Done> shutdown() {
    return close(SourceEnd.SHUT_DOWN);
  }

  @Override
  public <T> CompletionStage<T> drainAndShutdown(
      CompletionStage<T> streamCompletion, Executor executor) {
    return session
        .end(SourceEnd.DRAINING)
        .thenCompose(stopping -> streamCompletion)
        .handleAsync(
            (result, failure) -> close(SourceEnd.DRAINED).thenCompose(over -> streamCompletion),
            executor)
        .thenCompose(result -> result);
  }

  @Override
  public CompletionStage<Done> isShutdown() {
    return session.isShutdown();
  }

  @Override
  public CompletionStage<Map<MetricName, Metric>> getMetrics() {
    return session.metrics();
  }

  private CompletionStage<Done> close(SourceEnd how) {
    // The session may be over already, while the stage still runs.
    return session.end(how).thenCompose(stopped -> isShutdown());
  }
}
