package milena.streams.engine;

import akka.Done;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import milena.streams.Subscription;
import milena.streams.core.GroupMember;
import milena.streams.core.GroupMember.Step;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Carries out the steps of a {@link GroupMember}. Owned by the session's actor, which also runs all
 * continuations.
 */
final class GroupMembership {
  /** The session that owns this object. */
  interface Session extends Owner {

    /** Stop delivering records until the next assignment. */
    void pause();

    void assigned(GroupMember.Assigned partitions);

    /** Ends all transactions that have offsets of this member. */
    CompletionStage<Done> endTransactions();
  }

  private final GroupMember member;
  private final CoordinatorLink coordinator;
  private final TopicDirectory topics;
  private final Subscription subscription;
  private final Session owner;
  private final Runnable waited = this::waited;

  /** The topics' numbers of partitions at the last assignment by this member. */
  private Map<String, Integer> assignedBy = Map.of();

  private Set<String> described = Set.of();
  private long turn;
  private boolean isClosing;
  private boolean isOver;

  GroupMembership(
      GroupMember member,
      CoordinatorLink coordinator,
      TopicDirectory topics,
      Subscription subscription,
      Session owner) {
    this.member = member;
    this.coordinator = coordinator;
    this.topics = topics;
    this.subscription = subscription;
    this.owner = owner;
  }

  void begin() {
    if (subscription.matching().isPresent()) {
      findTopics();
    } else {
      carryOut(member.start());
    }
  }

  /** Sends no more heartbeats or repetitions, since the member is about to {@link #leave}. */
  void close() {
    isClosing = true;
  }

  private void waited() {
    if (!isClosing) {
      carryOut(member.waited());
    }
  }

  /** Leaves the group; empty if the member hasn't joined one. */
  Optional<CompletionStage<ApiMessage>> leave() {
    isOver = true;
    for (Step step : member.leave()) {
      if (step instanceof GroupMember.Ask goodbye) {
        return Optional.of(ask(goodbye));
      }
    }
    return Optional.empty();
  }

  private void carryOut(List<Step> steps) {
    long now = ++turn;
    for (Step step : steps) {
      if (step instanceof GroupMember.Ask ask) {
        ask(ask)
            .whenComplete(
                (answer, failure) ->
                    resume(
                        now,
                        () ->
                            failure == null
                                ? member.answered(answer)
                                : member.unanswered(Calls.cause(failure))));
      } else if (step instanceof GroupMember.Describe describe) {
        describe(describe.topics(), now);
      } else if (step instanceof GroupMember.Wait wait) {
        owner.later(Duration.ofMillis(wait.millis()), waited);
      } else if (step instanceof GroupMember.ForgetCoordinator) {
        coordinator.forget();
      } else if (step instanceof GroupMember.Pause) {
        owner.pause();
      } else if (step instanceof GroupMember.Assigned assigned) {
        owner.assigned(assigned);
      } else if (step instanceof GroupMember.Failed failed) {
        owner.failed(failed.cause());
      }
    }
  }

  /** When a member has joined, the group may give its partitions to others. */
  private CompletionStage<ApiMessage> ask(GroupMember.Ask ask) {
    Duration timeout = Duration.ofMillis(ask.timeoutMs());
    return ask.request() instanceof JoinGroupRequestData
        ? owner
            .endTransactions()
            .thenCompose(ended -> coordinator.ask(ask.request(), ask.version(), timeout))
        : coordinator.ask(ask.request(), ask.version(), timeout);
  }

  private void describe(Set<String> names, long now) {
    TopicsDescribed.by(topics, names)
        .whenComplete(
            (cluster, failure) ->
                resume(
                    now,
                    () -> {
                      if (failure != null) {
                        return member.unanswered(Calls.cause(failure));
                      }
                      described = names;
                      assignedBy = TopicsDescribed.sizes(cluster);
                      return member.described(cluster);
                    }));
  }

  /** Ignores late responses to earlier steps. */
  private void resume(long asked, Supplier<List<Step>> next) {
    owner.then(
        () -> {
          if (asked == turn && !isOver) {
            carryOut(next.get());
          }
        });
  }

  /** Reassigns the partitions if the topics have changed. */
  void checkTopics() {
    if (subscription.matching().isPresent()) {
      findTopics();
    }
    if (member.isLeader()) {
      TopicsDescribed.by(topics, described)
          .whenComplete(
              (cluster, failure) ->
                  owner.then(
                      () -> {
                        if (failure == null && !TopicsDescribed.sizes(cluster).equals(assignedBy)) {
                          member.assignAnew();
                        }
                      }));
    }
  }

  private void findTopics() {
    topics
        .matching(subscription.matching().orElseThrow())
        .whenComplete(
            (names, failure) ->
                owner.then(
                    () -> {
                      if (failure == null && !isOver) {
                        member.subscribe(Set.copyOf(names));
                        if (turn == 0) {
                          carryOut(member.start());
                        }
                      }
                    }));
  }
}
