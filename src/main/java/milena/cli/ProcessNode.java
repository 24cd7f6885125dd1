package milena.cli;

import java.io.IOException;
import java.io.OutputStream;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import milena.common.threads.Threads;
import milena.node.MilenaNode;

/** Runs a node as the only task of its process. */
final class ProcessNode {
  /**
   * The system property that stops the node when its standard input ends. A parent process sets it
   * so that not even {@code kill -9} leaves its nodes running.
   */
  static final String STOPS_WITH_INPUT = "milena.stops-with-input";

  private ProcessNode() {}

  /**
   * Starts the node and waits until it ends. SIGTERM and SIGINT stop it cleanly, with exit code 0,
   * also while it waits for other nodes.
   *
   * @param started called when the node serves
   * @return the exit code if the node ended by itself
   */
  static int run(MilenaNode.Builder builder, Consumer<MilenaNode> started)
      throws InterruptedException {
    CountDownLatch ended = new CountDownLatch(1);
    CompletableFuture<MilenaNode> start = new CompletableFuture<>();
    Thread starter = Thread.currentThread();
    Thread stopper =
        new Thread(
            () -> {
              if (!start.isDone()) {
                starter.interrupt();
              }
              // Stop on this thread: a start that was nearly done leaves the other interrupted.
              MilenaNode up = start.exceptionally(failure -> null).join();
              boolean clean = up == null || up.stop();
              // After a signal the JVM exits with 143; a clean stop is a success.
              Runtime.getRuntime().halt(clean ? 0 : 1);
            },
            "milena-stop");
    Runtime.getRuntime().addShutdownHook(stopper);
    if (Boolean.getBoolean(STOPS_WITH_INPUT)) {
      Threads.start("milena-parent", ProcessNode::exitWithInput);
    }
    MilenaNode node;
    try {
      node = builder.onEnd(ended::countDown).start();
    } catch (RuntimeException | Error failure) {
      start.completeExceptionally(failure);
      withdraw(stopper);
      throw failure;
    }
    start.complete(node);
    started.accept(node);
    ReadyNotice.send(System.getenv("NOTIFY_SOCKET"));
    // Some tools wait for a specific line from another server's log.
    Optional.ofNullable(System.getenv("MILENA_READY_LINE")).ifPresent(System.out::println);
    ClassArchive.maintain();
    try {
      ended.await();
    } finally {
      withdraw(stopper);
    }
    node.stop();
    return 1;
  }

  private static void exitWithInput() {
    try {
      System.in.transferTo(OutputStream.nullOutputStream());
    } catch (IOException e) {
      // The parent has exited all the same.
    }
    System.exit(0);
  }

  /** Returns only if the process isn't being stopped. */
  static void withdraw(Thread stopper) throws InterruptedException {
    try {
      Runtime.getRuntime().removeShutdownHook(stopper);
    } catch (IllegalStateException stopping) {
      Thread.interrupted(); // by the shutdown hook, which ends the process
      Thread.currentThread().join();
    }
  }
}
