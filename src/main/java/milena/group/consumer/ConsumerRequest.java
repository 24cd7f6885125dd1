package milena.group.consumer;

import java.util.List;
import java.util.Map;
import java.util.Set;
import milena.common.TopicIdPartition;
import milena.group.message.GroupRequest;
import milena.group.message.GroupTopics;
import milena.group.message.GroupType;

/** Requests that only consumer groups know (KIP-848). Others answer GROUP_ID_NOT_FOUND. */
public sealed interface ConsumerRequest extends GroupRequest {

  /**
   * ConsumerGroupHeartbeat: a member joins, shows that it lives, or leaves. Null and a negative
   * time-out mean that nothing has changed.
   *
   * @param epoch the member's, or one of those below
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
      implements ConsumerRequest {
    public static final int JOINS = 0;
    public static final int LEAVES = -1;

    /** A static member leaves, and keeps its partitions until its session ends. */
    public static final int LEAVES_FOR_A_WHILE = -2;

    public Heartbeat {
      topics = topics == null ? null : List.copyOf(topics);
      owned = owned == null ? null : Set.copyOf(owned);
    }

    @Override
    public GroupType joins() {
      return epoch == JOINS ? GroupType.CONSUMER : null;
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

  /** ConsumerGroupDescribe. */
  record Describe() implements ConsumerRequest {}
}
