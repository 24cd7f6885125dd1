package milena.streams.engine;

import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import milena.streams.AutoSubscription;
import milena.streams.ConsumerSettings;
import milena.streams.Subscription;
import milena.streams.core.CommittingMember;
import milena.streams.core.ConsumerGroupMember;
import milena.streams.core.ConsumerProperties;
import milena.streams.core.GroupMember;
import milena.streams.source.MembershipLog;
import org.apache.kafka.common.Uuid;

/** Keeps a source in its consumer group. It is owned by the session's actor. */
sealed interface GroupMembership permits ClassicMembership, ConsumerMembership {
  /** The member for this subscription; null if it names partitions. */
  static CommittingMember memberFor(ConsumerSettings<?, ?> settings, Subscription subscription) {
    if (!(subscription instanceof AutoSubscription)) {
      return null;
    }
    String groupId = settings.groupId().orElseThrow(MetadataQueries::withoutGroup);
    String instanceId = settings.groupInstanceId().orElse(null);
    int rebalanceTimeoutMs = settings.number("max.poll.interval.ms");
    String rack =
        Optional.ofNullable(settings.getProperty("client.rack"))
            .filter(name -> !name.isBlank())
            .orElse(null);
    if (ConsumerProperties.isConsumerProtocol(settings.properties())) {
      return new ConsumerGroupMember(
          new ConsumerGroupMember.Identity(
              groupId,
              Uuid.randomUuid().toString(),
              instanceId,
              rack,
              settings.getProperty("group.remote.assignor"),
              rebalanceTimeoutMs));
    }
    return new GroupMember(
        new GroupMember.Identity(
            groupId,
            instanceId,
            rack,
            settings.number("session.timeout.ms"),
            settings.number("heartbeat.interval.ms"),
            rebalanceTimeoutMs,
            settings.assignors()),
        Set.of());
  }

  /**
   * @param onStable called after each assignment and heartbeat outside a rebalance
   */
  static GroupMembership of(
      ConsumerSession.Parts parts,
      Rebalances source,
      MembershipLog log,
      SerialExecutor owner,
      Runnable onStable) {
    return parts.member() instanceof GroupMember
        ? new ClassicMembership(parts, source, log, owner, onStable)
        : new ConsumerMembership(parts, source, log, owner, onStable);
  }

  void begin();

  /**
   * Takes part in no further rebalance. The group then waits for this member to {@link #leave}, and
   * accepts its commits until then.
   */
  void retire();

  /** Whether the group may assign partitions to this retired member unless it leaves now. */
  default boolean mayBeAssigned() {
    return false;
  }

  /** Runs the task if the coordinator confirms that no rebalance has started. */
  void whenStable(Runnable task);

  /** Leaves the group, if the member has joined one. */
  CompletionStage<?> leave(String reason);
}
