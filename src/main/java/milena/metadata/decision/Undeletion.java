package milena.metadata.decision;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import milena.common.TopicIdPartition;
import milena.common.config.LogConfig;
import milena.metadata.ClusterImage;
import milena.metadata.FormatVersion;
import milena.metadata.NewTopic;
import milena.metadata.PartitionImage;
import milena.metadata.RecoveryNote;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles a request to create a deleted tiered topic again under its old id. The replicas start
 * empty, and each leader continues after its partition's remote segments.
 */
record Undeletion(DeletedTopic deleted, NewTopic request) {

  /** Throws one of Kafka's exceptions unless the request selects exactly one deleted topic. */
  static Undeletion of(ClusterImage image, NewTopic request) {
    ReadableMetadata.check(image, FormatVersion.WITH_DATA_CHECKS).requireOk();
    String id = request.configs().get(DeletedTopic.UNDELETE);
    List<DeletedTopic> found =
        DeletedTopic.all(image).stream()
            .filter(each -> each.name().equals(request.name()))
            .filter(each -> id.isEmpty() || id.equals(each.id().toString()))
            .toList();
    if (found.isEmpty()) {
      throw Errors.INVALID_REQUEST.exception(
          "No deleted tiered topic named '%s'%s is in its grace period."
              .formatted(request.name(), id.isEmpty() ? "" : " with that id"));
    }
    if (found.size() > 1) {
      throw Errors.INVALID_REQUEST.exception(
          found.stream()
              .map(each -> each.id() + " (deleted " + Instant.ofEpochMilli(each.deletedMs()) + ")")
              .collect(
                  Collectors.joining(
                      ", ", "Several deleted topics have this name. Choose one with --id: ", ".")));
    }
    if (image.topic(request.name()) != null) {
      throw Errors.TOPIC_ALREADY_EXISTS.exception(
          "A newer topic is named '%s'. Stop its clients and delete it first."
              .formatted(request.name()));
    }
    return new Undeletion(found.get(0), request);
  }

  /** The topic as it was. The request may override its replication factor and its settings. */
  NewTopic topic(ClusterImage image) {
    Map<String, String> settings = new HashMap<>(deleted.settings());
    settings.putAll(request.configs());
    settings.remove(DeletedTopic.UNDELETE);
    if (!LogConfig.Tiering.isOn(settings)) {
      throw Errors.INVALID_CONFIG.exception(
          "An undeleted topic needs remote.storage.enable=true: all its records are in remote"
              + " storage, and would be deleted.");
    }
    short replicas =
        request.replicationFactor() == -1
            ? (short) Math.min(deleted.replicationFactor(), image.brokers().size())
            : request.replicationFactor();
    return new NewTopic(deleted.name(), deleted.partitions(), replicas, List.of(), settings);
  }

  /** A leader ignores the remote segments of later epochs, so the epochs continue. */
  PartitionImage continued(PartitionImage placed) {
    return new PartitionImage(
        placed.replicas(),
        placed.directories(),
        placed.isr(),
        placed.elr(),
        placed.leader(),
        deleted.epoch() + 1,
        deleted.epoch() + 1);
  }

  /**
   * A broker that was down since the deletion still has its old log, with records that were never
   * uploaded. As after an unclean election, it sets them aside instead of stopping the partition.
   */
  void giveUpOldLogs(MetadataDelta delta) {
    RecoveryNote note =
        new RecoveryNote(Map.of()).with(RecoveryNote.Epoch.UNCLEAN, deleted.epoch() + 1);
    for (int index = 0; index < deleted.partitions(); index++) {
      RecoveryNotes.put(delta, new TopicIdPartition(deleted.id(), index), note);
    }
  }
}
