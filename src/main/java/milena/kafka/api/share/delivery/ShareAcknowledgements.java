package milena.kafka.api.share.delivery;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import milena.broker.share.delivery.ShareHandle;
import milena.broker.share.delivery.ShareLeaders;
import milena.common.TopicIdPartition;
import milena.kafka.api.Answers;
import milena.kafka.api.data.LocalPartitions;
import milena.metadata.TopicImage;
import milena.share.delivery.Acknowledgement;
import milena.share.state.SharePartitionKey;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/** Hands a consumer's acknowledgements to the leaders of their partitions. */
record ShareAcknowledgements(
    ShareLeaders leaders, LocalPartitions partitions, ShareCounters counters) {

  /** The partition that a request names. */
  static TopicIdPartition id(Uuid topicId, int partition) {
    if (partition < 0) {
      throw Errors.INVALID_REQUEST.exception("There is no partition " + partition + ".");
    }
    return new TopicIdPartition(topicId, partition);
  }

  /**
   * Answers for each partition when its acknowledgements are stored.
   *
   * @param mayRenew whether the request announces renewals
   */
  CompletableFuture<Map<TopicIdPartition, Errors>> take(
      ShareSession.Key consumer,
      Map<TopicIdPartition, List<Acknowledgement>> all,
      boolean mayRenew,
      Predicate<String> mayRead) {
    return Answers.byKey(
        all.keySet(),
        id -> {
          List<Acknowledgement> its = all.get(id);
          Errors error = check(id, its, mayRenew, mayRead);
          return error == Errors.NONE && !its.isEmpty()
              ? take(consumer, id, its)
              : CompletableFuture.completedFuture(error);
        });
  }

  private Errors check(
      TopicIdPartition id, List<Acknowledgement> all, boolean mayRenew, Predicate<String> mayRead) {
    TopicImage topic = partitions.image().topic(id.topicId());
    if (topic == null) {
      return Errors.UNKNOWN_TOPIC_ID;
    }
    if (!mayRead.test(topic.name())) {
      return Errors.TOPIC_AUTHORIZATION_FAILED;
    }
    return Acknowledgement.areValid(all, mayRenew) ? Errors.NONE : Errors.INVALID_REQUEST;
  }

  private CompletableFuture<Errors> take(
      ShareSession.Key consumer, TopicIdPartition id, List<Acknowledgement> all) {
    ShareHandle leader = leaders.find(new SharePartitionKey(consumer.groupId(), id));
    if (leader == null) {
      return CompletableFuture.completedFuture(Errors.UNKNOWN_TOPIC_OR_PARTITION);
    }
    return leader
        .acknowledge(consumer.member(), all)
        .handle(
            (error, failure) -> {
              if (error == Errors.NONE) {
                counters.count(all);
              }
              return failure == null ? error : Errors.forException(failure);
            });
  }
}
