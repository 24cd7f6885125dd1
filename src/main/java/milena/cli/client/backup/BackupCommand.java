package milena.cli.client.backup;

import static milena.cli.client.Results.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import milena.cli.client.ClientCommand;
import milena.cli.client.ClusterOptions;
import milena.cli.client.CommandFailure;
import milena.cli.client.Progress;
import milena.cli.client.UsageError;
import milena.cli.client.keys.KeyOptions;
import milena.common.FileErrors;
import milena.log.disk.DurableFiles;
import milena.log.disk.LogDirectory;
import milena.log.disk.LogFiles;
import milena.log.disk.PrivateDirectory;
import milena.metadata.ClusterImage;
import milena.metadata.format.ImageCodec;
import milena.node.Restore;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Copies a running cluster into a directory, from which {@code milena restore} makes a new one. */
@Command(
    name = "backup",
    description = {
      "Copies a running cluster into a directory: topics, records with their offsets, groups with",
      "their positions, settings, access rules and quotas, all as of one moment. Repeated with the",
      "same directory, it copies what is new."
    },
    footer = {"", "Example:", "  milena backup /backup/monday -b milena-1:9092"})
public final class BackupCommand extends ClientCommand {
  @Parameters(paramLabel = "DIRECTORY", description = "Where to put the copy.")
  private Path directory;

  @Option(
      names = "--users-from",
      paramLabel = "FILE",
      description = {
        "The settings of a controller on this machine. Its files have the users who log in with",
        "SCRAM and the delegation tokens, which no client can read. Without it, the backup has",
        "none."
      })
  private Path controller;

  @Option(
      names = "--key",
      paramLabel = "NAME",
      description = "Encrypts the records of all topics in the copy with this key of --key-file.")
  private Optional<String> keyName = Optional.empty();

  @Mixin private KeyOptions keys;

  @Override
  protected void run() {
    if (keyName.isEmpty() && keys.isGiven()) {
      throw new UsageError("Say with --key which key of the file encrypts the copy.");
    }
    BackupKey key = new BackupKey(keyName.map(keys::key));
    long nowMs = System.currentTimeMillis();
    Progress progress = new Progress(err());
    Admin admin = admin();
    try {
      // Positions first: what they point at is then in the copy.
      Map<String, Map<TopicPartition, OffsetAndMetadata>> positions = positions(admin);
      BackupMetadata metadata = BackupMetadata.read(admin, controller, keyName.isPresent(), nowMs);
      requireOwn(metadata.image());
      if (keyName.isEmpty() && BackupKey.isEncrypted(directory)) {
        throw new CommandFailure(
            directory + " has an encrypted copy: give --key, or a new directory for a plain one.");
      }
      if (keyName.isEmpty() && !metadata.encrypted().isEmpty()) {
        warnOfClear(metadata.encrypted());
      }
      PrivateDirectory.create(directory);
      try (LogDirectory backup = LogDirectory.open(directory)) {
        RecordsCopy records = new RecordsCopy(backup, metadata, key, progress, nowMs);
        byte[] image = ImageCodec.encode(metadata.image());
        DurableFiles.replace(directory.resolve(Restore.IMAGE), image, true);
        try (var consumer = consumer()) {
          records.run(consumer, cluster.timeoutSeconds());
        }
        try (GroupsCopy groups = new GroupsCopy(backup, metadata, nowMs)) {
          for (var group : positions.entrySet()) {
            groups.add(group.getKey(), group.getValue());
          }
        }
        backup.markCleanShutdown(-1);
      }
      progress.end();
      tell(
          "Copied %,d new records; %d topics and %d groups are in %s."
              .formatted(
                  progress.count(), metadata.image().topics().size(), positions.size(), directory),
          Map.of("records", progress.count()));
    } catch (LogDirectory.InUseException e) {
      throw new CommandFailure("Another command is using " + directory + ".");
    } catch (IOException e) {
      throw new CommandFailure("The backup has failed: " + FileErrors.reason(e) + ".");
    }
  }

  private void warnOfClear(List<String> topics) {
    err()
        .printf(
            "milena: warning: These topics are encrypted, but their copy is in clear: %s. Encrypt"
                + " it with --key NAME --key-file FILE.%n",
            String.join(", ", topics));
    err().flush();
  }

  private KafkaConsumer<byte[], byte[]> consumer() {
    Properties config = cluster.properties();

    config.put("isolation.level", "read_committed");
    config.put("auto.offset.reset", "earliest");
    return ClusterOptions.consumer(config);
  }

  /** The groups' positions. Share groups have none that another cluster could use. */
  private static Map<String, Map<TopicPartition, OffsetAndMetadata>> positions(Admin admin) {
    Map<String, ListConsumerGroupOffsetsSpec> groups = new HashMap<>();
    for (GroupListing group : await(admin.listGroups().all())) {
      if (group.type().filter(GroupType.SHARE::equals).isEmpty()) {
        groups.put(group.groupId(), new ListConsumerGroupOffsetsSpec());
      }
    }
    return groups.isEmpty() ? Map.of() : await(admin.listConsumerGroupOffsets(groups).all());
  }

  /** Refuses a directory with something else in it. */
  private void requireOwn(ClusterImage image) throws IOException {
    if (Files.exists(directory.resolve(Restore.IMAGE))) {
      ClusterImage other = Restore.image(directory);
      if (!other.clusterId().equals(image.clusterId())) {
        throw new CommandFailure(
            directory + " has a backup of another cluster, " + other.clusterId().orElse("?") + ".");
      }
    } else if (Files.isDirectory(directory) && !LogFiles.namesIn(directory).isEmpty()) {
      throw new CommandFailure(directory + " has something else in it: name a new directory.");
    }
  }
}
