package milena.node;

import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.util.AbstractMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import milena.node.settings.Settings;
import milena.testing.Slow;
import org.junit.Assert;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** A node that is removed from its cluster or stopped at the worst moment of a start. */
@Category(Slow.class)
public class SelfRestartIT extends JUnitSuite {
  private static final int TIMEOUT_SECONDS = 120;

  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  private final AtomicBoolean ended = new AtomicBoolean();

  private Map<String, String> alone() {
    return Map.of(
        "process.roles", "broker,controller",
        "node.id", "1",
        "listeners", "PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
        "controller.listener.names", "CONTROLLER",
        "controller.quorum.voters", "1@127.0.0.1:1",
        "log.dirs", folder.getRoot().toString());
  }

  /** Settings that run an action each time a run reads them. */
  private static final class Watched extends AbstractMap<String, String> {
    private final Map<String, String> settings;
    private final AtomicReference<Runnable> onNextRead = new AtomicReference<>(() -> {});

    Watched(Map<String, String> settings) {
      this.settings = new HashMap<>(settings);
    }

    @Override
    public Set<Entry<String, String>> entrySet() {
      onNextRead.getAndSet(() -> {}).run();
      return settings.entrySet();
    }
  }

  @Test
  public void aNodeThatIsStoppedBeforeItsRestartStaysStopped() throws Exception {
    Settings given = Settings.of(alone());
    Watched watched = new Watched(given.broker());
    NodeRuns runs =
        NodeRuns.start(
            new Settings(watched, given.config(), Map.of(), List.of()),
            ClientFilter.NONE,
            () -> ended.set(true));
    RunningNode first = runs.current();
    CompletableFuture<Boolean> stopped = new CompletableFuture<>();
    CountDownLatch told = new CountDownLatch(1);
    watched.onNextRead.set(
        () -> {
          Thread stopping =
              new Thread(
                  () -> {
                    try {
                      stopped.complete(runs.stop());
                    } catch (Throwable e) {
                      stopped.completeExceptionally(e);
                    }
                  },
                  "stopping");
          stopping.start();
          awaitWaiting(stopping, runs); // it waits for the restarting run
          told.countDown();
        });
    first.removed();
    assertTrue("it never restarts", told.await(TIMEOUT_SECONDS, TimeUnit.SECONDS));
    stopped.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    Assert.assertSame("no other run has taken its place", first, runs.current());
    assertFalse("a requested stop is not reported", ended.get());
    // Its directory is unlocked.
    MilenaNode.builder().dataDir(folder.getRoot().toPath()).start().stop();
  }

  @Test
  public void aNodeThatIsRemovedAsItStartsDoesNotKeepRunning() throws Exception {
    AtomicBoolean restarted = new AtomicBoolean();
    RunningNode run =
        new RunningNode(
            Settings.of(alone()),
            ClientFilter.NONE,
            () -> ended.set(true),
            () -> restarted.set(true));
    CompletableFuture<Void> started = new CompletableFuture<>();
    Thread starting =
        new Thread(
            () -> {
              try {
                run.start();
                started.complete(null);
              } catch (Throwable e) {
                started.completeExceptionally(e);
              }
            },
            "starting");
    synchronized (run.state()) {
      starting.start();
      awaitWaiting(starting, run.state()); // it serves, but is not yet marked as started
      run.removed();
    }
    ExecutionException rejected =
        Assert.assertThrows(
            ExecutionException.class, () -> started.get(TIMEOUT_SECONDS, TimeUnit.SECONDS));
    assertTrue(rejected.toString(), rejected.getCause() instanceof CannotStart);
    assertTrue("the next run may start", run.isRemoved());
    assertFalse("the failed start is the only report", restarted.get());
    assertFalse(ended.get());
    MilenaNode.builder().dataDir(folder.getRoot().toPath()).start().stop();
  }

  /** Returns when the thread waits for an object's monitor. */
  private static void awaitWaiting(Thread thread, Object monitor) {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
    while (true) {
      ThreadInfo now = ManagementFactory.getThreadMXBean().getThreadInfo(thread.getId());
      if (now != null
          && now.getThreadState() == Thread.State.BLOCKED
          && now.getLockInfo().getIdentityHashCode() == System.identityHashCode(monitor)) {
        return;
      }
      assertTrue(thread + " never comes there: " + now, System.nanoTime() < deadline);
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
    }
  }
}
