package milena.cli;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import milena.common.threads.Threads;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains the JVM's class-data archive, which halves the CPU time of a start and of a command.
 * {@code bin/milena} passes the archive to the JVM. The build makes one for its checkout. If there
 * is none, the first start lists the classes it loads. When the node serves, another process builds
 * the archive from that list, and from the build's list of the classes that a cluster loads.
 */
final class ClassArchive {
  /** The system property with the archive's path, whether the file exists or not. */
  static final String FILE_PROPERTY = "milena.archive";

  /** After this time clients have used the node, so the list includes request handling classes. */
  private static final long LISTED_WITHIN_S = 10;

  /** Environment variables from which the JVM also reads options. */
  private static final List<String> JVM_VARIABLES =
      List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS");

  /** The options that determine the object layout. An archive works with only one layout. */
  private static final String LAYOUT =
      "-Xmx.*|-XX:[+-]?(Use\\w+GC|UseComp\\w+|UnlockExperimentalVMOptions"
          + "|(MaxHeapSize|MaxRAM\\w*|ObjectAlignmentInBytes)=.*)";

  private static final Logger LOG = LoggerFactory.getLogger(ClassArchive.class);

  private final Path file;

  /** The JVM appends its process id to the name. */
  private final Path classes;

  private ClassArchive(Path file) {
    this.file = file;
    this.classes = Path.of(file + ".pid" + ProcessHandle.current().pid());
  }

  /** Builds the archive if it is missing, and deletes one that this JVM can't use. */
  static void maintain() {
    String file = System.getProperty(FILE_PROPERTY);
    if (file != null) {
      Threads.start("milena-class-archive", new ClassArchive(Path.of(file))::see);
    }
  }

  private void see() {
    try {
      if (Files.exists(classes)) {
        TimeUnit.SECONDS.sleep(LISTED_WITHIN_S);
        makeUnlessAnotherDoes();
      } else if (!Files.exists(file)) {
        LOG.info(
            "Startup is slower without a class-data archive: no permission to write {}.", file);
      } else if (!System.getProperty("java.vm.info").contains("sharing")) {
        Files.delete(file);
        LOG.info(
            "This start took longer: {} was made for another directory or JVM. The next"
                + " start replaces it.",
            file);
      }
    } catch (IOException e) {
      LOG.info(
          "Startup is slower without a class-data archive: can't replace {}: {}",
          file,
          e.toString());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void makeUnlessAnotherDoes() throws IOException, InterruptedException {
    try (FileChannel channel =
            FileChannel.open(
                Path.of(file + ".lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        FileLock lock = channel.tryLock()) {
      if (lock != null && !Files.exists(file)) {
        make();
      }
    } finally {
      Files.deleteIfExists(classes);
    }
  }

  /**
   * Runs bin/milena, which knows the JVM's options. It gives up when its standard input ends, which
   * happens when this process exits, however it does.
   */
  private void make() throws IOException, InterruptedException {
    String script = Path.of(System.getProperty("milena.home"), "bin", "milena").toString();
    ProcessBuilder command = new ProcessBuilder(script, "class-archive").redirectErrorStream(true);
    command.environment().keySet().removeAll(JVM_VARIABLES);
    command.environment().put("MILENA_CLASS_LIST", classes.toString());
    command.environment().put("MILENA_OPTS", layoutOptions());
    Process process = command.start();
    List<String> said = process.inputReader().lines().toList();
    if (process.waitFor() == 0) {
      LOG.info("Made {}: from now on, starts take half the time.", file);
    } else {
      LOG.info(
          "Startup is slower without a class-data archive: can't create {}: {}",
          file,
          said.isEmpty() ? "the JVM doesn't say why" : said.get(said.size() - 1));
    }
  }

  /** Leaves out all other options: agents and logs would take this node's ports and files. */
  private static String layoutOptions() {
    return ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
        .filter(option -> option.matches(LAYOUT))
        .collect(Collectors.joining(" "));
  }
}
