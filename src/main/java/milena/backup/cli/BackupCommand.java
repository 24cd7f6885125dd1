package milena.backup.cli;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static milena.cli.client.Results.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import milena.backup.restore.BackupDirectory;
import milena.cli.client.ClientCommand;
import milena.cli.client.ClusterOptions;
import milena.cli.client.CommandFailure;
import milena.cli.client.Configs;
import milena.cli.client.Confirmation;
import milena.cli.client.Progress;
import milena.cli.client.Topics;
import milena.cli.client.UsageError;
import milena.common.Amounts;
import milena.common.config.DeliveryDelay;
import milena.encryption.cli.KeyOptions;
import milena.log.disk.DurableFiles;
import milena.log.disk.LogDirectory;
import milena.log.disk.LogFiles;
import milena.log.disk.PrivateDirectory;
import milena.metadata.ClusterImage;
import milena.metadata.format.ImageCodec;
import milena.record.EncryptionKey;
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
      "committed offsets, settings, ACLs and quotas, all as of one moment. Repeated with the",
      "same directory, it copies what is new, and replaces the previous backup only when the new one",
      "is complete. The copy of a deleted topic is kept for 7 days, in a subdirectory."
    },
    footer = {"", "Example:", "  milena backup /backup/monday -b milena-1:9092"})
public final class BackupCommand extends ClientCommand {
  @Parameters(paramLabel = "DIRECTORY", description = "The backup directory.")
  private Path directory;

  @Option(
      names = "--users-from",
      paramLabel = "FILE",
      description = {
        "The settings file of a controller on this machine. SCRAM credentials and delegation",
        "tokens are read from its files, since no client can read them. Otherwise the backup has",
        "none."
      })
  private Path controller;

  @Option(
      names = "--key",
      paramLabel = "NAME",
      description = {
        "Encrypts the backup with this key of --key-file. An encrypted topic keeps its own key if",
        "the file has it."
      })
  private Optional<String> keyName = Optional.empty();

  @Option(names = "--plaintext", description = "Copies encrypted topics without encryption.")
  private boolean allowsPlaintext;

  @Mixin private KeyOptions keys;
  @Mixin private Confirmation confirmation;

  @Override
  protected void run() {
    if (keyName.isEmpty() && keys.isGiven()) {
      throw new UsageError("Specify with --key which key in the file encrypts the backup.");
    }
    if (keyName.isPresent() && allowsPlaintext) {
      throw new UsageError("Give either --key or --plaintext.");
    }
    Optional<EncryptionKey> key = keyName.map(keys::key);
    long nowMs = System.currentTimeMillis();
    if (hasDelayedTopic()) {
      cluster.includeWaiting(); // only then, because a quota may name the client id
    }
    try (Admin admin = cluster.admin()) {
      // Committed offsets are read first, so that the backup has the records they point to.
      Map<String, Map<TopicPartition, OffsetAndMetadata>> positions = positions(admin);
      BackupMetadata metadata = BackupMetadata.read(admin, controller, keyName, this::warn, nowMs);
      BackupKey backupKey = backupKey(key, metadata.keyNames());
      requireBackupOrEmpty();
      PrivateDirectory.create(directory);
      try (BackupDirectory backup = BackupDirectory.open(directory)) {
        requireSameClusterAndEncryption(backup, metadata.image());
        replace(backup, metadata, positions, backupKey, nowMs);
      }
    } catch (LogDirectory.InUseException e) {
      throw new CommandFailure("Another command is using " + directory + ".");
    } catch (IOException e) {
      throw new CommandFailure("The backup has failed", e);
    }
  }

  private boolean hasDelayedTopic() {
    return Configs.overriddenIfAllowed(
            admin(), Topics.all(admin()).stream().map(Configs::topic).toList())
        .values()
        .stream()
        .anyMatch(own -> own != null && DeliveryDelay.msIn(own) > 0);
  }

  private void replace(
      BackupDirectory backup,
      BackupMetadata metadata,
      Map<String, Map<TopicPartition, OffsetAndMetadata>> positions,
      BackupKey key,
      long nowMs)
      throws IOException {
    PreviousBackup previous = PreviousBackup.compare(backup, metadata, nowMs);
    confirm(previous.lost());
    // Only a first backup resumes: a later one shares files with the previous backup.
    boolean isFirst = backup.image().isEmpty();
    if (!isFirst) {
      backup.discardNext();
    }
    SortedMap<String, String> dropped = new TreeMap<>(previous.removed());
    dropped.putAll(previous.lost());
    Progress progress = new Progress(err());
    try (LogDirectory next = backup.openNext();
        var consumer = consumer()) {
      RecordsCopy records = new RecordsCopy(next, metadata, key, previous.kept(), progress, nowMs);
      records.continueFrom(backup.logs());
      records.run(consumer, cluster.timeoutSeconds());
      progress.end();
      confirm(records.lost());
      dropped.putAll(records.removed());
      dropped.putAll(records.lost());
      try (GroupsCopy groups = new GroupsCopy(next, metadata, nowMs)) {
        for (var group : positions.entrySet()) {
          groups.add(group.getKey(), group.getValue());
        }
      }
      DurableFiles.replace(
          next.path().resolve(BackupDirectory.KEY_ID), key.idLine().getBytes(US_ASCII), true);
      DurableFiles.replace(
          next.path().resolve(BackupDirectory.IMAGE), ImageCodec.encode(metadata.image()), true);
    } catch (IOException | RuntimeException e) {
      if (!isFirst) {
        backup.discardNext();
      }
      throw e;
    }
    if (!dropped.isEmpty()) {
      Path kept = DroppedTopics.setAside(backup, dropped.keySet(), nowMs);
      warn(
          ("The previous backup has records that the cluster no longer has: %s. These"
                  + " topics are kept for %d days in %s, which 'milena restore' accepts.")
              .formatted(described(dropped), DroppedTopics.RETENTION.toDays(), kept));
    }
    backup.replaceWithNext();
    DroppedTopics.expire(backup.logs(), nowMs);
    String trimmed =
        previous.trimmed().isEmpty()
            ? ""
            : " Old records that the cluster has deleted were removed from: %s."
                .formatted(String.join(", ", previous.trimmed()));
    tell(
        "Copied %s new records; %d topics and %d groups are in %s.%s"
            .formatted(
                Amounts.count(progress.count()),
                metadata.image().topics().size(),
                positions.size(),
                directory,
                trimmed),
        Map.of("records", progress.count()));
  }

