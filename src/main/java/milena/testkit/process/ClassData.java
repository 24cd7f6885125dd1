package milena.testkit.process;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Maintains a bundle's class-data archive for this JVM version, which halves the startup time. If
 * there is none, the child lists the classes that it loads, and the archive is built from that
 * list.
 */
final class ClassData {
  /** After this time tests have used the nodes, so the list includes request handling classes. */
  private static final long LISTED_WITHIN_S = 10;

  /** Test runners kill a JVM whose exit takes half a minute. */
  private static final long EXIT_WAITS_MS = 20_000;

  private final Bundle bundle;
  private final Path archive;
  private final Path classes;
  private boolean isMissing;

  ClassData(Bundle bundle) {
    String jvm = System.getProperty("java.home") + " " + System.getProperty("java.vm.version");
    this.bundle = bundle;
    this.archive = bundle.cached().resolve(Integer.toHexString(jvm.hashCode()) + ".jsa");
    this.classes = Cache.unfinishedBeside(bundle.cached());
    this.isMissing = Files.notExists(archive);
  }

  /** The option for the child. */
  synchronized String option() {
    return isMissing ? "-XX:DumpLoadedClassList=" + classes : "-XX:SharedArchiveFile=" + archive;
  }

  /** Makes a missing archive soon. If the tests end before, their JVM waits for it. */
  synchronized void makeIfMissing() {
    if (!isMissing) {
      return;
    }
    isMissing = false;
    CountDownLatch exit = new CountDownLatch(1);
    Thread maker = ChildJvm.daemon("milena-test-class-data", () -> makeBy(exit));
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(
                () -> {
                  exit.countDown();
                  try {
                    maker.join(EXIT_WAITS_MS);
                    maker.interrupt();
                    maker.join();
                  } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                  }
                }));
  }

  private void makeBy(CountDownLatch exit) {
    Path made = Cache.unfinishedBeside(bundle.cached());
    try {
      exit.await(LISTED_WITHIN_S, TimeUnit.SECONDS);
      if (Files.notExists(archive) && dump(made)) {
        Files.move(made, archive, StandardCopyOption.ATOMIC_MOVE);
      }
    } catch (IOException e) {
      System.err.println(
          "Milena's nodes start slower than they could: can't create " + archive + ": " + e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      made.toFile().delete();
      classes.toFile().delete();
    }
  }

  private boolean dump(Path file) throws IOException, InterruptedException {
    Process process =
        ChildJvm.java(
                List.of(
                    "-Xshare:dump",
                    "-XX:SharedClassListFile=" + classes,
                    "-XX:SharedArchiveFile=" + file,
                    "-cp",
                    bundle.jar().toString()))
            .redirectErrorStream(true)
            .redirectOutput(Redirect.DISCARD)
            .start();
    try {
      return process.waitFor() == 0;
    } finally {
      process.destroyForcibly();
    }
  }
}
