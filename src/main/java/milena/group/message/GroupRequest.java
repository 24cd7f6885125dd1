package milena.group.message;

import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import milena.record.VerificationGuard;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.LeaveGroupResponseData.MemberResponse;
import org.apache.kafka.common.protocol.Errors;

/**
 * Defines the requests to a group. As in Kafka, missing instance ids are null, missing member ids
 * empty.
 *
 * <p>This file has the requests about classic members, offsets and the group as such. Each other
 * group type has a file of its own.
 */
public interface GroupRequest {

  /** The kind of group that the sender joins; null if it joins none. */
  default GroupType joins() {
    return null;
  }

  /** An assignor that a member supports, with the member's metadata for it. */
  record Protocol(String name, byte[] metadata) {

    /** The first of a member's protocols that has this name; null if none has. */
    public static Protocol find(List<Protocol> protocols, String name) {
      return protocols.stream().filter(each -> each.name.equals(name)).findFirst().orElse(null);
    }
  }

  /**
   * JoinGroup: a member joins or rejoins.
   *
   * @param memberId empty for a member that has none yet
   * @param instanceId of a static member (KIP-345), else null
   * @param freshId the unique part of a new member's id; the caller generates it, since groups are
   *     deterministic
   * @param memberIdRequired whether a new dynamic member must join again with the id from the first
   *     response (KIP-394)
   * @param understandsSkipAssignment whether the leader understands that it must keep the current
   *     assignment (KIP-814)
   * @param reason why the client joins (KIP-800); null if it doesn't say
   */
  record Join(
      String memberId,
      String instanceId,
      String clientId,
      String clientHost,
      int sessionTimeoutMs,
      int rebalanceTimeoutMs,
      String protocolType,
      List<Protocol> protocols,
      String freshId,
      boolean memberIdRequired,
      boolean understandsSkipAssignment,
      String reason)
      implements GroupRequest {
    public Join {
      protocols = List.copyOf(protocols);
    }

    @Override
    public GroupType joins() {
      return GroupType.CLASSIC;
    }
  }

  /**
   * SyncGroup: a member asks for its assignment; the leader's request contains all assignments.
   *
   * @param protocolType null when the client is too old to say
   * @param protocolName null when the client is too old to say
   */
  record Sync(
      String memberId,
      String instanceId,
      int generation,
      String protocolType,
      String protocolName,
      Map<String, byte[]> assignments)
      implements GroupRequest {
    public Sync {
      assignments = Map.copyOf(assignments);
    }
  }

  record Heartbeat(String memberId, String instanceId, int generation) implements GroupRequest {}

  /** LeaveGroup: members leave, or an administrator removes them. */
  record Leave(List<Leaver> leavers) implements GroupRequest {
    public Leave {
      leavers = List.copyOf(leavers);
    }

    /** A static member may be identified by its instance id alone, with an empty member id. */
    public record Leaver(String memberId, String instanceId, String reason) {
      public Leaver(String memberId, String instanceId) {
        this(memberId, instanceId, null);
      }

      public MemberResponse respond(Errors error) {
        return new MemberResponse()
            .setMemberId(memberId)
            .setGroupInstanceId(instanceId)
            .setErrorCode(error.code());
      }
    }
  }

  /**
   * OffsetCommit.
   *
   * @param generation or the member's epoch; negative, with an empty member id, when the client is
   *     not a member
   * @param retentionMs how long to keep the offsets, -1 for the broker's setting
   * @param understandsGroupNotFound whether the client's API version has GROUP_ID_NOT_FOUND
   */
  record CommitOffsets(
      String memberId,
      String instanceId,
      int generation,
      long retentionMs,
      List<OffsetToCommit> offsets,
      boolean understandsGroupNotFound)
      implements GroupRequest {
    public CommitOffsets {
      offsets = List.copyOf(offsets);
    }

    /**
     * @param topicId {@link Uuid#ZERO_UUID} when the client only knows the name
     * @param leaderEpoch -1 when the client does not know it
     */
    public record OffsetToCommit(
        Uuid topicId, String topic, int partition, long offset, int leaderEpoch, String metadata) {}
  }

  /**
   * Stores offsets that the group has committed at a mirror's source.
   *
   * @param readMs when the sender started to read them there
   * @param mirroredSinceMs when each of the topics became a mirror
   */
  record CopyOffsets(
      List<CommitOffsets.OffsetToCommit> offsets, long readMs, Map<String, Long> mirroredSinceMs)
      implements GroupRequest {}

  /**
   * TxnOffsetCommit: the offsets count once the producer's transaction has committed.
   *
   * @param guard from the log of the group's partition; null where none was needed
   * @param commit without a retention of its own
   */
  record CommitInTransaction(
      long producerId, short producerEpoch, VerificationGuard guard, CommitOffsets commit)
      implements GroupRequest {}

  /**
   * OffsetFetch.
   *
   * @param partitions null for all partitions
   * @param requireStable whether to withhold offsets that an open transaction may change
   * @param memberId null when the client is not a member, or too old to say
   * @param memberEpoch -1 then
   */
  record FetchOffsets(
      List<OffsetQuery> partitions, boolean requireStable, String memberId, int memberEpoch)
      implements GroupRequest {
    public FetchOffsets {
      partitions = partitions == null ? null : List.copyOf(partitions);
    }

    /**
     * @param topicId {@link Uuid#ZERO_UUID} when the client only knows the name
     */
    public record OffsetQuery(Uuid topicId, String topic, int partition) {}
  }

  /** OffsetDelete: deletes offsets of topics that the group no longer reads (KIP-496). */
  record DeleteOffsets(List<TopicPartition> partitions) implements GroupRequest {
    public DeleteOffsets {
      partitions = List.copyOf(partitions);
    }
  }

  /**
   * Deletes the offsets of topics whose id no longer exists.
   *
   * @param isDeleted decides by the topic's name for offsets that were stored without an id; called
   *     on any thread
   */
  record TopicsDeleted(Predicate<String> isDeleted) implements GroupRequest {}

  /** Describes a group of this kind. Groups of other kinds return GROUP_ID_NOT_FOUND. */
  record Describe(GroupType type) implements GroupRequest {

    /** DescribeGroups, which knows classic groups only. */
    public Describe() {
      this(GroupType.CLASSIC);
    }
  }

  /** DeleteGroups: deletes the group if it has no members. */
  record Delete() implements GroupRequest {}
}
