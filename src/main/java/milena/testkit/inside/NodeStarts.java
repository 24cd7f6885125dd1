package milena.testkit.inside;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import milena.common.Seconds;
import milena.common.threads.Threads;
import milena.node.LocalTimeouts;
import milena.testkit.Nodes.Plan;
import milena.testkit.process.ChildJvm;

/**
 * Starts the nodes of one broker or cluster in parallel, since they wait for one another. If one
 * fails, or not all are up in time, the other starts are given up.
 */
final class NodeStarts {
  private static final String TIMEOUT_SETTING = "server.max.startup.time.ms";
  private static final Duration USUAL_TIMEOUT = Duration.ofMinutes(1);
  private static final Duration OVERLOADED_TIMEOUT = Duration.ofMinutes(5);

  /** Time for interrupted starts to clean up. */
  private static final Duration UNDONE_WITHIN = Duration.ofSeconds(20);

  private final Map<String, String> defaults = new HashMap<>();
  private final long timeoutMs;

  private record Start(int id, Thread thread, CompletableFuture<Void> up) {}

  NodeStarts(Plan plan) {
    // A single node waits for no other, so its start is spared the measurement.
    LocalTimeouts timeouts = plan.roles() == null ? null : LocalTimeouts.measure();
    boolean isOverloaded = timeouts != null && timeouts.isOverloaded();
    timeoutMs = timeoutMs(plan, isOverloaded ? OVERLOADED_TIMEOUT : USUAL_TIMEOUT);
    if (timeouts != null) {
      defaults.putAll(timeouts.settings());
      if (!isOverloaded) {
        defaults.putAll(LocalTimeouts.SHORT_SESSION);
      }
      defaults.put(
          "initial.broker.registration.timeout.ms", "" + Math.min(timeoutMs, Integer.MAX_VALUE));
    }
  }

  private static long timeoutMs(Plan plan, Duration otherwise) {
    String property =
        System.getProperty(ChildJvm.START_TIMEOUT_PROPERTY, "" + otherwise.toMillis());
    String given = plan.settings().getOrDefault(TIMEOUT_SETTING, property).strip();
    try {
      return Long.parseLong(given);
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException(
          "%s and %s must be a number of milliseconds, not '%s'"
              .formatted(TIMEOUT_SETTING, ChildJvm.START_TIMEOUT_PROPERTY, given));
    }
  }

  /** The timeouts that suit this machine, for settings that the test leaves open. */
  Map<String, String> defaults() {
    return defaults;
  }

  /**
   * Returns when all nodes are up.
   *
   * @param start starts a node and waits until it serves; when interrupted, it throws an exception
   *     that says what the node was waiting for
   * @throws RuntimeException the first node's exception, or a timeout
   */
  void run(List<Integer> ids, IntConsumer start) {
    CompletableFuture<Void> failed = new CompletableFuture<>();
    List<Start> starts = ids.stream().map(id -> begin(id, start, failed)).toList();
    CompletableFuture<Void> all =
        CompletableFuture.allOf(starts.stream().map(Start::up).toArray(CompletableFuture[]::new));
    try {
      CompletableFuture.anyOf(all, failed).get(timeoutMs, TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      giveUp(starts);
      throw e.getCause() instanceof RuntimeException cause
          ? cause
          : new IllegalStateException(e.getCause());
    } catch (TimeoutException e) {
      giveUp(starts);
      throw new IllegalStateException(explain(ids, starts), e);
    } catch (InterruptedException e) {
      giveUp(starts);
      Thread.currentThread().interrupt();
      throw new IllegalStateException("Interrupted while the nodes " + ids + " started", e);
    }
  }

  private static Start begin(int id, IntConsumer start, CompletableFuture<Void> failed) {
    CompletableFuture<Void> up = new CompletableFuture<>();
    Thread thread =
        Threads.start(
            "milena-cluster-start-" + id,
            () -> {
              try {
                start.accept(id);
                up.complete(null);
              } catch (Throwable e) {
                failed.completeExceptionally(e);
                up.completeExceptionally(e);
              }
            });
    return new Start(id, thread, up);
  }

  private String explain(List<Integer> ids, List<Start> starts) {
    return "Not all of the nodes %s were up within %s.%n%s%n%sTo wait longer, set %s for the nodes, or the system property %s."
        .formatted(
            ids,
            Seconds.text(Duration.ofMillis(timeoutMs)),
            starts.stream()
                .map(NodeStarts::outcome)
                .collect(Collectors.joining(System.lineSeparator())),
            LocalTimeouts.measure().isOverloaded()
                ? "This machine is overloaded, so the nodes are probably just slow. "
                : "",
            TIMEOUT_SETTING,
            ChildJvm.START_TIMEOUT_PROPERTY);
  }

  private static String outcome(Start start) {
    return "  Node %d: %s"
        .formatted(
            start.id(),
            start
                .up()
                .handle((up, failure) -> failure == null ? "It was up." : failure.getMessage())
                .getNow("It was waiting for its actor system to start, and has not stopped yet."));
  }

  /** Waits even if this thread was interrupted, so that no node is left running. */
  private static void giveUp(List<Start> starts) {
    boolean interrupted = Thread.interrupted();
    starts.forEach(start -> start.thread().interrupt());
    try {
      for (Start start : starts) {
        start.thread().join(UNDONE_WITHIN.toMillis());
      }
    } catch (InterruptedException e) {
      interrupted = true;
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
