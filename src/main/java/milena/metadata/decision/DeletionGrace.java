package milena.metadata.decision;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import milena.common.Outcome;
import milena.metadata.ClusterImage;
import milena.metadata.DeletedTopic;
import milena.metadata.MetadataEvent;
import milena.metadata.TopicEvent;
import milena.metadata.VerifiedImage;
import org.apache.kafka.common.Uuid;

/**
 * Decides how long brokers keep the files of a {@link DeletedTopic}.
 *
 * @param hasRemoteGrace whether a tiered topic can be undeleted from remote storage alone
 */
public record DeletionGrace(long periodMs, boolean hasRemoteGrace) {
  /** Beyond this many deleted topics, the oldest lose their grace period. */
  static final int TOPICS_MAX = 10_000;

  /** Adds the entries that are needed to undelete the topics of this deletion. */
  public <R> Proposal<R> begin(ClusterImage image, Proposal<R> deletion, long nowMs) {
    boolean keepsFiles = periodMs > 0;
    List<MetadataEvent> events = new ArrayList<>();
    for (MetadataEvent event : deletion.events()) {
      if (event instanceof TopicEvent.TopicDeleted deleted) {
        DeletedTopic topic = DeletedTopic.of(image, image.topic(deleted.topicId()), nowMs);
        if (keepsFiles || staysRemote(topic)) {
          events.add(keepsFiles ? topic.stored() : withoutFiles(topic));
        }
      }
      events.add(event);
    }
    return new Proposal<>(events, deletion.reply());
  }

  /** Ends the periods that are over. */
  public Proposal<Outcome> expire(VerifiedImage verified, long nowMs) {
    List<DeletedTopic> kept = kept(verified.image());
    List<MetadataEvent> events =
        IntStream.range(0, kept.size())
            .filter(
                i -> i < kept.size() - TOPICS_MAX || nowMs - kept.get(i).deletedMs() >= periodMs)
            .mapToObj(i -> withoutFiles(kept.get(i)))
            .toList();
    return new Proposal<>(events, Outcome.SUCCESS);
  }

  /**
   * Ends the period of a deleted topic, if it has one of the names that the caller may delete. The
   * operator names the topic, so this needs no {@link VerifiedImage}.
   */
  public Proposal<Outcome> purge(ClusterImage image, Uuid id, Set<String> names) {
    return new Proposal<>(
        DeletedTopic.find(image, id).stream()
            .filter(topic -> names.contains(topic.name()))
            .map(this::withoutFiles)
            .toList(),
        Outcome.SUCCESS);
  }

  private static List<DeletedTopic> kept(ClusterImage image) {
    return DeletedTopic.all(image).stream()
        .filter(each -> each.assignment().isPresent() && !each.isHeld())
        .toList();
  }

  private MetadataEvent withoutFiles(DeletedTopic topic) {
    return staysRemote(topic) ? topic.withoutAssignment().stored() : topic.removed();
  }

  private boolean staysRemote(DeletedTopic topic) {
    return hasRemoteGrace && topic.isTiered();
  }

  /** Ends the grace period of the tiered topics that were deleted up to this time. */
  public static Proposal<Outcome> expireTiered(VerifiedImage verified, long deletedUpToMs) {
    return new Proposal<>(
        DeletedTopic.all(verified.image()).stream()
            .filter(topic -> topic.hasRemoteGraceEnded(deletedUpToMs))
            .map(DeletedTopic::removed)
            .toList(),
        Outcome.SUCCESS);
  }
}
