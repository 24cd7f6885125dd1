package milena.node;

import static org.junit.Assert.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import milena.it.fixture.Await;
import milena.node.network.NodeSystem;
import milena.node.settings.Settings;
import milena.testing.Slow;
import org.junit.Assert;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** A node that still waits for its controllers. */
@Category(Slow.class)
public class GivenUpStartIT extends JUnitSuite {
  private static final int TIMEOUT_SECONDS = 180;

  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  @Test
  public void aStartEndsAtOnceWhenItIsGivenUp() throws Exception {
    RunningNode node = lonely();
    CompletableFuture<Void> started = CompletableFuture.runAsync(node::start);
    node.giveUp();
    ExecutionException failure =
        Assert.assertThrows(
            ExecutionException.class, () -> started.get(TIMEOUT_SECONDS, TimeUnit.SECONDS));
    assertTrue(failure.toString(), failure.getCause() instanceof CannotStart);
    assertTrue(failure.toString(), failure.getMessage().contains("stopped while it was starting"));
  }

  /** As SIGTERM does it to the thread that starts a node. */
  @Test
  public void anInterruptLeavesNoStackTrace() throws Exception {
    PrintStream before = System.err;
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    FutureTask<Void> start = new FutureTask<>(lonely()::start, null);
    Thread starter = new Thread(start);
    System.setErr(new PrintStream(printed, true, StandardCharsets.UTF_8));
    try {
      starter.start();
      Await.until(
          "the actor system starts", () -> runs(NodeSystem.class) || runs(StartupWait.class));
      starter.interrupt();
      Assert.assertThrows(
          ExecutionException.class, () -> start.get(TIMEOUT_SECONDS, TimeUnit.SECONDS));
    } finally {
      System.setErr(before);
    }
    String text = printed.toString(StandardCharsets.UTF_8);
    Assert.assertFalse(text, text.contains("InterruptedException"));
  }

  @Test
  public void anInterruptDuringFileAccessIsNoDiskFailure() throws Exception {
    RunningNode node = lonely();
    Thread.currentThread().interrupt();
    try {
      String message = Assert.assertThrows(CannotStart.class, node::start).getMessage();
      assertTrue(message, message.startsWith("The start was given up. It was waiting for "));
    } finally {
      Thread.interrupted();
    }
  }

  private static boolean runs(Class<?> code) {
    return Thread.getAllStackTraces().values().stream()
        .flatMap(Arrays::stream)
        .anyMatch(frame -> frame.getClassName().equals(code.getName()));
  }

  @Test
  public void aNewClusterSaysInOneLineForWhomItWaits() {
    int port = FreePorts.withOffsets(0, 1, 2);
    RunningNode node =
        new RunningNode(
            Settings.of(
                Map.of(
                    "process.roles",
                    "controller",
                    "node.id",
                    "1",
                    "listeners",
                    "CONTROLLER://127.0.0.1:" + port,
                    "controller.listener.names",
                    "CONTROLLER",
                    "controller.quorum.voters",
                    "1@127.0.0.1:%d,2@127.0.0.1:%d,3@127.0.0.1:%d"
                        .formatted(port, port + 1, port + 2),
                    "log.dirs",
                    folder.getRoot().getPath())),
            ClientFilter.NONE,
            () -> {},
            () -> {});
    CompletableFuture<Void> started = CompletableFuture.runAsync(node::start);
    try {
      Await.until(
          "it says so",
          () -> node.awaited().orElse("").contains("waits for the controllers [2, 3]"));
    } finally {
      node.giveUp();
      started.exceptionally(givenUp -> null).join();
    }
  }

  private RunningNode lonely() {
    int nobodyListens = FreePorts.withOffsets(0);
    return new RunningNode(
        Settings.of(
            Map.of(
                "process.roles", "broker",
                "node.id", "2",
                "listeners", "PLAINTEXT://127.0.0.1:0",
                "controller.listener.names", "CONTROLLER",
                "controller.quorum.voters", "1@127.0.0.1:" + nobodyListens,
                // The broker would wait this long.
                "initial.broker.registration.timeout.ms", "" + 20_000 * TIMEOUT_SECONDS,
                "log.dirs", folder.getRoot().getPath())),
        ClientFilter.NONE,
        () -> {},
        () -> {});
  }
}
