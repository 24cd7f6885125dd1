package milena.node.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import milena.metrics.Family;
import milena.metrics.Metrics;
import milena.metrics.Samples;

/** Publishes the process's disk I/O counters as metrics, on Linux only. */
public final class DiskTraffic implements Metrics.Source {
  private static final Path COUNTS = Path.of("/proc/self/io");

  /** By the names in that file. */
  private static final Map<String, Family> FAMILIES =
      Map.of(
          "read_bytes", gauge("read-bytes", "Bytes read from disks so far."),
          "write_bytes", gauge("write-bytes", "Bytes written to disks so far."),
          "rchar", gauge("rchar", "Bytes that system calls have read, also from the page cache."),
          "wchar", gauge("wchar", "Bytes that system calls have written."),
          "syscr", gauge("syscr", "System calls that have read."),
          "syscw", gauge("syscw", "System calls that have written."),
          "cancelled_write_bytes",
              gauge("cancelled-write-bytes", "Bytes deleted before they reached a disk."));

  private static Family gauge(String name, String help) {
    return Family.gauge("kafka.server", "KafkaServer", "linux-disk-" + name, help);
  }

  @Override
  public void read(Samples samples) {
    try {
      for (String line : Files.readAllLines(COUNTS)) {
        String[] count = line.split(": ");
        Family family = FAMILIES.get(count[0]);
        if (family != null) {
          samples.add(family, Long.parseLong(count[1]));
        }
      }
    } catch (IOException e) {
      // Another system, or a container that hides the counts.
    }
  }
}
