package milena.group.consumer;

import java.util.Arrays;
import java.util.List;
import milena.group.message.GroupRequest.Protocol;
import milena.group.modern.ModernMember;

/**
 * Holds the metadata and subscription of a consumer group member.
 *
 * @param instanceId null for a dynamic member
 * @param rackId null when unknown
 * @param topics by name
 * @param pattern a regular expression for further topics; null for none
 * @param assignor null for the group's default
 * @param classic null for a member with the consumer protocol
 */
public record ConsumerMember(
    String instanceId,
    String rackId,
    String clientId,
    String clientHost,
    List<String> topics,
    String pattern,
    int rebalanceTimeoutMs,
    String assignor,
    ClassicMember classic)
    implements ModernMember {

  static final ConsumerMember UNKNOWN =
      new ConsumerMember(null, null, "", "", List.of(), null, 0, null, null);

  public ConsumerMember {
    topics = List.copyOf(topics);
  }

  @Override
  public Object subscription() {
    return Arrays.asList(topics, pattern);
  }

  @Override
  public boolean isClassic() {
    return classic != null;
  }

  /** The additional metadata of a member that uses the classic protocol. */
  public record ClassicMember(int sessionTimeoutMs, List<Protocol> protocols) {

    public ClassicMember {
      protocols = List.copyOf(protocols);
    }
  }
}
