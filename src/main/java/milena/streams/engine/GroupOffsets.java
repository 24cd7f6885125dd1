package milena.streams.engine;

import akka.Done;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.Stream;
import milena.common.LibraryBridge;
import milena.streams.ConsumerSettings;
import milena.streams.core.GroupMember;
import milena.streams.core.PendingCommits;
import milena.streams.core.Position;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/**
 * Reads and commits one source's offsets, by themselves or in the transactions of sinks. Commits
 * are retried until their time limit while the group rebalances or its coordinator is missing.
 * Owned by the session's actor.
 */
final class GroupOffsets {
  private static final short COMMIT_VERSION = 8;
  private static final short FETCH_VERSION = 8;

  /** The first version with which the broker adds the group to the transaction. */
  private static final short TRANSACTIONAL_VERSION = 5;

  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final CoordinatorLink coordinator;
  private final ConsumerSettings<?, ?> settings;
  private final GroupMember member;
  private final Predicate<Position> isCurrent;
  private final Owner owner;
  private final Duration backoff;
  private final Runnable commitNext = this::commitNext;
  private final PendingCommits<CompletableFuture<Done>> pending = new PendingCommits<>();

  /**
   * @param member null if the subscription names partitions
   * @param isCurrent whether an offset belongs to the present assignment
   */
  GroupOffsets(
      CoordinatorLink coordinator,
      ConsumerSettings<?, ?> settings,
      GroupMember member,
      Predicate<Position> isCurrent,
      Owner owner) {
    this.coordinator = coordinator;
    this.settings = settings;
    this.member = member;
    this.isCurrent = isCurrent;
    this.owner = owner;
    this.backoff = Duration.ofMillis(settings.number("retry.backoff.ms"));
  }

  /** Whether there is nothing to commit. */
  boolean isIdle() {
    return pending.isEmpty();
  }

  void commit(Collection<Position> positions, CompletableFuture<Done> done) {
    pending.add(positions, done);
    commitNext();
  }

  /** Starts the next commit, unless one is in progress. */
  void commitNext() {
    while (pending.isReady()) {
      Map<TopicPartition, Position> now = pending.begin(isCurrent);
      if (!now.isEmpty()) {
        send(now);
        return;
      }
      pending.end().forEach(done -> done.complete(Done.getInstance()));
    }
  }

  private void send(Map<TopicPartition, Position> positions) {
    Map<String, OffsetCommitRequestTopic> topics = new HashMap<>();
    for (Position each : positions.values()) {
      topics
          .computeIfAbsent(
              each.partition().topic(), name -> new OffsetCommitRequestTopic().setName(name))
          .partitions()
          .add(
              new OffsetCommitRequestPartition()
                  .setPartitionIndex(each.partition().partition())
                  .setCommittedOffset(each.offset())
                  .setCommittedLeaderEpoch(each.leaderEpoch())
                  .setCommittedMetadata(each.metadata()));
    }
    OffsetCommitRequestData request =
        new OffsetCommitRequestData()
            .setGroupId(settings.groupId().orElseThrow())
            .setMemberId(member == null ? "" : member.memberId())
            .setGenerationIdOrMemberEpoch(member == null ? -1 : member.generation())
            .setGroupInstanceId(settings.groupInstanceId().orElse(null))
            .setTopics(new ArrayList<>(topics.values()));
    coordinator
        .ask(request, COMMIT_VERSION, TIMEOUT)
        .whenComplete((answer, failure) -> owner.then(() -> onAnswer(answer, failure)));
  }

  private void onAnswer(ApiMessage answer, Throwable failure) {
    Errors error =
        failure == null ? lastError((OffsetCommitResponseData) answer) : Calls.error(failure);
    if (error == Errors.NONE) {
      pending.end().forEach(done -> done.complete(Done.getInstance()));
      commitNext();
    } else if (isRetriable(error)) {
      if (failure != null
          || error == Errors.NOT_COORDINATOR
          || error == Errors.COORDINATOR_NOT_AVAILABLE) {
        coordinator.forget();
      }
      pending.retry();
      owner.later(backoff, commitNext);
    } else {
      RuntimeException cause =
          isNoMember(error)
              ? new CommitFailedException(
                  "The group has active members, so a source with assigned partitions can't"
                      + " commit for it")
              : error.exception();
      pending.end().forEach(done -> done.completeExceptionally(cause));
      commitNext();
    }
  }

  /** Whether a retry may succeed: a member rejoins its group by itself. */
  private boolean isRetriable(Errors error) {
    boolean isTheMembers = error == Errors.REBALANCE_IN_PROGRESS || isNoMember(error);
    return member != null && isTheMembers || error.exception() instanceof RetriableException;
  }

  private static boolean isNoMember(Errors error) {
    return error == Errors.UNKNOWN_MEMBER_ID || error == Errors.ILLEGAL_GENERATION;
  }

  private static Errors lastError(OffsetCommitResponseData answer) {
    return lastError(
        answer.topics().stream()
            .flatMap(topic -> topic.partitions().stream())
            .map(each -> each.errorCode()));
  }

