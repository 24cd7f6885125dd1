package milena.streams.engine;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import milena.client.Calls;
import milena.client.CoordinatorLink;
import milena.streams.core.GroupMember;
import milena.streams.core.GroupMember.Step;
import milena.streams.source.MembershipLog;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/**
 * Carries out the steps of a {@link GroupMember}. It is owned by the session's actor, which also
 * runs all continuations.
 */
final class ClassicMembership implements GroupMembership {
  private final GroupMember member;
  private final CoordinatorLink coordinator;
  private final TopicDirectory topics;
  private final SubscriptionWatch subscribed;
  private final Rebalances source;
  private final MembershipLog log;
  private final SerialExecutor owner;
  private final Runnable onStable;
  private final Duration heartbeatInterval;
  private final boolean isJob;
  private final Runnable waited = this::waited;
  private final Runnable keepAlive = this::keepAlive;

  /** The topics' numbers of partitions at the last assignment by this member. */
  private Map<String, Integer> assignedBy = Map.of();

  private Set<String> described = Set.of();

  /** This member creates only its own topics, not those of other members. */
  private Set<String> named = Set.of();

  private long turn;

  /** Whether the member's steps are held up, so that it sends no heartbeats of its own. */
  private boolean isHeld;

  /** Whether the member is part of a rebalance, whatever it sends from now on. */
  private boolean mayBeAssigned;

  private boolean isRetired;
  private boolean isOver;

  ClassicMembership(
      ConsumerSession.Parts parts,
      Rebalances source,
      MembershipLog log,
      SerialExecutor owner,
      Runnable onStable) {
    this.member = (GroupMember) parts.member();
    this.coordinator = parts.queries().coordinator();
    this.topics = parts.queries().topics();
    this.subscribed = new SubscriptionWatch(parts, owner, this::onTopics);
    this.source = source;
    this.log = log;
    this.owner = owner;
    this.onStable = onStable;
    this.isJob = parts.settings().completesAtEndOffsets();
    this.heartbeatInterval = Duration.ofMillis(parts.settings().number("heartbeat.interval.ms"));
  }

  @Override
  public void begin() {
    subscribed.check();
  }

  @Override
  public void retire() {
    isRetired = true;
    subscribed.stop();
  }

  @Override
  public boolean mayBeAssigned() {
    return mayBeAssigned;
  }

  private void waited() {
    carryOut(member.waited());
  }

  @Override
  public void whenStable(Runnable task) {
    if (isStable()) {
      int generation = member.generation();
      ask(member.heartbeat())
          .thenAccept(
              response ->
                  owner.then(
                      () -> {
                        if (((HeartbeatResponseData) response).errorCode() == Errors.NONE.code()
                            && generation == member.generation()
                            && isStable()) {
                          task.run();
                        }
                      }));
    }
  }

  private boolean isStable() {
    return member.isStable() && !isHeld;
  }

  @Override
  public CompletionStage<?> leave(String reason) {
    isOver = true;
    for (Step step : member.leave(isJob, reason)) {
      if (step instanceof GroupMember.Ask goodbye) {
        log.leaving(reason);
        return ask(goodbye);
      }
    }
    return CompletableFuture.completedFuture(null);
  }

  private void carryOut(List<Step> steps) {
    long now = ++turn;
    for (int i = 0; i < steps.size(); i++) {
      Step step = steps.get(i);
      List<Step> rest = steps.subList(i + 1, steps.size());
      boolean isJoin =
          step instanceof GroupMember.Ask ask && ask.request() instanceof JoinGroupRequestData;
      if (isRetired && (isJoin || step instanceof GroupMember.Pause)) {
        hold();
        if (member.identity().instanceId() != null) {
          // When the rebalance times out, it goes on with the static members that have not joined.
          Duration timeout = Duration.ofMillis(member.identity().rebalanceTimeoutMs());
          owner.later(timeout.dividedBy(2), () -> mayBeAssigned = true);
        }
        return;
      } else if (step instanceof GroupMember.Pause) {
        await(source.revokeAll(), () -> carryOut(rest));
        return;
      } else if (step instanceof GroupMember.Assigned assigned) {
        mayBeAssigned = false;
        await(
            member.generation() < 0
                ? source.lost(assigned.gone(), !isRetired)
                : source.assigned(assigned),
            () -> carryOut(rest));
        return;
      } else if (step instanceof GroupMember.Ask ask && isJoin) {
        mayBeAssigned = true;
        log.joining(((JoinGroupRequestData) ask.request()).reason());
        // When a member has joined, the group may give its partitions to others.
        await(source.endTransactions(), () -> send(ask, now));
      } else if (step instanceof GroupMember.Ask ask) {
        send(ask, now);
      } else if (step instanceof GroupMember.Describe describe) {
        describe(describe.topics(), now);
      } else if (step instanceof GroupMember.Wait wait) {
        owner.later(Duration.ofMillis(wait.millis()), waited);
        if (isStable()) {
          onStable.run();
        }
      } else if (step instanceof GroupMember.ForgetCoordinator) {
        coordinator.forget();
      } else if (step instanceof GroupMember.Failed failed) {
        owner.failed(failed.cause());
      }
    }
  }

