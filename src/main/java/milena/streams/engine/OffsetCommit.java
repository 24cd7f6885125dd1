package milena.streams.engine;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;
import milena.client.Calls;
import milena.client.CoordinatorLink;
import milena.common.LibraryBridge;
import milena.common.SinceKafka;
import milena.streams.ConsumerSettings;
import milena.streams.core.CommitRule;
import milena.streams.core.CommittingMember;
import milena.streams.core.FeedState;
import milena.streams.core.Position;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/**
 * Holds the offsets that the {@link CommitRule}s allow now, and builds the request that commits
 * them. Every commit of a source is made here.
 *
 * @param member null if the source names its partitions
 */
record OffsetCommit(
    Map<TopicKey, List<Position>> topics,
    ConsumerSettings<?, ?> settings,
    CommittingMember member) {
  /** The first versions with topic ids. The transactional one needs kafka-clients 4.4. */
  private static final short BY_ID = 10;

  private static final short TRANSACTIONAL_BY_ID = 6;
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  record TopicKey(String name, Uuid id) {}

  static OffsetCommit of(Collection<Position> wanted, ConsumerSession.Parts parts) {
    Map<TopicKey, List<Position>> topics = new HashMap<>();
    for (Position each : wanted) {
      PartitionFeed feed = parts.assigned().get(each.partition());
      if (feed != null) {
        CommitRule rule = feed.query(FeedState::rule);
        TopicKey topic = new TopicKey(each.partition().topic(), rule.topicId());
        rule.apply(each)
            .ifPresent(valid -> topics.computeIfAbsent(topic, any -> new ArrayList<>()).add(valid));
      }
    }
    return new OffsetCommit(topics, parts.settings(), parts.member());
  }

  List<Position> positions() {
    return topics.values().stream().flatMap(List::stream).toList();
  }

  private boolean hasIds() {
    return topics.keySet().stream().noneMatch(topic -> topic.id.equals(Uuid.ZERO_UUID));
  }

  /** Commits the offsets, and returns the error of any partition. */
  CompletionStage<Errors> send(CoordinatorLink coordinator) {
    OffsetCommitRequestData request =
        new OffsetCommitRequestData()
            .setGroupId(settings.groupId().orElseThrow())
            .setMemberId(member == null ? "" : member.memberId())
            .setGenerationIdOrMemberEpoch(member == null ? -1 : member.generation())
            .setGroupInstanceId(settings.groupInstanceId().orElse(null));
    topics.forEach(
        (key, positions) -> {
          OffsetCommitRequestTopic topic =
              new OffsetCommitRequestTopic().setName(key.name).setTopicId(key.id);
          for (Position each : positions) {
            topic
                .partitions()
                .add(
                    new OffsetCommitRequestPartition()
                        .setPartitionIndex(each.partition().partition())
                        .setCommittedOffset(each.offset())
                        .setCommittedLeaderEpoch(each.leaderEpoch())
                        .setCommittedMetadata(each.metadata()));
          }
          request.topics().add(topic);
        });
    return send(coordinator, request, BY_ID, hasIds())
        .thenApply(
            response ->
                lastError(
                    ((OffsetCommitResponseData) response)
                        .topics().stream()
                            .flatMap(topic -> topic.partitions().stream())
                            .map(each -> each.errorCode())));
  }

  /** Adds the offsets to a transaction, and returns the error of any partition. */
  CompletionStage<Errors> addTo(OpenTransaction transaction, CoordinatorLink coordinator) {
    boolean isById = hasIds() && ApiKeys.TXN_OFFSET_COMMIT.latestVersion() >= TRANSACTIONAL_BY_ID;
    TxnOffsetCommitRequestData request =
        LibraryBridge.withGeneration(
                new TxnOffsetCommitRequestData(), member == null ? -1 : member.generation())
            .setTransactionalId(transaction.transactionalId())
            .setProducerId(transaction.producer().producerId())
            .setProducerEpoch(transaction.producer().producerEpoch())
            .setGroupId(settings.groupId().orElseThrow())
            .setMemberId(member == null ? "" : member.memberId())
            .setGroupInstanceId(settings.groupInstanceId().orElse(null));
    topics.forEach(
        (key, positions) -> {
          TxnOffsetCommitRequestTopic topic = new TxnOffsetCommitRequestTopic().setName(key.name);
          for (Position each : positions) {
            topic
                .partitions()
                .add(
                    new TxnOffsetCommitRequestPartition()
                        .setPartitionIndex(each.partition().partition())
                        .setCommittedOffset(each.offset())
                        .setCommittedLeaderEpoch(each.leaderEpoch())
                        .setCommittedMetadata(each.metadata()));
          }
          request.topics().add(isById ? withId(topic, key.id) : topic);
        });
    return send(coordinator, request, TRANSACTIONAL_BY_ID, isById)
        .thenApply(
            response ->
                lastError(
                    ((TxnOffsetCommitResponseData) response)
                        .topics().stream()
                            .flatMap(topic -> topic.partitions().stream())
                            .map(each -> each.errorCode())));
  }

  @SinceKafka("4.4")
  private static TxnOffsetCommitRequestTopic withId(TxnOffsetCommitRequestTopic topic, Uuid id) {
    return topic.setTopicId(id);
  }

  private CompletionStage<ApiMessage> send(
      CoordinatorLink coordinator, ApiMessage request, short versionById, boolean isById) {
    if (member != null && member.generation() < 0) {
      // Without a generation, the coordinator would skip its check of the membership.
      return CompletableFuture.failedFuture(
          new CommitFailedException("The group has removed this member"));
    }
    Supplier<CompletionStage<ApiMessage>> byName =
        () -> coordinator.ask(request, (short) (versionById - 1), TIMEOUT);
    // Links inside the cluster don't negotiate versions, and a node may have an older library.
    return isById
        ? coordinator
            .ask(request, versionById, TIMEOUT)
            .exceptionallyCompose(
                failure ->
                    Calls.isFatal(failure) ? byName.get() : CompletableFuture.failedFuture(failure))
        : byName.get();
  }

  private static Errors lastError(Stream<Short> codes) {
    return codes
        .map(Errors::forCode)
        .reduce(Errors.NONE, (last, next) -> next == Errors.NONE ? last : next);
  }
}