  private static Errors lastError(TxnOffsetCommitResponseData answer) {
    return lastError(
        answer.topics().stream()
            .flatMap(topic -> topic.partitions().stream())
            .map(each -> each.errorCode()));
  }

  private static Errors lastError(Stream<Short> codes) {
    return codes
        .map(Errors::forCode)
        .reduce(Errors.NONE, (last, next) -> next == Errors.NONE ? last : next);
  }

  /**
   * Adds offsets to a transaction, with repetitions until the sink gives up. The group takes them
   * only from a member of its present generation.
   *
   * @param done fails if the group has given a partition to another member
   */
  void add(Collection<Position> positions, OpenTransaction to, CompletableFuture<Done> done) {
    if (done.isDone()) {
      return;
    }
    if (!positions.stream().allMatch(isCurrent)) {
      done.completeExceptionally(lostPartitions());
      return;
    }
    coordinator
        .ask(request(positions, to), TRANSACTIONAL_VERSION, TIMEOUT)
        .handle(
            (answer, failure) ->
                failure == null
                    ? lastError((TxnOffsetCommitResponseData) answer)
                    : Calls.error(failure))
        .thenAccept(
            error -> owner.then(() -> onAdded(error, done, () -> add(positions, to, done))));
  }

  private void onAdded(Errors error, CompletableFuture<Done> done, Runnable again) {
    if (error == Errors.NONE) {
      done.complete(Done.getInstance());
    } else if (error == Errors.CONCURRENT_TRANSACTIONS) {
      owner.later(backoff, again);
    } else if (error.exception() instanceof RetriableException) {
      retryLater(again);
    } else {
      done.completeExceptionally(isNoMember(error) ? lostPartitions() : error.exception());
    }
  }

  private TxnOffsetCommitRequestData request(Collection<Position> positions, OpenTransaction to) {
    Map<String, TxnOffsetCommitRequestTopic> topics = new HashMap<>();
    for (Position each : positions) {
      topics
          .computeIfAbsent(
              each.partition().topic(), name -> new TxnOffsetCommitRequestTopic().setName(name))
          .partitions()
          .add(
              new TxnOffsetCommitRequestPartition()
                  .setPartitionIndex(each.partition().partition())
                  .setCommittedOffset(each.offset())
                  .setCommittedLeaderEpoch(each.leaderEpoch())
                  .setCommittedMetadata(each.metadata()));
    }
    return LibraryBridge.withGeneration(
            new TxnOffsetCommitRequestData(), member == null ? -1 : member.generation())
        .setTransactionalId(to.transactionalId())
        .setProducerId(to.producer().producerId())
        .setProducerEpoch(to.producer().producerEpoch())
        .setGroupId(settings.groupId().orElseThrow())
        .setMemberId(member == null ? "" : member.memberId())
        .setGroupInstanceId(settings.groupInstanceId().orElse(null))
        .setTopics(new ArrayList<>(topics.values()));
  }

  private static CommitFailedException lostPartitions() {
    return new CommitFailedException(
        "The group has given partitions of the transaction to another member");
  }

  /** Repeats a request after a pause, with the coordinator looked up again. */
  void retryLater(Runnable again) {
    coordinator.forget();
    owner.later(backoff, again);
  }

  /** Fetches the partitions' committed offsets, where there are any. */
  CompletionStage<Map<TopicPartition, Long>> fetch(Set<TopicPartition> partitions) {
    Map<String, OffsetFetchRequestTopics> topics = new HashMap<>();
    for (TopicPartition each : partitions) {
      topics
          .computeIfAbsent(
              each.topic(),
              name ->
                  new OffsetFetchRequestTopics()
                      .setName(name)
                      .setPartitionIndexes(new ArrayList<>()))
          .partitionIndexes()
          .add(each.partition());
    }
    OffsetFetchRequestData request =
        new OffsetFetchRequestData()
            .setRequireStable(settings.isReadCommitted())
            .setGroups(
                List.of(
                    new OffsetFetchRequestGroup()
                        .setGroupId(settings.groupId().orElseThrow())
                        .setTopics(new ArrayList<>(topics.values()))));
    return coordinator
        .ask(request, FETCH_VERSION, TIMEOUT)
        .thenApply(answer -> committed(((OffsetFetchResponseData) answer).groups().get(0)));
  }

  private static Map<TopicPartition, Long> committed(OffsetFetchResponseGroup group) {
    Errors.forCode(group.errorCode()).maybeThrow();
    Map<TopicPartition, Long> committed = new HashMap<>();
    for (var topic : group.topics()) {
      for (var partition : topic.partitions()) {
        Errors.forCode(partition.errorCode()).maybeThrow();
        if (partition.committedOffset() >= 0) {
          committed.put(
              new TopicPartition(topic.name(), partition.partitionIndex()),
              partition.committedOffset());
        }
      }
    }
    return committed;
  }

  void failAll(RuntimeException cause) {
    pending.endAll().forEach(done -> done.completeExceptionally(cause));
  }
}
