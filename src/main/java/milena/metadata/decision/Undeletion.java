package milena.metadata.decision;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import milena.common.TopicIdPartition;
import milena.common.config.LogConfig;
import milena.metadata.ClusterImage;
import milena.metadata.DeletedTopic;
import milena.metadata.NewTopic;
import milena.metadata.PartitionImage;
import milena.metadata.Rollback;
import milena.metadata.recovery.LogEnds;
import milena.metadata.recovery.PartitionRecovery;
import milena.metadata.recovery.PastLosses;
import milena.metadata.recovery.RecoveryState;
import milena.metadata.recovery.RecoveryState.Undeleted;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles a request to create a deleted topic again under its old id. Its replicas return to the
 * brokers that keep their files. Once those are gone, the replicas of a tiered topic start empty,
 * and each leader continues after its partition's remote segments.
 */
record Undeletion(DeletedTopic deleted, NewTopic request) {

  /** Throws one of Kafka's exceptions unless the request selects exactly one deleted topic. */
  static Undeletion of(ClusterImage image, NewTopic request) {
    String id = request.configs().get(DeletedTopic.UNDELETE);
    List<DeletedTopic> named =
        DeletedTopic.all(image).stream()
            .filter(each -> each.name().equals(request.name()))
            .filter(each -> id.isEmpty() || id.equals(each.id().toString()))
            .toList();
    // Release 0.4 kept only tiered topics, so its scripts need no id to select one.
    List<DeletedTopic> tiered = named.stream().filter(DeletedTopic::isTiered).toList();
    List<DeletedTopic> found = tiered.size() == 1 ? tiered : named;
    if (found.isEmpty()) {
      throw Errors.INVALID_REQUEST.exception(
          "No deleted topic named '%s'%s is in its grace period."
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
    if (deleted.isTiered() && !LogConfig.Tiering.isOn(settings)) {
      throw Errors.INVALID_CONFIG.exception(
          "An undeleted topic needs remote.storage.enable=true: its older records are in remote"
              + " storage, and would be deleted.");
    }
    short replicas =
        request.replicationFactor() == -1
            ? (short) Math.min(deleted.replicationFactor(), image.brokers().size())
            : request.replicationFactor();
    return new NewTopic(deleted.name(), deleted.partitions(), replicas, List.of(), settings);
  }

  /**
   * A leader ignores the remote segments of later epochs, so the epochs continue.
   *
   * @param placement places the whole topic again, for the partitions without kept files
   */
  List<PartitionImage> partitions(ClusterImage image, Supplier<List<PartitionImage>> placement) {
    int epoch = Math.max(deleted.epoch(), Rollback.of(image).epoch()) + 1;
    List<Optional<PartitionImage>> kept =
        IntStream.range(0, deleted.partitions())
            .mapToObj(i -> deleted.assignment().flatMap(old -> old.restored(image, i, epoch)))
            .toList();
    List<PartitionImage> placed = kept.contains(Optional.empty()) ? placement.get() : List.of();
    return IntStream.range(0, kept.size())
        .mapToObj(i -> kept.get(i).orElseGet(() -> inEpoch(epoch, placed.get(i))))
        .toList();
  }

  private static PartitionImage inEpoch(int epoch, PartitionImage placed) {
    return new PartitionImage(
        placed.replicas(),
        placed.directories(),
        placed.isr(),
        placed.elr(),
        placed.leader(),
        epoch,
        epoch);
  }

  /**
   * If the replicas start empty, a broker that was down since the deletion still has records that
   * were never uploaded. As after an unclean election, it sets them aside instead of stopping the
   * partition.
   */
  void startRecovery(MetadataDelta delta) {
    for (int index = 0; index < deleted.partitions(); index++) {
      TopicIdPartition id = new TopicIdPartition(deleted.id(), index);
      PartitionImage partition = delta.image().partition(id);
      if (deleted.assignment().isEmpty()) {
        PastLosses losses = PastLosses.NONE.unclean(partition.leaderEpoch());
        RecoveryDecisions.store(delta, id, PartitionRecovery.of(partition, losses));
      } else if (partition.awaitsLogEnds()) {
        List<Integer> complete = deleted.assignment().get().partitions().get(index).complete();
        RecoveryState state = Undeleted.of(LogEnds.NONE, Set.copyOf(complete));
        RecoveryDecisions.store(
            delta, id, PartitionRecovery.of(partition, PastLosses.NONE).with(state));
      }
    }
  }
}
