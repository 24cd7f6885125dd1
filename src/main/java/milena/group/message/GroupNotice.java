package milena.group.message;

import java.util.List;
import milena.common.ClientText;
import org.apache.kafka.common.TopicPartition;

/** Explains a group's decision to operators. Unlike an event, a notice is never stored. */
public sealed interface GroupNotice {

  /**
   * The members have changed, or what they divide among them.
   *
   * @param member null if no member is the cause
   * @param setting the setting to look at, with its value if that is known; null for none
   * @param reason the client's own (KIP-800); null if it gave none
   */
  record MemberChange(ChangeCause cause, MemberName member, String setting, String reason)
      implements GroupNotice {
    public MemberChange {
      reason = reason == null || reason.isEmpty() ? null : MemberName.cut(reason);
    }

    public MemberChange(ChangeCause cause, MemberName member, String reason) {
      this(cause, member, cause.setting(), reason);
    }

    public static MemberChange timeout(
        ChangeCause cause, MemberName member, String setting, int timeoutMs) {
      return new MemberChange(cause, member, setting + "=" + timeoutMs, null);
    }

    /** Only Java consumers with the classic protocol say that their poll loop was too slow. */
    public static MemberChange left(MemberName member, String reason) {
      if (reason == null || reason.isEmpty()) {
        return new MemberChange(
            ChangeCause.LEFT, member, ChangeCause.POLL_INTERVAL + ", unless it was closed", null);
      }
      boolean isSlow = reason.contains("poll timeout");
      return new MemberChange(isSlow ? ChangeCause.POLL_TIMEOUT : ChangeCause.LEFT, member, reason);
    }

    /** The change in a sentence without a period. */
    public String text() {
      return (member == null ? "" : member + " ")
          + cause.text()
          + (reason == null ? "" : "; client reason: \"" + reason + "\"")
          + (setting == null ? "" : "; see " + setting);
    }
  }

  /**
   * Identifies a member. Long names are cut, since a history keeps them.
   *
   * @param instanceId null for a dynamic member
   */
  record MemberName(String memberId, String instanceId, String clientId, String host) {
    private static final int CHARS_MAX = 255;

    public MemberName {
      memberId = cut(memberId);
      instanceId = cut(instanceId);
      clientId = cut(clientId);
    }

    private static String cut(String text) {
      return ClientText.cut(text, CHARS_MAX);
    }

    @Override
    public String toString() {
      return "member %s (%sclient %s at %s)"
          .formatted(
              memberId.isEmpty() ? "without an id" : memberId,
              instanceId == null ? "" : "instance " + instanceId + ", ",
              clientId,
              host);
    }
  }

  /** The group has removed committed offsets on its own. */
  record OffsetsDropped(List<TopicPartition> partitions, String why) implements GroupNotice {}

  /** The group was deleted, because it has neither members nor offsets. */
  record GroupExpired() implements GroupNotice {}
}
