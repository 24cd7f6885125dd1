package milena.group.sharemembers;

import java.util.List;
import milena.group.modern.ModernMember;

/**
 * Holds the metadata and subscription of a share group member.
 *
 * @param rackId null when unknown
 * @param topics by name
 */
public record ShareMember(String rackId, String clientId, String clientHost, List<String> topics)
    implements ModernMember {

  public ShareMember {
    topics = List.copyOf(topics);
  }

  /** Share groups never wait for a revocation. */
  @Override
  public int rebalanceTimeoutMs() {
    return 0;
  }
}
