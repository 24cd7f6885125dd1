package milena.lag;

import java.util.Collection;
import java.util.List;
import milena.common.Amounts;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/**
 * Represents a group of any type as its coordinator describes it.
 *
 * @param error why there is no description, or NONE
 * @param protocol the protocol type of a classic group, such as {@code connect}; may be empty
 * @param assignor empty if unknown
 */
public record GroupDescription(
    GroupListing listing, ApiError error, String protocol, String assignor, List<Member> members) {

  /** The state of a classic group that doesn't exist. */
  private static final String DEAD = "Dead";

  /**
   * @param instance the static member's name; null for others
   * @param host its address, which may begin with a slash
   * @param awaited whether others wait for it: to rejoin, or to let go of a partition
   */
  public record Member(
      String id,
      String instance,
      String client,
      String host,
      Collection<TopicPartition> partitions,
      boolean awaited) {}

  /** Lists the first members by client id and host, for a message. */
  public String memberNames() {
    return Amounts.firstOf(
        members.stream()
            .map(each -> each.client() + " on " + each.host().replaceFirst("^/", ""))
            .toList());
  }

  /** Whether this describes a group, and is no error. */
  public boolean exists() {
    return error.isSuccess() && !isUnknown();
  }

  /** Whether the coordinator says that it has no such group. */
  public boolean isUnknown() {
    return error.is(Errors.GROUP_ID_NOT_FOUND) || error.isSuccess() && listing.state().equals(DEAD);
  }
}
