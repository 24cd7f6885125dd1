package milena.metadata;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import milena.common.TopicIdPartition;
import milena.metadata.ClusterEvent.ProducerIdsAllocated;
import milena.metadata.TopicEvent.PartitionChanged;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;

/**
 * Records the last time that the cluster lost committed metadata. The lost changes may have
 * allocated ids and epochs, so all of these skip ahead. They may also have changed what the cluster
 * must keep, so nothing is deleted on the remaining settings until an operator accepts them.
 *
 * @param epoch the leader epoch at which all partitions continued; 0 if there was no rollback.
 *     Producer ids and broker epochs continued at a multiple of it
 * @param cause says how the rollback was detected, as a clause for the operator
 * @param base the age of the log from which {@code milena recover} has built this one, until the
 *     rollback is accepted
 */
public record Rollback(
    int epoch,
    long declaredMs,
    String cause,
    LostChanges lost,
    boolean isAccepted,
    Optional<Age> base) {
  /** How far a metadata log has come: its rollback epoch, and the number of its last event. */
  public record Age(int epoch, long sequence) {
    /** A recovery has found no log. */
    public static final Age NONE = new Age(0, 0);
  }

  private static final String BASE_AGE = "base.age";

  /** How many elections of one partition may be lost, in addition to one for each second. */
  public static final int EPOCHS_SKIPPED = 10_000;

  private static final long IDS_PER_EPOCH = 10_000_000;
  private static final long START_OF_2026_MS = 1_767_225_600_000L;
  private static final Rollback NONE =
      new Rollback(0, START_OF_2026_MS, "", LostChanges.NONE, true, Optional.empty());

  static final EntryCodec<Rollback> CODEC = new EntryCodec<>(Rollback::decode, Rollback::encode);

  public static Rollback of(ClusterImage image) {
    return HiddenConfig.ROLLBACK.in(image);
  }

  private static Rollback decode(Map<String, String> fields) {
    return fields.isEmpty()
        ? NONE
        : new Rollback(
            Integer.parseInt(fields.get("epoch")),
            Long.parseLong(fields.get("declared.ms")),
            fields.get("cause"),
            LostChanges.parse(fields.getOrDefault("lost", "")),
            Boolean.parseBoolean(fields.get("accepted")),
            Optional.ofNullable(fields.get(BASE_AGE))
                .map(text -> text.split(" "))
                .map(numbers -> new Age(Integer.parseInt(numbers[0]), Long.parseLong(numbers[1]))));
  }

  /**
   * Whether the settings may be outdated. This is for reports; deletions need a {@link
   * VerifiedImage}.
   */
  public static boolean isPending(ClusterImage image) {
    return !of(image).isAccepted;
  }

  /** What to add to the number of an event to get a number that no lost event had. */
  public static long sequenceOffset(ClusterImage image) {
    return of(image).epoch * IDS_PER_EPOCH;
  }

  /**
   * Returns the events that declare a rollback to this image. The skip grows with the time, so that
   * a second rollback to the same copy doesn't repeat the numbers of the first. The record comes
   * last, so that a declaration is repeated if only its first events were committed.
   *
   * @param usedEpoch the highest epoch that the lost changes are known to have used, or 0
   */
  public static List<MetadataEvent> declare(
      ClusterImage image, int usedEpoch, long nowMs, String cause) {
    int byTime = of(image).epochAt(nowMs);
    int highest = Math.max(usedEpoch, byTime);
    for (TopicImage topic : image.topics().values()) {
      for (PartitionImage partition : topic.partitions()) {
        highest = Math.max(highest, partition.leaderEpoch());
      }
    }
    // The last digits follow the time, also if earlier skips have overtaken it.
    int epoch =
        Math.addExact(highest, EPOCHS_SKIPPED + Math.floorMod(byTime - highest, EPOCHS_SKIPPED));
    List<MetadataEvent> events = new ArrayList<>();
    for (TopicImage topic : image.topics().values()) {
      for (int i = 0; i < topic.partitions().size(); i++) {
        TopicIdPartition id = new TopicIdPartition(topic.id(), i);
        events.add(new PartitionChanged(id, topic.partition(i).withLeaderEpoch(epoch)));
        RecoveryEntries before = RecoveryEntries.of(image, id);
        RecoveryEntries after = before.plusLossEpochs(topic.name(), List.of(epoch));
        if (!after.equals(before)) {
          events.add(HiddenConfig.recovery(id).replacedBy(after));
        }
      }
      stopRemoteDeletion(image, topic).ifPresent(events::add);
    }
    long skipped = image.nextProducerId() + EPOCHS_SKIPPED * IDS_PER_EPOCH;
    events.add(new ProducerIdsAllocated(Math.max(skipped, epoch * IDS_PER_EPOCH)));
    events.add(new Rollback(epoch, nowMs, cause, of(image).lost, false, Optional.empty()).stored());
    return events;
  }

  /**
   * Returns the events that add a lost history to the last rollback, which has skipped its numbers.
   * Deletions pause again if that rollback was accepted.
   */
  public static List<MetadataEvent> addLost(
      ClusterImage image, MetadataHistory history, String cause) {
    Rollback last = of(image);
    List<MetadataEvent> events = new ArrayList<>();
    if (last.isAccepted) {
      image
          .topics()
          .values()
          .forEach(each -> stopRemoteDeletion(image, each).ifPresent(events::add));
    }
    String reported = last.isAccepted ? cause : last.cause;
    events.add(
        new Rollback(
                last.epoch, last.declaredMs, reported, last.lost.plus(history), false, last.base)
            .stored());
    return events;
  }

  /** The lost changes may have enabled a topic's tiering again, and uploaded further segments. */
  private static Optional<MetadataEvent> stopRemoteDeletion(ClusterImage image, TopicImage topic) {
    ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic.name());
    Map<String, String> configs = new HashMap<>(image.config(resource));
    return !TieredTopics.isTiered(resource, configs)
            && configs.remove(TopicConfig.REMOTE_LOG_DELETE_ON_DISABLE_CONFIG) != null
        ? Optional.of(new ClusterEvent.ConfigsReplaced(resource, configs))
        : Optional.empty();
  }

  /** A clock that is far ahead must not use up the epochs. */
  private int epochAt(long nowMs) {
    long seconds = Math.max(0, nowMs - declaredMs) / 1000;
    return epoch + (int) Math.min(seconds, (Integer.MAX_VALUE - epoch) / 2);
  }

  /** Whether this rollback has skipped the numbers of a lost history with that rollback epoch. */
  public boolean covers(int lostEpoch) {
    return epoch - EPOCHS_SKIPPED >= lostEpoch;
  }

  /** The event with which an operator accepts the remaining metadata. */
  public MetadataEvent accepted() {
    return new Rollback(epoch, declaredMs, cause, lost, true, Optional.empty()).stored();
  }

  /** The event that records the age of the log from which this one was recovered. */
  public MetadataEvent basedOn(Age age) {
    return new Rollback(epoch, declaredMs, cause, lost, isAccepted, Optional.of(age)).stored();
  }

  private MetadataEvent stored() {
    return HiddenConfig.ROLLBACK.replacedBy(this);
  }

  private Map<String, String> encode() {
    Map<String, String> fields = new HashMap<>();
    fields.put("epoch", Integer.toString(epoch));
    fields.put("declared.ms", Long.toString(declaredMs));
    fields.put("cause", cause);
    fields.put("lost", lost.format());
    fields.put("accepted", Boolean.toString(isAccepted));
    base.ifPresent(age -> fields.put(BASE_AGE, age.epoch + " " + age.sequence));
    return fields;
  }
}
