package milena.kafka.api.group;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import milena.broker.group.GroupCoordinators;
import milena.group.message.GroupRequest;
import milena.group.message.GroupRequest.CommitOffsets.OffsetToCommit;
import milena.group.message.GroupResponse.OffsetsCommitted;
import milena.metadata.TopicImage;
import org.apache.kafka.common.protocol.Errors;

/**
 * Collects a request's offsets for existing partitions, and copies the results into the response.
 */
final class OffsetsToCommit {
  private final List<OffsetToCommit> offsets = new ArrayList<>();
  private final List<Consumer<Errors>> responses = new ArrayList<>();
  private final boolean byTopicId;

  /**
   * @param byTopicId whether the request names topics by their ids
   */
  OffsetsToCommit(boolean byTopicId) {
    this.byTopicId = byTopicId;
  }

  boolean isEmpty() {
    return offsets.isEmpty();
  }

  List<OffsetToCommit> offsets() {
    return offsets;
  }

  /**
   * Adds an offset, or sets its error at once if the partition doesn't exist.
   *
   * @param topic null if it is unknown
   */
  void add(
      TopicImage topic,
      int partition,
      long offset,
      int leaderEpoch,
      String metadata,
      Consumer<Errors> response) {
    if (topic == null && byTopicId) {
      response.accept(Errors.UNKNOWN_TOPIC_ID);
    } else if (topic == null || topic.partition(partition) == null) {
      response.accept(Errors.UNKNOWN_TOPIC_OR_PARTITION);
    } else {
      offsets.add(
          new OffsetToCommit(topic.id(), topic.name(), partition, offset, leaderEpoch, metadata));
      responses.add(response);
    }
  }

  /** Sends the request with these offsets, and completes when each has its response. */
  CompletionStage<Void> sendTo(GroupCoordinators groups, String groupId, GroupRequest request) {
    return groups.ask(groupId, request, OffsetsCommitted.class, this::respond, this::reject);
  }

  private Void respond(OffsetsCommitted committed) {
    if (committed.error() != Errors.NONE) {
      return reject(committed.error());
    }
    Iterator<Errors> errors = committed.partitions().iterator();
    responses.forEach(response -> response.accept(errors.next()));
    return null;
  }

  /** Gives all offsets the same response. */
  Void reject(Errors error) {
    responses.forEach(response -> response.accept(error));
    return null;
  }
}
