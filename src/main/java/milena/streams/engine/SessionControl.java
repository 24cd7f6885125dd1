package milena.streams.engine;

import akka.Done;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import milena.streams.source.SourceEnd;
import milena.streams.source.SourceMetrics;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.MetricName;

/** Stops a running source and ends its session. It is thread-safe. */
public final class SessionControl {
  private final Consumer<SourceEnd> stopStage;
  private final CompletableFuture<Done> stopped = new CompletableFuture<>();
  private final CompletableFuture<Done> ended = new CompletableFuture<>();
  private final CompletableFuture<Done> closed = new CompletableFuture<>();
  private final CompletableFuture<SourceMetrics> metrics = new CompletableFuture<>();
  private volatile Consumer<SourceEnd> session;
  private volatile boolean isStopRequested;
  private volatile boolean isInterrupted;
  private volatile boolean hasFailed;
  private volatile Throwable sessionFailure;

  /**
   * @param stopStage completes the stage soon; does nothing after its end
   */
  public SessionControl(Consumer<SourceEnd> stopStage) {
    this.stopStage = stopStage;
  }

  /**
   * @param with tells the session that has begun how the source has ended
   */
  public void began(Consumer<SourceEnd> with, SourceMetrics itsMetrics) {
    session = with;
    metrics.complete(itsMetrics);
  }

  /** The application is shutting down, so the source ends although nobody has stopped it. */
  void interrupt() {
    isInterrupted = true;
  }

  /** Call it before {@link #stageEnded} if the stream was terminated, and has not ended itself. */
  void stageAborted(Throwable cause) {
    interrupt();
    ended.completeExceptionally(cause);
  }

  /**
   * Completes when the sources of closed partitions may complete. After an interruption, that would
   * pass a partial result off as a whole one, unless the application ends the outer source itself.
   */
  CompletionStage<Done> partitionsMayComplete() {
    return isInterrupted ? ended : CompletableFuture.completedFuture(Done.getInstance());
  }

  public void stageEnded(SourceEnd how) {
    ended.complete(Done.getInstance());
    hasFailed = how == SourceEnd.FAILED;
    if (session == null) {
      metrics.completeExceptionally(new IllegalStateException("The source has not started"));
      closed.complete(Done.getInstance());
    }
    tell(how);
    stopped.complete(Done.getInstance());
  }

  private void tell(SourceEnd how) {
    if (!closed.isDone()) {
      session.accept(how);
    }
  }

  /** Completed when the session is over. */
  public CompletableFuture<Done> closed() {
    return closed;
  }

  /** Completes the source, unless it has ended; the result completes with the source's stage. */
  public CompletionStage<Done> end(SourceEnd how) {
    isStopRequested = true;
    stopStage.accept(how);
    stopped.thenRun(() -> tell(how));
    return stopped.copy();
  }

  /** Completes when the session is over. */
  public CompletionStage<Done> isShutdown() {
    return closed.copy();
  }

  public CompletionStage<Map<MetricName, Metric>> metrics() {
    return metrics.thenApply(SourceMetrics::all);
  }

  /** Whether the application has stopped the source. */
  boolean isStopRequested() {
    return isStopRequested;
  }

  /** Whether the stage has ended with a failure, which its stream has therefore seen. */
  boolean hasFailed() {
    return hasFailed;
  }

  void sessionFailed(Throwable cause) {
    sessionFailure = sessionFailure == null ? cause : sessionFailure;
  }

  /** The error for an offset that arrives after the session's end. */
  RuntimeException closedError() {
    String advice =
        sessionFailure == null
            ? "Use drainAndShutdown, or raise the source's stop-timeout"
            : "It has failed with " + sessionFailure;
    return new IllegalStateException(
        "The source is closed, so its last records are not committed and will be read again. "
            + advice,
        sessionFailure);
  }
}
