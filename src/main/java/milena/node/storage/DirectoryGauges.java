package milena.node.storage;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.util.List;
import milena.broker.partition.ReplicaDirectory;
import milena.metrics.Family;
import milena.metrics.Family.Kind;
import milena.metrics.Metrics;
import milena.metrics.Samples;

/** Publishes the state and the free space of a broker's log directories as metrics. */
public record DirectoryGauges(List<ReplicaDirectory> directories) implements Metrics.Source {
  private static final Family OFFLINE_COUNT =
      Family.gauge(
          "kafka.log",
          "LogManager",
          "OfflineLogDirectoryCount",
          "Log directories that have failed.");
  private static final Family OFFLINE =
      Family.gauge(
          "kafka.log",
          "LogManager",
          "LogDirectoryOffline",
          "1 if the log directory has failed.",
          "logDirectory");
  private static final Family FREE =
      Family.own(
          Kind.GAUGE,
          "milena_log_directory_free_bytes",
          "Free space on the disk of a log directory.",
          "directory");
  private static final Family TOTAL =
      Family.own(
          Kind.GAUGE,
          "milena_log_directory_total_bytes",
          "Size of the disk of a log directory.",
          "directory");

  @Override
  public void read(Samples samples) {
    int offline = 0;
    for (ReplicaDirectory directory : directories) {
      String path = directory.path().toString();
      offline += directory.isOnline() ? 0 : 1;
      samples.add(OFFLINE, directory.isOnline() ? 0 : 1, path);
      if (directory.isOnline()) {
        try {
          FileStore disk = Files.getFileStore(directory.path());
          samples.add(FREE, disk.getUsableSpace(), path);
          samples.add(TOTAL, disk.getTotalSpace(), path);
        } catch (IOException e) {
          // The first write that fails takes the directory offline.
        }
      }
    }
    samples.add(OFFLINE_COUNT, offline);
  }
}
