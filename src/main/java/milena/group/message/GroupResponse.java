package milena.group.message;

import java.util.List;
import milena.group.message.GroupRequest.Heartbeat;
import milena.group.message.GroupRequest.Join;
import milena.group.message.GroupRequest.Leave;
import milena.group.message.GroupRequest.Sync;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroupMember;
import org.apache.kafka.common.message.JoinGroupResponseData.JoinGroupResponseMember;
import org.apache.kafka.common.message.LeaveGroupResponseData.MemberResponse;
import org.apache.kafka.common.protocol.Errors;

/**
 * Defines a group's responses: one type per request, and {@link Rejected} for all of them. Each
 * group type but the classic one has a file of its own.
 */
public interface GroupResponse {

  /**
   * The request did not reach the group, or concerns another group type or of members.
   *
   * @param why for the client; the error's own message where that says it all
   */
  record Rejected(Errors error, String why) implements GroupResponse {
    public Rejected(Errors error) {
      this(error, error.message());
    }

    /** A group's response to requests that only other group types know. */
    public static Rejected by(GroupType type, GroupRequest request) {
      Errors error = Errors.GROUP_ID_NOT_FOUND;
      if (request instanceof Join) {
        error = Errors.INCONSISTENT_GROUP_PROTOCOL;
      } else if (request instanceof Sync
          || request instanceof Heartbeat
          || request instanceof Leave) {
        error = Errors.UNKNOWN_MEMBER_ID; // with the other error, classic members end
      }
      return new Rejected(error, "The group is a " + type.displayName() + " group.");
    }
  }

  /**
   * The response to a join.
   *
   * @param protocolType null when there is none
   * @param protocolName null when there is none
   * @param members all members with their metadata for the chosen assignor; for the leader only
   * @param skipAssignment whether the leader must keep the current assignment
   */
  record Joined(
      Errors error,
      String memberId,
      int generation,
      String protocolType,
      String protocolName,
      String leader,
      List<JoinGroupResponseMember> members,
      boolean skipAssignment)
      implements GroupResponse {

    public static Joined failed(Errors error, String memberId) {
      return new Joined(error, memberId, -1, null, null, "", List.of(), false);
    }
  }

  /** A member's part of the generation's assignment. */
  record Synced(Errors error, String protocolType, String protocolName, byte[] assignment)
      implements GroupResponse {
    private static final byte[] NOTHING = new byte[0];

    public static Synced failed(Errors error) {
      return new Synced(error, null, null, NOTHING);
    }
  }

  record HeartbeatAccepted(Errors error) implements GroupResponse {}

  /** One result for each leaver, in order. */
  record Left(List<MemberResponse> members) implements GroupResponse {
    public Left {
      members = List.copyOf(members);
    }
  }

  /** One result for each offset, in order; or none, with an error for all. */
  record OffsetsCommitted(Errors error, List<Errors> partitions) implements GroupResponse {
    public OffsetsCommitted {
      partitions = List.copyOf(partitions);
    }
  }

  /** One result for each partition asked for, in order, or all there are. */
  record OffsetsFetched(List<FetchedOffset> offsets) implements GroupResponse {
    public OffsetsFetched {
      offsets = List.copyOf(offsets);
    }

    /**
     * @param offset -1 when there is none
     */
    public record FetchedOffset(
        Errors error, String topic, int partition, long offset, int leaderEpoch, String metadata) {}
  }

  /** One result for each partition, in order; or none, with an error for all. */
  record OffsetsDeleted(Errors error, List<Errors> partitions) implements GroupResponse {
    public OffsetsDeleted {
      partitions = List.copyOf(partitions);
    }
  }

  /** The members' metadata is empty while the group is between two generations. */
  record Described(
      Errors error,
      String state,
      String protocolType,
      String protocolName,
      List<DescribedGroupMember> members)
      implements GroupResponse {
    public Described {
      members = List.copyOf(members);
    }
  }

  record Deleted(Errors error) implements GroupResponse {}

  record Acknowledged() implements GroupResponse {}
}