  /**
   * @param lost why, by topic
   */
  private void confirm(SortedMap<String, String> lost) {
    if (!lost.isEmpty()) {
      confirmation.require(
          ("The backup in %s has records that the cluster no longer has: %s. This backup would"
                  + " keep them for only %d days. To keep them longer, back up into a new directory.")
              .formatted(directory, described(lost), DroppedTopics.RETENTION.toDays()),
          "yes");
    }
  }

  private static String described(SortedMap<String, String> reasons) {
    return reasons.entrySet().stream()
        .map(each -> each.getKey() + " (" + each.getValue() + ")")
        .collect(Collectors.joining(", "));
  }

  /**
   * @param keyNames by topic
   */
  private BackupKey backupKey(Optional<EncryptionKey> key, SortedMap<String, String> keyNames) {
    if (key.isEmpty()) {
      if (!keyNames.isEmpty() && !allowsPlaintext) {
        throw new CommandFailure(
            "These topics are encrypted, but their copy would not be: %s. Nothing was written. Encrypt the backup with --key NAME --key-file FILE, or add --plaintext."
                .formatted(Amounts.firstOf(keyNames.keySet())));
      }
      return new BackupKey(key, Map.of());
    }
    Map<String, List<String>> topicsByKey =
        keyNames.keySet().stream().collect(Collectors.groupingBy(keyNames::get));
    Map<String, EncryptionKey> byTopic = new HashMap<>();
    List<String> missing = new ArrayList<>();
    topicsByKey.forEach(
        (name, topics) -> {
          try {
            EncryptionKey own = keys.key(name);
            topics.forEach(topic -> byTopic.put(topic, own));
          } catch (CommandFailure e) {
            missing.add(
                "%s So the key %s would encrypt the copy of these topics, and erasing %s wouldn't reach it: %s."
                    .formatted(
                        e.getMessage(), keyName.orElseThrow(), name, String.join(", ", topics)));
          }
        });
    if (!missing.isEmpty()) {
      confirmation.require(String.join(" ", missing), "yes");
    }
    return new BackupKey(key, byTopic);
  }

  private void warn(String message) {
    printError("warning: " + message);
  }

  private KafkaConsumer<byte[], byte[]> consumer() {
    Properties config = cluster.properties();

    config.put("isolation.level", "read_committed");
    config.put("auto.offset.reset", "earliest");
    return ClusterOptions.consumer(config);
  }

  /**
   * Returns the committed offsets by group. Share groups have none that another cluster could use.
   */
  private static Map<String, Map<TopicPartition, OffsetAndMetadata>> positions(Admin admin) {
    Map<String, ListConsumerGroupOffsetsSpec> groups = new HashMap<>();
    for (GroupListing group : await(admin.listGroups().all())) {
      if (group.type().filter(GroupType.SHARE::equals).isEmpty()) {
        groups.put(group.groupId(), new ListConsumerGroupOffsetsSpec());
      }
    }
    return groups.isEmpty() ? Map.of() : await(admin.listConsumerGroupOffsets(groups).all());
  }

  /** A first backup that was interrupted at once leaves only its lock file. */
  private void requireBackupOrEmpty() throws IOException {
    if (Files.isDirectory(directory)
        && !BackupDirectory.isAt(directory)
        && !LogFiles.namesIn(directory).stream().allMatch(".lock"::equals)) {
      throw new CommandFailure(
          directory + " is not empty and is not a backup: choose a new directory.");
    }
  }

  private void requireSameClusterAndEncryption(BackupDirectory backup, ClusterImage image)
      throws IOException {
    Optional<String> clusterId = backup.image().orElse(image).clusterId();
    if (!clusterId.equals(image.clusterId())) {
      throw new CommandFailure(
          directory + " has a backup of another cluster, " + clusterId.orElse("?") + ".");
    }
    if (keyName.isEmpty() && backup.keyId().isPresent()) {
      throw new CommandFailure(
          directory + " has an encrypted copy: give --key, or a new directory for a plain one.");
    }
  }
}
