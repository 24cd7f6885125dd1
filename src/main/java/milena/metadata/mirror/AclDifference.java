package milena.metadata.mirror;

import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import milena.metadata.ClusterImage;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Holds the changes that make the ACLs of topics, groups and transactional ids equal a source's.
 */
public record AclDifference(List<AclBinding> added, List<AclBinding> removed) {
  /** Keeps a difference within one commit. Later rounds copy the rest. */
  private static final int LIST_MAX = 2_000;

  private static final Set<ResourceType> COPIED_TYPES =
      Set.of(ResourceType.TOPIC, ResourceType.GROUP, ResourceType.TRANSACTIONAL_ID);

  /** A partial copy must not grant too much, so denials are added first and removed last. */
  public static AclDifference of(ClusterImage image, List<AclBinding> ofSource) {
    List<AclBinding> own = image.security().acls().find(AclBindingFilter.ANY);
    return new AclDifference(
        minus(ofSource, own, AclPermissionType.DENY),
        minus(own, ofSource, AclPermissionType.ALLOW));
  }

  public static boolean isCopied(AclBinding acl) {
    return COPIED_TYPES.contains(acl.pattern().resourceType()) && !acl.isUnknown();
  }

  private static List<AclBinding> minus(
      List<AclBinding> all, List<AclBinding> others, AclPermissionType first) {
    Set<AclBinding> excluded = new HashSet<>(others);
    return all.stream()
        .filter(acl -> isCopied(acl) && !excluded.contains(acl))
        .sorted(Comparator.comparing(acl -> acl.entry().permissionType() != first))
        .limit(LIST_MAX)
        .toList();
  }

  public int size() {
    return added.size() + removed.size();
  }
}
