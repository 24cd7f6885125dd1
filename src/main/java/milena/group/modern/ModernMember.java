package milena.group.modern;

import java.util.List;
import milena.group.message.GroupNotice.MemberName;

/**
 * Holds a member's metadata and subscription. The value is immutable, and is stored when it
 * changes.
 */
public interface ModernMember {

  /**
   * The name of a static member; null for a dynamic one. Only one process may use it at a time.
   * Each process has a member id of its own, and takes over what the one before had.
   */
  default String instanceId() {
    return null;
  }

  default String clientId() {
    return "";
  }

  default String clientHost() {
    return "";
  }

  default MemberName name(String memberId) {
    return new MemberName(memberId, instanceId(), clientId(), clientHost());
  }

  /** The topics that the member names. */
  List<String> topics();

  /** The part that the target depends on. The group epoch grows when it isn't equal any more. */
  default Object subscription() {
    return topics();
  }

  /** How long the member may take to revoke partitions or tasks. */
  int rebalanceTimeoutMs();

  /** Whether the member still speaks the classic protocol, and knows only its errors. */
  default boolean isClassic() {
    return false;
  }
}
