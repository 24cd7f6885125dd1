package milena.access;

import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.resource.ResourcePattern;

/**
 * States whether a request is allowed, and why.
 *
 * @param rule its text is what the audit log names as the ACL
 */
public record Verdict(boolean isAllowed, Object rule) {
  static final Verdict SUPER_USER = new Verdict(true, "SuperUser");
  static final Verdict DEFAULT_ALLOW = new Verdict(true, "DefaultAllow");
  static final Verdict DEFAULT_DENY = new Verdict(false, "DefaultDeny");

  /** One of the cluster's ACLs. */
  record MatchingRule(ResourcePattern pattern, AccessControlEntry entry) {

    /** Uses the format of Kafka's authorizer log, which tools parse. */
    @Override
    public String toString() {
      return "MatchingAcl(acl=StandardAcl[resourceType=%s, resourceName=%s, patternType=%s"
              .formatted(pattern.resourceType(), pattern.name(), pattern.patternType())
          + ", principal=%s, host=%s, operation=%s, permissionType=%s])"
              .formatted(
                  entry.principal(), entry.host(), entry.operation(), entry.permissionType());
    }
  }
}
