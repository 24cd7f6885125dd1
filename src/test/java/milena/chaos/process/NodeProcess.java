package milena.chaos.process;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import milena.testing.Programs;
import milena.testing.ShortLivedNodes;

/** One node as a process, started and broken as often as wanted, on the data it left. */
public final class NodeProcess {
  /** The directory of the project, where {@code bin/milena} and {@code target} are. */
  public static final Path PROJECT =
      Path.of(System.getProperty("basedir", System.getProperty("user.dir")));

  public final int id;
  private final Place place;
  private final Path config;
  private final Path output;
  private Path release = PROJECT;
  private Process process;
  private long saidBefore;
  private boolean wanted;

  public NodeProcess(int id, Place place, Path config, Path output) {
    this.id = id;
    this.place = place;
    this.config = config;
    this.output = output;
  }

  /** The next start runs the release in this folder, with its {@code bin} and its jars. */
  public void use(Path directory) {
    release = directory;
  }

  public void start() {
    List<String> command =
        place.inside(
            id,
            List.of(
                release.resolve("bin/milena").toString(), "start", "--config", config.toString()));
    ProcessBuilder builder =
        Programs.command(command)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(output.toFile()));
    ShortLivedNodes.tune(builder);
    builder.environment().putAll(disk().environment());
    builder.environment().put("MILENA_HEAP", "256m");
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    try {
      saidBefore = Files.exists(output) ? Files.size(output) : 0;
      process = builder.start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    wanted = true;
  }

  /** Whether it has ended by itself since it was started. */
  public boolean endedByItself() {
    return wanted && !process.isAlive();
  }

  public int exitCode() {
    return process.exitValue();
  }

  public boolean isAlive() {
    return process != null && process.isAlive();
  }

  /** Whether the process has said that it serves. */
  public boolean isUp() {
    return hasSaid("Node " + id + " of cluster ");
  }

  /** Whether the process gave up waiting for its cluster. */
  public boolean gaveUpStarting() {
    return hasSaid("it did not join its cluster in time");
  }

  /** Every run reports a rollback of the metadata until it is accepted. */
  public boolean reportsRollback() {
    return hasSaid("milena cluster accept-rollback");
  }

  /** From now on, only later output counts for {@link #hasSaid} and {@link #isUp}. */
  public void skipOutput() throws IOException {
    saidBefore = Files.size(output);
  }

  public boolean hasSaid(String words) {
    return outputFrom(saidBefore).contains(words);
  }

  /** The output of all runs. */
  public String output() {
    return outputFrom(0);
  }

  private String outputFrom(long position) {
    try (InputStream in = Files.newInputStream(output)) {
      in.skipNBytes(position);
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Its end is what is wanted now. */
  public void mayEnd() {
    wanted = false;
  }

  public void kill() {
    wanted = false;
    process.destroyForcibly();
    await(180);
  }

  /** SIGTERM; the exit code, or -1 when it had to be killed after three minutes. */
  public int stop() {
    terminate();
    if (await(180)) {
      return process.exitValue();
    }
    kill();
    return -1;
  }

  public void terminate() {
    wanted = false;
    process.destroy();
  }

  public SlowDisk disk() {
    return new SlowDisk(output.resolveSibling("slow-fsync-" + id));
  }

  public void pause() {
    Shell.run("kill -STOP " + process.pid());
  }

  public void resume() {
    Shell.run("kill -CONT " + process.pid());
  }

  private boolean await(int seconds) {
    try {
      return process.waitFor(seconds, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }
}
