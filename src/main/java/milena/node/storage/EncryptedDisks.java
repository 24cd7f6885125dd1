package milena.node.storage;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;
import milena.common.StartFailure;
import milena.common.config.BrokerConfig;
import milena.common.config.LocalConfig;
import milena.log.disk.DiskEncryption;
import milena.metrics.Family;
import milena.metrics.Family.Kind;
import milena.metrics.Metrics;
import milena.metrics.Samples;
import milena.node.settings.NodeConfig;

/** Checks at start-up which of a node's directories are on encrypted disks. */
public final class EncryptedDisks implements Metrics.Source {
  private static final Family ENCRYPTED =
      Family.own(
          Kind.GAUGE,
          "milena_log_directory_encrypted",
          "1 if the disk of a log directory is encrypted, 0 if not, -1 if unknown.",
          "directory");

  private final Map<Path, DiskEncryption> directories = new LinkedHashMap<>();

  private EncryptedDisks() {}

  /**
   * Looks at the disks. Call it before anything is written there: the mount point of a volume that
   * wasn't opened looks like a new disk, and would get all replicas in plaintext.
   *
   * @throws StartFailure when the settings require encrypted disks, and one isn't
   */
  public static EncryptedDisks check(BrokerConfig config, LocalConfig local) {
    EncryptedDisks disks = new EncryptedDisks();
    if (config.isBroker()) {
      config.directories().logs().forEach(disks::look);
    }
    if (config.isController()) {
      disks.look(config.directories().metadata());
    }
    if (local.flag(NodeConfig.REQUIRE_ENCRYPTED_DISKS)) {
      disks.directories.forEach(EncryptedDisks::require);
    }
    return disks;
  }

  private void look(Path directory) {
    directories.computeIfAbsent(directory, DiskEncryption::of);
  }

  private static void require(Path directory, DiskEncryption disk) {
    if (disk != DiskEncryption.YES) {
      throw new StartFailure(
          "The disk of %s is %s, and %s is set: open and mount its encrypted volume first."
              .formatted(directory, disk, NodeConfig.REQUIRE_ENCRYPTED_DISKS));
    }
  }

  @Override
  public void read(Samples samples) {
    directories.forEach((path, disk) -> samples.add(ENCRYPTED, disk.number(), path.toString()));
  }

  /** Each directory with its disk, for the log. */
  @Override
  public String toString() {
    return directories.entrySet().stream()
        .map(each -> "%s (disk %s)".formatted(each.getKey(), each.getValue()))
        .collect(Collectors.joining(", "));
  }
}
