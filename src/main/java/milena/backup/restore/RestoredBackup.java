package milena.backup.restore;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import milena.common.config.BrokerConfig;
import milena.log.RetentionDefaults;
import milena.metadata.ClusterEvent.ConfigsReplaced;
import milena.metadata.ClusterImage;
import milena.metadata.HiddenConfig;
import milena.metadata.TieredTopics;
import milena.record.KeyId;
import milena.tiering.core.upkeep.StorageOwner;
import milena.tiering.runtime.upkeep.StoredImage;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.internals.Topic;

/**
 * Builds the metadata of a cluster that is restored from a backup.
 *
 * @param report lines for the operator
 * @param exposure says which encrypted topics come back without their own keys, if any do
 */
public record RestoredBackup(ClusterImage image, List<String> report, Optional<String> exposure) {

  /**
   * @param backup a complete one
   * @param keepsExpired whether topics with expired records get unlimited retention
   */
  public static RestoredBackup of(
      BackupDirectory backup, BrokerConfig node, boolean keepsExpired, long nowMs)
      throws IOException {
    ClusterImage old = BackupDirectory.image(backup.logs().path());
    Map<String, String> notes = HiddenConfig.BACKUP.in(old);
    // The old cluster's remote storage has other records than the backup, and stays the old one's.
    ClusterImage image =
        old.apply(StoredImage.ownedBy(new StorageOwner(0, nowMs)))
            .apply(HiddenConfig.BACKUP.replacedBy(Map.of()));
    if (!node.tier().isEnabled()) {
      image = TieredTopics.switchedOff(image); // else the node would not start
    }
    KeptRetention retention =
        new KeptRetention(new RetentionDefaults(notes), node, image, keepsExpired, nowMs);
    BrokerConfig broker =
        node.withDynamic(image.config(new ConfigResource(ConfigResource.Type.BROKER, "")), Map.of())
            .config();
    Optional<String> backupKeyId = backup.keyId();
    List<String> report = new ArrayList<>();
    SortedSet<String> withoutOwnKey = new TreeSet<>();
    for (String topic : new TreeSet<>(old.topicIds().keySet())) {
      if (!Topic.isInternal(topic)) {
        ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        Map<String, String> own = image.config(resource);
        List<List<BackupSegment>> partitions = segments(backup, old, topic, report);
        image =
            image.apply(
                new ConfigsReplaced(resource, retention.settings(topic, own, sizes(partitions))));
        Optional<String> keyName = broker.logConfig(own).encryptionKey();
        if (keyName.filter(name -> !name.equals(notes.get(BackupDirectory.KEY_NAME))).isPresent()
            && hasRecordsWith(backupKeyId, partitions)) {
          withoutOwnKey.add(topic);
        }
      }
    }
    report.addAll(retention.lines());
    String exposure =
        "The restored records of these encrypted topics are %s: %s. Erasing %s doesn't erase them, and the restored cluster serves them even if that has happened."
            .formatted(
                backupKeyId.map(id -> "under the backup's key " + id).orElse("unencrypted"),
                String.join(", ", withoutOwnKey),
                backupKeyId.isPresent() ? "any other key, even the topic's own," : "a key");
    return new RestoredBackup(
        image, report, withoutOwnKey.isEmpty() ? Optional.empty() : Optional.of(exposure));
  }

  private static List<List<BackupSegment>> segments(
      BackupDirectory backup, ClusterImage image, String topic, List<String> report)
      throws IOException {
    List<List<BackupSegment>> partitions = new ArrayList<>();
    for (int index = 0; index < image.topic(topic).partitions().size(); index++) {
      Path directory = backup.logs().partitionPath(new TopicPartition(topic, index));
      if (Files.notExists(directory)) {
        report.add("Warning: " + directory + " is missing, so that partition comes back empty.");
        continue;
      }
      List<BackupSegment> segments = new ArrayList<>();
      for (long base : BackupSegment.baseOffsets(directory)) {
        segments.add(BackupSegment.read(directory, base));
      }
      partitions.add(segments);
    }
    return partitions;
  }

  private static List<List<KeptRetention.Segment>> sizes(List<List<BackupSegment>> partitions) {
    return partitions.stream()
        .map(
            segments ->
                segments.stream()
                    .filter(each -> each.last().isPresent())
                    .map(each -> new KeptRetention.Segment(each.sizeInBytes(), each.newestMs()))
                    .toList())
        .toList();
  }

  /**
   * @param keyId empty for records in plaintext
   */
  private static boolean hasRecordsWith(
      Optional<String> keyId, List<List<BackupSegment>> partitions) {
    return partitions.stream()
        .flatMap(List::stream)
        .flatMap(segment -> segment.last().stream())
        .anyMatch(batch -> batch.keyId().map(KeyId::toString).equals(keyId));
  }
}
