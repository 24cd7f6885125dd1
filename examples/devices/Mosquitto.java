import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import milena.node.FreePorts;
import org.apache.kafka.common.utils.Utils;

/** The MQTT broker: a process on a free port of 127.0.0.1, with a temporary directory. */
final class Mosquitto {
  /** Room for a payload and its name. A client that sends more is disconnected. */
  private static final int PACKET_MAX_BYTES = Bridge.PAYLOAD_MAX_BYTES + 1_000;

  private static final String SETTINGS =
      """
      listener %d 127.0.0.1
      allow_anonymous true
      set_tcp_nodelay true
      max_packet_size %d
      # Keep sessions and their messages over a restart.
      persistence true
      # Beyond this many for one client, mosquitto acknowledges and drops. Its default is 1,000.
      max_queued_messages 100000
      # Started by root, it would become a user that can't write to its directory.
      user %s
      """;

  private final Path program;
  private final Path directory = Files.createTempDirectory("mosquitto-");
  private final int port = FreePorts.some(1).get(0);
  private Process process;

  Mosquitto(Path program) throws IOException {
    this.program = program;
    Files.writeString(
        directory.resolve("mosquitto.conf"),
        SETTINGS.formatted(port, PACKET_MAX_BYTES, System.getProperty("user.name")));
  }

  /** Looks for the program, also in the sbin directories, which only root has in its path. */
  static Optional<Path> find() {
    String path = System.getenv("PATH") + ":/usr/sbin:/usr/local/sbin";
    return Stream.of(path.split(File.pathSeparator))
        .map(entry -> Path.of(entry, "mosquitto").toAbsolutePath())
        .filter(Files::isExecutable)
        .findFirst();
  }

  int port() {
    return port;
  }

  /** Returns when the broker listens. */
  synchronized void start() throws IOException, InterruptedException {
    File log = directory.resolve("mosquitto.log").toFile();
    process =
        new ProcessBuilder(program.toString(), "-c", "mosquitto.conf")
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log)
            .start();
    while (!listens()) {
      if (process.waitFor(20, TimeUnit.MILLISECONDS)) {
        throw new IOException("mosquitto has ended: see " + log);
      }
    }
  }

  /** Stops the broker, which saves its sessions first. */
  synchronized void stop() {
    process.destroy();
    process.onExit().join();
  }

  /** Stops the broker and deletes its directory. */
  void close() {
    stop();
    try {
      Utils.delete(directory.toFile());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private boolean listens() {
    try {
      new Socket("127.0.0.1", port).close();
      return true;
    } catch (IOException refused) {
      return false;
    }
  }
}
