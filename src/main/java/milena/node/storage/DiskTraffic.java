package milena.node.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import milena.metrics.Family;
import milena.metrics.Metrics;
import milena.metrics.Samples;

/** Shows what the process has read from disks and written to them, as far as Linux tells. */
public final class DiskTraffic implements Metrics.Source {
  private static final Path COUNTS = Path.of("/proc/self/io");
  private static final Family READ =
      Family.gauge(
          "kafka.server", "KafkaServer", "linux-disk-read-bytes", "Bytes read from disks so far.");
  private static final Family WRITTEN =
      Family.gauge(
          "kafka.server",
          "KafkaServer",
          "linux-disk-write-bytes",
          "Bytes written to disks so far.");

  @Override
  public void read(Samples samples) {
    try {
      for (String line : Files.readAllLines(COUNTS)) {
        String[] count = line.split(": ");
        if (count[0].equals("read_bytes")) {
          samples.add(READ, Long.parseLong(count[1]));
        } else if (count[0].equals("write_bytes")) {
          samples.add(WRITTEN, Long.parseLong(count[1]));
        }
      }
    } catch (IOException e) {
      // Another system, or a container that hides the counts.
    }
  }
}
