package milena.testkit.inside;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import milena.node.Libraries;
import milena.node.LogbackSetup;
import milena.node.logging.LogbackLevels;
import milena.testkit.Nodes;
import milena.testkit.process.Folders;

/** Runs the nodes of tests in this JVM. It is thread-safe. */
public final class LocalHost implements Nodes.Host {
  private final Path temporary;
  private final Set<LocalNodes> open = ConcurrentHashMap.newKeySet();

  /** The test kit calls this constructor by reflection. */
  public LocalHost() {
    this(Path.of(System.getProperty("java.io.tmpdir")));
    if (LogbackLevels.isUnconfigured()) {
      LogbackSetup.applyInProgram();
    }
  }

  /**
   * @param temporary gets a directory for each broker or cluster, until it is closed
   */
  LocalHost(Path temporary) {
    this.temporary = temporary;
  }

  @Override
  public Nodes start(Nodes.Plan plan) {
    Libraries.require();
    ListenerRules.check(plan);
    ClusterLayout layout = plan.roles() == null ? null : new ClusterLayout(plan);
    boolean isKept = plan.directory() != null;
    Path directory = isKept ? Path.of(plan.directory()) : newDirectory(plan);
    LocalNodes nodes =
        new LocalNodes(
            plan,
            layout,
            directory,
            closed -> {
              open.remove(closed);
              if (!isKept) {
                Folders.delete(directory);
              }
            });
    open.add(nodes);
    try {
      nodes.start();
      return nodes;
    } catch (RuntimeException | Error e) {
      nodes.close();
      throw e;
    }
  }

  private Path newDirectory(Nodes.Plan plan) {
    String prefix =
        plan.roles() == null
            ? "milena-test-" + ProcessHandle.current().pid() + "-"
            : "milena-cluster";
    try {
      return Files.createTempDirectory(temporary, prefix);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Ends the nodes that no test has closed. */
  void closeAll() {
    open.parallelStream().forEach(LocalNodes::close);
  }
}
