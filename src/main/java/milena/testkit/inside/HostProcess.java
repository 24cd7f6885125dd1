package milena.testkit.inside;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import milena.testkit.Nodes;
import milena.testkit.process.Callee;
import org.slf4j.LoggerFactory;

/** Hosts the nodes of {@code milena-test} in a child process that exits with the test's JVM. */
public final class HostProcess {
  /** The system property with the least level of Milena's log lines. */
  private static final String LOG_PROPERTY = "milena.test.log";

  private static final long CLOSED_WITHIN_S = 3;

  private HostProcess() {}

  public static void main(String[] arguments) throws IOException {
    // Standard output carries the responses.
    System.setOut(System.err);
    HostDirectory directory = HostDirectory.create(Path.of(System.getProperty("java.io.tmpdir")));
    Logger log = (Logger) LoggerFactory.getLogger("milena");
    log.setLevel(Level.toLevel(System.getProperty(LOG_PROPERTY), Level.WARN));
    LocalHost host = new LocalHost(directory.path());
    Runtime.getRuntime().addShutdownHook(new Thread(() -> end(host, directory)));
    try {
      Callee.serve(Nodes.Host.class, host, System.in, new FileOutputStream(FileDescriptor.out));
    } finally {
      System.exit(0);
    }
  }

  /** Stops the nodes first, since they would create new files. */
  private static void end(LocalHost host, HostDirectory directory) {
    CompletableFuture.runAsync(host::closeAll)
        .orTimeout(CLOSED_WITHIN_S, TimeUnit.SECONDS)
        .exceptionally(failure -> null)
        .join();
    directory.delete();
  }
}
