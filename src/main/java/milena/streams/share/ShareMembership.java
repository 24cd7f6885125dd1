package milena.streams.share;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import milena.client.Calls;
import milena.client.CoordinatorLink;
import milena.common.TopicIdPartition;
import milena.streams.core.AuthorizationErrors;
import milena.streams.engine.SerialExecutor;
import milena.streams.engine.Topic;
import milena.streams.engine.TopicDirectory;
import milena.streams.link.BrokerLink;
import milena.streams.source.MembershipLog;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;

/** Sends a share group member's heartbeats, and finds the leaders of its partitions. */
final class ShareMembership {
  private static final short VERSION = 1;
  private static final Duration TIMEOUT = Duration.ofSeconds(15);
  private static final int JOINS = 0;
  private static final int LEAVES = -1;

  final String memberId = Uuid.randomUuid().toString();

  private final ShareOptions options;
  private final List<String> topics;
  private final CoordinatorLink coordinator;
  private final TopicDirectory directory;
  private final MembershipLog log;
  private final SerialExecutor owner;
  private final Runnable onChange;
  private final Runnable heartbeat = this::heartbeat;
  private final Runnable lookUp = this::lookUp;
  private final Map<Uuid, Topic> known = new HashMap<>();
  private Set<TopicIdPartition> assigned = Set.of();
  private Set<TopicPartition> logged = Set.of();
  private int epoch = JOINS;
  private boolean isLookingUp;

  /** The last heartbeat. */
  private CompletionStage<ApiMessage> sent;

  /**
   * @param onChange runs on the owner when {@link #byLeader} may have changed
   */
  ShareMembership(
      ShareOptions options,
      Set<String> topics,
      BrokerLink link,
      MembershipLog log,
      SerialExecutor owner,
      Runnable onChange) {
    this.options = options;
    this.topics = List.copyOf(topics);
    this.coordinator = new CoordinatorLink(link, CoordinatorType.GROUP, options.groupId());
    this.directory = new TopicDirectory(link, options.mayCreateTopics());
    this.log = log;
    this.owner = owner;
    this.onChange = onChange;
  }

  void join() {
    log.joining("the source has started");
    isLookingUp = true;
    lookUp();
    heartbeat();
  }

  CompletionStage<ApiMessage> leave() {
    epoch = LEAVES;
    // If it overtook the first heartbeat, the member would stay until its session expires.
    return sent.handle((response, failure) -> request()).thenCompose(this::send);
  }

  /** The name of an assigned topic. */
  String nameOf(Uuid topicId) {
    return known.get(topicId).name();
  }

  /** The assigned partitions whose leader is known. */
  Map<Integer, Set<TopicIdPartition>> byLeader() {
    Map<Integer, Set<TopicIdPartition>> byLeader = new HashMap<>();
    for (TopicIdPartition each : assigned) {
      Topic topic = known.get(each.topicId());
      int leader = topic == null ? -1 : topic.leader(each.partition());
      if (leader < 0) {
        lookUpSoon();
      } else {
        byLeader.computeIfAbsent(leader, first -> new HashSet<>()).add(each);
      }
    }
    return byLeader;
  }

  /** Logs the changes of the partitions whose topics are known. */
  private void logAssignment() {
    Set<TopicPartition> now =
        assigned.stream()
            .filter(each -> known.containsKey(each.topicId()))
            .map(each -> new TopicPartition(nameOf(each.topicId()), each.partition()))
            .collect(Collectors.toSet());
    log.revoked(logged.stream().filter(each -> !now.contains(each)).toList());
    if (!logged.containsAll(now)) {
      log.assigned(now.stream().filter(each -> !logged.contains(each)).toList(), now.size());
    }
    logged = now;
  }

  /** A leader may have changed. */
  void lookUpSoon() {
    if (!isLookingUp) {
      isLookingUp = true;
      owner.later(Duration.ofMillis(options.retryBackoffMs()), lookUp);
    }
  }

  private void lookUp() {
    CompletableFuture<?>[] lookups =
        topics.stream()
            .map(
                name ->
                    directory
                        .renew(name)
                        .whenComplete((topic, failure) -> owner.then(() -> found(topic, failure)))
                        .toCompletableFuture())
            .toArray(CompletableFuture<?>[]::new);
    owner.onComplete(
        CompletableFuture.allOf(lookups),
        (all, failure) -> {
          isLookingUp = false;
          logAssignment();
          onChange.run();
        });
  }

  private void found(Topic topic, Throwable failure) {
    if (failure == null) {
      known.put(topic.id(), topic);
    } else if (!(Calls.cause(failure) instanceof RetriableException)) {
      owner.failed(Calls.cause(failure));
    }
  }

  private void heartbeat() {
    if (epoch != LEAVES) {
      sent = send(request());
      owner.onComplete(sent, this::responded);
    }
  }

  /** With the topics in each request, each response has the whole assignment. */
  private ApiMessage request() {
    return new ShareGroupHeartbeatRequestData()
        .setGroupId(options.groupId())
        .setMemberId(memberId)
        .setMemberEpoch(epoch)
        .setSubscribedTopicNames(topics);
  }

  private CompletionStage<ApiMessage> send(ApiMessage request) {
    return coordinator.ask(request, VERSION, TIMEOUT);
  }

  private void responded(ApiMessage message, Throwable failure) {
    if (epoch == LEAVES) {
      return;
    }
    ShareGroupHeartbeatResponseData response = (ShareGroupHeartbeatResponseData) message;
    Errors error = failure != null ? Calls.error(failure) : Errors.forCode(response.errorCode());
    log.responded(error);
    if (error == Errors.NONE) {
      epoch = response.memberEpoch();
      log.joined(memberId, epoch);
      assign(response.assignment());
      owner.later(Duration.ofMillis(response.heartbeatIntervalMs()), heartbeat);
      return;
    }
    if (error == Errors.FENCED_MEMBER_EPOCH || error == Errors.UNKNOWN_MEMBER_ID) {
      epoch = JOINS;
      log.expelled(error);
      log.joining("the coordinator has removed the member");
    } else if (error.exception() instanceof RetriableException) {
      coordinator.forget();
    } else {
      owner.failed(
          failure != null
              ? Calls.cause(failure)
              : AuthorizationErrors.exception(error, options.groupId(), List.of()));
      return;
    }
    owner.later(Duration.ofMillis(options.retryBackoffMs()), heartbeat);
  }

  private void assign(ShareGroupHeartbeatResponseData.Assignment assignment) {
    if (assignment != null) {
      assigned = new HashSet<>();
      for (var topic : assignment.topicPartitions()) {
        topic.partitions().forEach(i -> assigned.add(new TopicIdPartition(topic.topicId(), i)));
      }
      logAssignment();
      onChange.run();
    }
  }
}
