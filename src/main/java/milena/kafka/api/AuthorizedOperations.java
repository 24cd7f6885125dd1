package milena.kafka.api;

import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.utils.Utils;

/**
 * Encodes the operations that a client may perform on a resource, as bit fields (KIP-430). Without
 * an authorizer, all are allowed.
 */
public final class AuthorizedOperations {
  /** Not requested or not known. */
  public static final int UNKNOWN = Integer.MIN_VALUE;

  public static final int CLUSTER =
      bits(
          AclOperation.CREATE,
          AclOperation.CLUSTER_ACTION,
          AclOperation.DESCRIBE_CONFIGS,
          AclOperation.ALTER_CONFIGS,
          AclOperation.IDEMPOTENT_WRITE,
          AclOperation.ALTER,
          AclOperation.DESCRIBE);

  public static final int TOPIC =
      bits(
          AclOperation.READ,
          AclOperation.WRITE,
          AclOperation.CREATE,
          AclOperation.DESCRIBE,
          AclOperation.DELETE,
          AclOperation.ALTER,
          AclOperation.DESCRIBE_CONFIGS,
          AclOperation.ALTER_CONFIGS);

  public static final int GROUP =
      bits(
          AclOperation.READ,
          AclOperation.DESCRIBE,
          AclOperation.DELETE,
          AclOperation.DESCRIBE_CONFIGS,
          AclOperation.ALTER_CONFIGS);

  private AuthorizedOperations() {}

  /** Returns the operations for a group's description, before an authorizer narrows them. */
  public static int ofGroup(boolean isWanted) {
    return isWanted ? GROUP : UNKNOWN;
  }

  private static int bits(AclOperation... operations) {
    return Utils.to32BitField(
        Stream.of(operations).map(AclOperation::code).collect(Collectors.toSet()));
  }
}
