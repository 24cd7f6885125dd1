package milena.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import milena.common.Problem;
import milena.common.Problems;
import milena.record.NativeCodecs;
import org.apache.kafka.common.record.internal.CompressionType;

/** Netty and the codecs unpack native libraries from their jars. This class tells them where. */
public final class NativeLibraries {
  private static final List<String> DIRECTORY_PROPERTIES =
      List.of("org.xerial.snappy.tempdir", "ZstdTempFolder", "io.netty.native.workdir");

  private NativeLibraries() {}

  /**
   * Chooses another directory if the temporary one is read-only or mounted {@code noexec}. Call it
   * before Netty or a codec is used. A library's own system property takes precedence.
   *
   * @param logDirs the last resort, as they may be a container's only writable directories
   */
  public static void chooseDirectory(List<Path> logDirs) {
    if (canExecuteIn(Path.of(System.getProperty("java.io.tmpdir")))) {
      return;
    }
    Stream.concat(
            Stream.of(Path.of("/var/tmp"), Path.of(System.getProperty("user.home"))),
            logDirs.stream().map(NativeLibraries::existingPartOf))
        .filter(NativeLibraries::canExecuteIn)
        .findFirst()
        .ifPresent(
            directory ->
                DIRECTORY_PROPERTIES.forEach(
                    name -> System.getProperties().putIfAbsent(name, directory.toString())));
  }

  /** Loads the codecs while file descriptors are plentiful, and reports those that fail. */
  static Void loadCodecs(Problems problems) {
    int node = problems.nodeId();
    String text =
        "Broker %d cannot accept or compact %s batches. Restart it with -Djava.io.tmpdir=DIRECTORY in"
            + " MILENA_OPTS, naming a writable directory that is not mounted noexec. %s";
    for (CompressionType codec : CompressionType.values()) {
      NativeCodecs.failureOf(codec)
          .map(cause -> new Problem(Problem.Kind.OTHER, node, text.formatted(node, codec, cause)))
          .ifPresent(problem -> problems.report("codec " + codec, problem));
    }
    return null;
  }

  private static Path existingPartOf(Path directory) {
    Path parent = directory.toAbsolutePath().getParent();
    return parent == null || Files.exists(directory) ? directory : existingPartOf(parent);
  }

  private static boolean canExecuteIn(Path directory) {
    // Files.createTempFile would delay the start by loading the security providers.
    Path probe = directory.resolve("milena-probe" + ThreadLocalRandom.current().nextLong());
    try {
      Files.createFile(probe);
      boolean isExecutable = probe.toFile().setExecutable(true) && Files.isExecutable(probe);
      Files.delete(probe);
      return isExecutable;
    } catch (IOException e) {
      return false;
    }
  }
}
