package milena.node.storage;

import java.util.List;
import java.util.Optional;
import milena.broker.partition.ReplicaDirectory;
import milena.log.disk.DiskSpace;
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
      Optional<DiskSpace.Usage> usage = directory.space().usage();
      if (directory.isOnline() && usage.isPresent()) {
        samples.add(FREE, usage.get().freeBytes(), path);
        samples.add(TOTAL, usage.get().totalBytes(), path);
      }
    }
    samples.add(OFFLINE_COUNT, offline);
  }
}
