package milena.group.sharemembers;

import java.util.List;
import milena.group.modern.ModernMember;

/**
 * What a member of a share group has said about itself.
 *
 * @param rackId null when unknown
 * @param topics by name
 */
public record ShareMember(String rackId, String clientId, String clientHost, List<String> topics)
    implements ModernMember {

  public ShareMember {
    topics = List.copyOf(topics);
  }

  /** Nobody waits for a member of a share group to let go. */
  @Override
  public int rebalanceTimeoutMs() {
    return 0;
  }
}