  private void await(CompletionStage<?> stage, Runnable next) {
    hold();
    owner.onComplete(
        stage,
        (done, failure) -> {
          if (failure != null) {
            owner.failed(Calls.cause(failure));
          } else if (!isOver) {
            isHeld = false;
            next.run();
          }
        });
  }

  private void hold() {
    isHeld = true;
    owner.later(heartbeatInterval, keepAlive);
  }

  /** Sends heartbeats and ignores the responses: the member's next request sees the same errors. */
  private void keepAlive() {
    if (isHeld && !isOver && member.generation() >= 0) {
      ask(member.heartbeat());
      owner.later(heartbeatInterval, keepAlive);
    }
  }

  private void send(GroupMember.Ask ask, long now) {
    ask(ask).whenComplete((response, failure) -> resume(now, () -> onResponse(response, failure)));
  }

  private List<Step> onResponse(ApiMessage response, Throwable failure) {
    if (failure != null) {
      log.responded(Calls.error(failure));
      return member.pending(Calls.cause(failure));
    }
    Errors error = errorOf(response);
    log.responded(error);
    boolean wasMember = member.generation() >= 0;
    List<Step> next = member.responded(response);
    if (wasMember && member.generation() < 0) {
      log.expelled(error);
    } else if (error == Errors.NONE) {
      log.joined(member.memberId(), member.generation());
    }
    return next;
  }

  private static Errors errorOf(ApiMessage response) {
    if (response instanceof JoinGroupResponseData join) {
      return Errors.forCode(join.errorCode());
    }
    return Errors.forCode(
        response instanceof SyncGroupResponseData sync
            ? sync.errorCode()
            : ((HeartbeatResponseData) response).errorCode());
  }

  private CompletionStage<ApiMessage> ask(GroupMember.Ask ask) {
    return coordinator.ask(ask.request(), ask.version(), Duration.ofMillis(ask.timeoutMs()));
  }

  private void describe(Set<String> names, long now) {
    lookUp(names)
        .whenComplete(
            (cluster, failure) ->
                resume(
                    now,
                    () -> {
                      if (failure != null) {
                        return member.pending(Calls.cause(failure));
                      }
                      described = names;
                      assignedBy = sizes(cluster);
                      return member.described(cluster);
                    }));
  }

  /** Requests topic metadata in the form that Kafka's assignors need. */
  private CompletionStage<Cluster> lookUp(Set<String> names) {
    return topics
        .partitions(names, named)
        .thenApply(
            all -> {
              List<Node> leaders =
                  all.stream()
                      .map(PartitionInfo::leader)
                      .filter(Objects::nonNull)
                      .distinct()
                      .toList();
              return new Cluster(null, leaders, all, Set.of(), Set.of());
            });
  }

  private static Map<String, Integer> sizes(Cluster cluster) {
    return cluster.topics().stream()
        .collect(Collectors.toMap(topic -> topic, cluster::partitionCountForTopic));
  }

  /** Ignores late responses to earlier steps. */
  private void resume(long requested, Supplier<List<Step>> next) {
    owner.then(
        () -> {
          if (requested == turn && !isOver) {
            carryOut(next.get());
          }
        });
  }

  /** Reassigns the partitions if the topics have changed. */
  private void onTopics(Set<String> names) {
    named = names;
    member.subscribe(names);
    if (turn == 0) {
      carryOut(member.start());
    } else if (member.isLeader()) {
      owner.onComplete(
          lookUp(described),
          (cluster, failure) -> {
            if (failure == null && !sizes(cluster).equals(assignedBy)) {
              member.reassign();
            }
          });
    }
  }
}
