package milena.tiering.store;

import java.io.IOException;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import milena.common.Problem;
import milena.common.Problems;
import milena.metrics.Family;
import milena.metrics.Metrics;
import milena.metrics.Samples;

/**
 * Combines all failing calls to remote storage into one health problem. The problem is raised when
 * the same operation has failed twice, or a call is overdue. It clears when all such operations
 * have succeeded or are no longer retried. Neither a single failure nor an unrelated success
 * therefore makes it flap. This class is thread-safe.
 */
public final class StoreHealth implements Metrics.Source {
  /** A call that remote storage keeps waiting for this long counts as failed, however it ends. */
  static final long OVERDUE_MS = 30_000;

  /** The problem outlasts its last failure by this. */
  static final long QUIET_MS = 2_000;

  /** The shortest interval between changes of the problem's message, each of which is logged. */
  static final long RETELL_MS = 15_000;

  /**
   * An operation without a new failure for this long is no longer retried. Leaders back off for
   * less.
   */
  private static final long FORGET_MS = 120_000;

  /** Failures of further work aren't noted until some of these have ended. */
  private static final int FAILURES_MAX = 1_000;

  private static final Family FAILING =
      Family.own(
          Family.Kind.GAUGE,
          "milena_tier_store_failing",
          "1 while this node reports that its calls to remote storage fail.");

  private static final String KEY = "tiered store";
  private static final String LOST_ADVICE =
      " (put it back, or delete its records with 'milena topics skip-gap', which keeps all others)";
  private static final String SLOW = "it is too slow, or hangs: a call has taken more than 30 s";

  /** The kind of operation. */
  enum Work {
    LIST("lists"),
    COPY("writes"),
    VERIFY("read-backs of uploads"),
    READ("reads"),
    DELETE("deletions");

    private final String calls;

    Work(String calls) {
      this.calls = calls;
    }
  }

  private record Task(Work work, Object subject) {}

  private record Failure(String reason, long atMs, boolean counts) {}

  private final String store;
  private final Problems problems;
  private final LongSupplier clockMs;
  private final Set<Call> running = ConcurrentHashMap.newKeySet();
  private final Map<Task, Failure> failures = new LinkedHashMap<>();
  private boolean isReported;
  private long troubledMs;
  private long toldMs;
  private String told;

  /**
   * @param clockMs never goes back
   */
  public StoreHealth(String store, Problems problems, LongSupplier clockMs) {
    this.store = store;
    this.problems = problems;
    this.clockMs = clockMs;
  }

  /** One call to remote storage, for the thread that makes it. */
  final class Call {
    private static final long PAUSED = Long.MAX_VALUE;

    private final Task task;
    private volatile long sinceMs = clockMs.getAsLong();

    private Call(Task task) {
      this.task = task;
    }

    /**
     * Wraps a throttle, so that its waits count as progress and not as latency of remote storage.
     */
    TransferThrottle during(TransferThrottle pace) {
      return bytes -> {
        sinceMs = PAUSED;
        pace.await(bytes);
        sinceMs = clockMs.getAsLong();
      };
    }

    private boolean isOverdue(long nowMs) {
      long since = sinceMs;
      return since != PAUSED && nowMs - since > OVERDUE_MS;
    }
  }

  interface Action<T> {
    T in(Call call) throws IOException;
  }

  /**
   * Runs a call to remote storage.
   *
   * @param subject equal in a call that repeats this one
   */
  <T> T watch(Work work, Object subject, Action<T> action) throws IOException {
    Call call = new Call(new Task(work, subject));
    running.add(call);
    try {
      T result = action.in(call);
      note(call, call.isOverdue(clockMs.getAsLong()) ? SLOW : null);
      return result;
    } catch (StoreException e) {
      boolean isLost = e instanceof StoreException.Missing && work == Work.READ;
      note(call, e.getMessage() + (isLost ? LOST_ADVICE : ""));
      throw e;
    } finally {
      running.remove(call);
    }
  }

  /** Other work has shown that this work no longer fails. */
  synchronized void succeeded(Work work, Object subject) {
    failures.remove(new Task(work, subject));
  }

  /**
   * @param reason null for a success
   */
  private synchronized void note(Call call, String reason) {
    if (reason == null) {
      failures.remove(call.task);
      return;
    }
    long nowMs = clockMs.getAsLong();
    boolean isRepeated = failures.containsKey(call.task);
    if (isRepeated || failures.size() < FAILURES_MAX) {
      failures.put(call.task, new Failure(reason, nowMs, isRepeated || call.isOverdue(nowMs)));
    }
  }

  /** Brings the node's problems up to date. Call it every second or so. */
  public synchronized void check() {
    long nowMs = clockMs.getAsLong();
    failures.values().removeIf(failure -> nowMs - failure.atMs() > FORGET_MS);
    Map<Task, String> troubled = new LinkedHashMap<>();
    failures.forEach(
        (task, failure) -> {
          if (failure.counts()) {
            troubled.put(task, failure.reason());
          }
        });
    running.stream()
        .filter(call -> call.isOverdue(nowMs))
        .forEach(call -> troubled.putIfAbsent(call.task, SLOW));
    if (!troubled.isEmpty()) {
      report(troubled, nowMs);
    } else if (isReported && nowMs - troubledMs >= QUIET_MS) {
      isReported = false;
      problems.end(KEY, "Calls to remote storage " + store + " no longer fail.");
    }
  }

  private void report(Map<Task, String> troubled, long nowMs) {
    Set<Work> works = EnumSet.noneOf(Work.class);
    troubled.keySet().forEach(task -> works.add(task.work()));
    String text =
        "Node %d can't use remote storage %s: %s. Its %s fail, and it retries.%s"
            .formatted(
                problems.nodeId(),
                store,
                troubled.values().iterator().next(),
                works.stream().map(work -> work.calls).collect(Collectors.joining(" and ")),
                meaning(works));
    troubledMs = nowMs;
    if (!isReported || !text.equals(told) && nowMs - toldMs >= RETELL_MS) {
      problems.report(KEY, new Problem(kind(works), problems.nodeId(), text));
      isReported = true;
      told = text;
      toldMs = nowMs;
    }
  }

  @Override
  public synchronized void read(Samples samples) {
    samples.add(FAILING, isReported ? 1 : 0);
  }

  private static Problem.Kind kind(Set<Work> works) {
    if (works.contains(Work.READ)) {
      return Problem.Kind.UNREADABLE;
    }
    return works.equals(Set.of(Work.DELETE))
        ? Problem.Kind.TIERED_STORE
        : Problem.Kind.UPLOAD_STALLED;
  }

  private static String meaning(Set<Work> works) {
    boolean lists = works.contains(Work.LIST);
    return (lists || works.contains(Work.COPY) || works.contains(Work.VERIFY)
            ? " Producers continue and no segment is deleted before its upload, so watch its disks."
            : "")
        + (lists || works.contains(Work.READ) ? " Consumers of old records wait." : "")
        + (works.contains(Work.DELETE) ? " Expired segments stay in remote storage." : "");
  }
}
