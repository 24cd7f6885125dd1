package milena.group.sharemembers;

import java.util.List;
import java.util.Set;
import milena.common.TopicIdPartition;
import milena.group.message.GroupRequest;
import milena.group.message.GroupType;
import milena.group.modern.CurrentAssignment;
import milena.group.modern.MemberHeartbeat;
import org.apache.kafka.common.Uuid;

/** Defines the requests to share groups (KIP-932). Other groups return GROUP_ID_NOT_FOUND. */
public sealed interface ShareRequest extends GroupRequest {

  /**
   * ShareGroupHeartbeat: a member joins, renews its session, or leaves.
   *
   * @param rackId null for no change
   * @param topics by name; null for no change
   */
  record Heartbeat(
      String memberId,
      int epoch,
      String rackId,
      String clientId,
      String clientHost,
      List<String> topics)
      implements ShareRequest, MemberHeartbeat<ShareMember, TopicIdPartition> {

    public Heartbeat {
      topics = topics == null ? null : List.copyOf(topics);
    }

    /** The sender's next heartbeat, which changes nothing about it. */
    public ShareRequest.Heartbeat next(int itsEpoch) {
      return new ShareRequest.Heartbeat(memberId, itsEpoch, null, clientId, clientHost, null);
    }

    @Override
    public GroupType joins() {
      return isJoining() ? GroupType.SHARE : null;
    }

    /** A member owns no partition exclusively, so it never has to revoke one. */
    @Override
    public Set<TopicIdPartition> owned() {
      return Set.of();
    }

    /** A member names its topics again after a response was lost, or it shows an old epoch. */
    @Override
    public boolean mayHaveMissed(CurrentAssignment<TopicIdPartition> had) {
      return topics != null || epoch != had.epoch();
    }

    @Override
    public ShareMember member(ShareMember known) {
      return new ShareMember(
          rackId == null && known != null ? known.rackId() : rackId,
          clientId,
          clientHost,
          topics == null && known != null
              ? known.topics()
              : topics.stream().distinct().sorted().toList());
    }
  }

  /** The share coordinator has created the states of these partitions. */
  record StatesCreated(Set<TopicIdPartition> partitions) implements ShareRequest {
    public StatesCreated {
      partitions = Set.copyOf(partitions);
    }
  }

  /**
   * AlterShareGroupOffsets: prepares an empty or new group for other start offsets. The response is
   * {@link ShareResponse.Initialization}.
   */
  record ResetOffsets(Set<TopicIdPartition> partitions) implements ShareRequest {
    public ResetOffsets {
      partitions = Set.copyOf(partitions);
    }

    @Override
    public GroupType joins() {
      return GroupType.SHARE;
    }
  }

  /**
   * DeleteShareGroupOffsets and DeleteGroups: notes that the states of these topics will be
   * deleted, if the group is empty. The response is {@link ShareResponse.Deletion}.
   *
   * @param topics null for all
   */
  record DeleteStates(Set<Uuid> topics) implements ShareRequest {
    public DeleteStates {
      topics = topics == null ? null : Set.copyOf(topics);
    }
  }

  /** The share coordinator has deleted all states of these topics. */
  record StatesDeleted(Set<Uuid> topics) implements ShareRequest {
    public StatesDeleted {
      topics = Set.copyOf(topics);
    }
  }
}
