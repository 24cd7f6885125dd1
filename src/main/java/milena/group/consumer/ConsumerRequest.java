package milena.group.consumer;

import java.util.List;
import java.util.Map;
import java.util.Set;
import milena.common.TopicIdPartition;
import milena.group.message.GroupRequest;
import milena.group.message.GroupTopics;
import milena.group.message.GroupType;
import milena.group.modern.CurrentAssignment;
import milena.group.modern.MemberHeartbeat;

/** Defines the requests to consumer groups (KIP-848). Other groups return GROUP_ID_NOT_FOUND. */
public sealed interface ConsumerRequest extends GroupRequest {

  /**
   * ConsumerGroupHeartbeat: a member joins, renews its session, or leaves. Null and a negative
   * timeout mean that nothing has changed.
   *
   * @param instanceId null for a dynamic member
   * @param pattern a regular expression for further topics; empty for none
   * @param owned what the member reads now
   */
  record Heartbeat(
      String memberId,
      int epoch,
      String instanceId,
      String rackId,
      String clientId,
      String clientHost,
      int rebalanceTimeoutMs,
      List<String> topics,
      String pattern,
      String assignor,
      Set<TopicIdPartition> owned)
      implements ConsumerRequest, MemberHeartbeat<ConsumerMember, TopicIdPartition> {

    public Heartbeat {
      topics = topics == null ? null : List.copyOf(topics);
      owned = owned == null ? null : Set.copyOf(owned);
    }

    @Override
    public GroupType joins() {
      return isJoining() ? GroupType.CONSUMER : null;
    }

    /** A member repeats its epoch after a response was lost, or sends a full heartbeat. */
    @Override
    public boolean mayHaveMissed(CurrentAssignment<TopicIdPartition> had) {
      boolean isFull =
          rebalanceTimeoutMs >= 0 && (topics != null || pattern != null) && owned != null;
      return epoch < had.epoch() || isFull;
    }

    @Override
    public ConsumerMember member(ConsumerMember known) {
      ConsumerMember before = known == null ? ConsumerMember.UNKNOWN : known;
      String newest = pattern == null ? before.pattern() : pattern;
      return new ConsumerMember(
          instanceId == null ? before.instanceId() : instanceId,
          rackId == null ? before.rackId() : rackId,
          clientId,
          clientHost,
          topics == null ? before.topics() : topics.stream().distinct().sorted().toList(),
          "".equals(newest) ? null : newest,
          rebalanceTimeoutMs < 0 ? before.rebalanceTimeoutMs() : rebalanceTimeoutMs,
          assignor == null ? before.assignor() : assignor,
          null);
    }
  }

  /**
   * Subscribed patterns were matched against the topics, as {@link ConsumerResponse.Heartbeat} has
   * asked for.
   *
   * @param matches topics by pattern
   * @param version of the topics: {@link GroupTopics#version}
   */
  record PatternsMatched(Map<String, Set<String>> matches, long version)
      implements ConsumerRequest {
    public PatternsMatched {
      matches = Map.copyOf(matches);
    }
  }
}
