package milena.mirror.runtime;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import milena.metadata.ClusterImage;
import milena.metadata.MirrorOptions;
import milena.metadata.mirror.AclDifference;
import milena.metadata.mirror.MirrorTopic;
import milena.mirror.core.Difference.Kind;
import milena.mirror.core.Difference.Verdict;
import milena.mirror.core.Differences;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;

/** Finds the ACLs with which clients would have other permissions after a promotion. */
record AclComparison(
    ClusterImage image,
    boolean hasAuthorizer,
    MirrorOptions options,
    List<MirrorTopic> mirrors,
    Differences found) {

  /** After the promotion, the ACLs of the two clusters are independent. */
  Verdict verdict() {
    return options.ignoresAcls() || mirrors.stream().allMatch(each -> each.config().isPromoted())
        ? Verdict.NOTE
        : Verdict.ACCEPTABLE;
  }

  void compare(List<AclBinding> ofSource) {
    Verdict verdict = verdict();
    Predicate<String> isSelectedGroup = options.groupFilter();
    if (!hasAuthorizer) { // the source's authorizer denies access even without an ACL
      found.add(
          Kind.ACCESS, verdict, "", "the source has an authorizer, but this cluster has none.");
      return;
    }
    for (AclBinding acl : ofSource) {
      if (!image.security().acls().contains(acl)) {
        found.add(
            Kind.ACCESS,
            matters(acl, isSelectedGroup) ? verdict : Verdict.NOTE,
            acl,
            AclDifference.isCopied(acl)
                ? "ACLs exist only at the source: %s. 'milena mirror start' with --acls copies them."
                : "ACLs that --acls does not copy exist only at the source: %s. Add them with 'milena acls'.");
      }
    }
    Set<AclBinding> theirs = new HashSet<>(ofSource);
    for (AclBinding acl : image.security().acls().find(AclBindingFilter.ANY)) {
      if (!theirs.contains(acl) && AclDifference.isCopied(acl) && matters(acl, isSelectedGroup)) {
        found.add(
            Kind.ACCESS,
            verdict,
            acl,
            "ACLs exist only here: %s. 'milena mirror start' with --acls --yes removes them.");
      }
    }
  }

  /** Copying may have failed before, so copied ACLs prove nothing. */
  void addUncompared() {
    if (hasAuthorizer && verdict() == Verdict.ACCEPTABLE) {
      found.add(
          Kind.ACCESS,
          Verdict.ACCEPTABLE,
          "",
          "the source's ACLs can't be compared, so its denials may be missing here.");
    }
  }

  /** Each cluster has its own brokers and operators, so only denials count on other resources. */
  private boolean matters(AclBinding acl, Predicate<String> isSelectedGroup) {
    ResourcePattern pattern = acl.pattern();
    boolean isPrefix = pattern.patternType() == PatternType.PREFIXED;
    boolean isWildcard = !isPrefix && pattern.name().equals(ResourcePattern.WILDCARD_RESOURCE);
    return switch (pattern.resourceType()) {
      case TOPIC ->
          mirrors.stream()
              .map(MirrorTopic::name)
              .anyMatch(
                  name ->
                      isWildcard
                          || (isPrefix
                              ? name.startsWith(pattern.name())
                              : name.equals(pattern.name())));
      case GROUP ->
          isPrefix || isWildcard
              ? !options.groups().isEmpty()
              : isSelectedGroup.test(pattern.name());
      case TRANSACTIONAL_ID -> true;
      default -> acl.entry().permissionType() == AclPermissionType.DENY;
    };
  }
}
