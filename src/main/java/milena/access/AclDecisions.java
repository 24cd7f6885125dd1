package milena.access;

import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/**
 * Decides by the cluster's access rules as Kafka does: a matching deny-rule wins over all
 * allow-rules, and what no rule allows is denied.
 *
 * @param superUsers may do everything ({@code super.users}), as {@code User:name}
 * @param allowsWithoutRules whether everybody may use a resource that no rule is about ({@code
 *     allow.everyone.if.no.acl.found})
 */
public record AclDecisions(Set<String> superUsers, boolean allowsWithoutRules) {
  private static final String ANY_PRINCIPAL = "User:*";
  private static final String ANY_HOST = "*";

  public AclDecisions {
    superUsers = Set.copyOf(superUsers);
  }

  /** Reads {@code super.users}: principals with a semicolon between two. */
  public static Set<String> superUsers(String text) {
    return Arrays.stream(text.split(";"))
        .map(String::trim)
        .filter(user -> !user.isEmpty())
        .collect(Collectors.toUnmodifiableSet());
  }

  /**
   * Decides about one resource.
   *
   * @param host the client's address
   */
  public Verdict decide(
      AclRules rules,
      KafkaPrincipal principal,
      String host,
      AclOperation operation,
      ResourceType type,
      String name) {
    String user = text(principal);
    if (superUsers.contains(user)) {
      return Verdict.SUPER_USER;
    }
    Search search = new Search(user, host, operation);
    rules.visit(type, name, search);
    if (search.found != null) {
      return search.found;
    }
    return allowsWithoutRules && !search.hasRules ? Verdict.DEFAULT_ALLOW : Verdict.DEFAULT_DENY;
  }

  /**
   * Whether there can be a resource of this type to which the principal may do this. Producers
   * without a transactional id must be allowed to write to some topic.
   */
  public boolean allowsAny(
      AclRules rules,
      KafkaPrincipal principal,
      String host,
      AclOperation operation,
      ResourceType type) {
    String user = text(principal);
    return superUsers.contains(user)
        || allowsWithoutRules && !rules.byPattern().containsKey(AclRules.allNames(type))
        || allowsAny(rules, user, user, host, operation, type)
        || allowsAny(rules, ANY_PRINCIPAL, user, host, operation, type);
  }

  private static boolean allowsAny(
      AclRules rules,
      String owner,
      String user,
      String host,
      AclOperation operation,
      ResourceType type) {
    Set<ResourcePattern> patterns = rules.byPrincipal().get(owner);
    return patterns != null
        && patterns.stream()
            .filter(pattern -> pattern.resourceType() == type)
            .anyMatch(pattern -> allowsSome(rules, pattern, new Search(user, host, operation)));
  }

  /** Whether a pattern's rules allow what no rule on the same or a wider pattern denies. */
  private static boolean allowsSome(AclRules rules, ResourcePattern pattern, Search search) {
    if (search.visit(pattern, rules.byPattern().get(pattern)) && search.found != null) {
      rules.visitWider(pattern, search);
      return search.found.isAllowed();
    }
    return false;
  }

  private static String text(KafkaPrincipal principal) {
    return principal.getPrincipalType() + ":" + principal.getName();
  }

  /** Looks for a deny-rule and keeps the first allow-rule. */
  private static final class Search implements AclRules.Visitor {
    private final String user;
    private final String host;
    private final AclOperation operation;
    private boolean hasRules;
    private Verdict found;

    Search(String user, String host, AclOperation operation) {
      this.user = user;
      this.host = host;
      this.operation = operation;
    }

    @Override
    public boolean visit(
        ResourcePattern pattern, Map<String, ? extends Set<AccessControlEntry>> byPrincipal) {
      hasRules = true;
      return visit(pattern, byPrincipal.get(user))
          && visit(pattern, byPrincipal.get(ANY_PRINCIPAL));
    }

    private boolean visit(ResourcePattern pattern, Set<AccessControlEntry> rules) {
      if (rules == null) {
        return true;
      }
      for (AccessControlEntry rule : rules) {
        boolean allows = rule.permissionType() == AclPermissionType.ALLOW;
        boolean applies =
            (rule.host().equals(host) || rule.host().equals(ANY_HOST))
                && (allows ? allowsOperation(rule) : deniesOperation(rule));
        if (applies && !(allows && found != null)) {
          found = new Verdict(allows, new Verdict.MatchingRule(pattern, rule));
        }
        if (applies && !allows) {
          return false;
        }
      }
      return true;
    }

    private boolean deniesOperation(AccessControlEntry rule) {
      return rule.operation() == operation || rule.operation() == AclOperation.ALL;
    }

    private boolean allowsOperation(AccessControlEntry rule) {
      return deniesOperation(rule)
          || switch (operation) {
            case DESCRIBE ->
                switch (rule.operation()) {
                  case READ, WRITE, DELETE, ALTER -> true;
                  default -> false;
                };
            case DESCRIBE_CONFIGS -> rule.operation() == AclOperation.ALTER_CONFIGS;
            default -> false;
          };
    }
  }
}
