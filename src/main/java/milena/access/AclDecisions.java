package milena.access;

import static org.apache.kafka.common.acl.AclOperation.ALL;
import static org.apache.kafka.common.acl.AclOperation.ALTER;
import static org.apache.kafka.common.acl.AclOperation.ALTER_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.DELETE;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.acl.AclOperation.WRITE;
import static org.apache.kafka.common.acl.AclPermissionType.ALLOW;
import static org.apache.kafka.common.acl.AclPermissionType.DENY;

import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/**
 * Evaluates ACLs as Kafka does: a matching DENY wins over every ALLOW, and an operation that no ACL
 * allows is denied.
 *
 * @param superUsers may do everything ({@code super.users}), as {@code User:name}
 * @param allowsWithoutRules whether everybody may use a resource that no ACL is about ({@code
 *     allow.everyone.if.no.acl.found})
 */
public record AclDecisions(Set<String> superUsers, boolean allowsWithoutRules) {
  private static final String ANY_PRINCIPAL = "User:*";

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
    Search search = new Search(user, rules.hostsOf(host), operation);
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
    List<String> hosts = rules.hostsOf(host);
    return superUsers.contains(user)
        || allowsWithoutRules && !rules.byPattern().containsKey(AclRules.allNames(type))
        || allowsAny(rules, user, user, hosts, operation, type)
        || allowsAny(rules, ANY_PRINCIPAL, user, hosts, operation, type);
  }

  private static boolean allowsAny(
      AclRules rules,
      String owner,
      String user,
      List<String> hosts,
      AclOperation operation,
      ResourceType type) {
    Set<ResourcePattern> patterns = rules.byPrincipal().get(owner);
    return patterns != null
        && patterns.stream()
            .filter(pattern -> pattern.resourceType() == type)
            .anyMatch(pattern -> allowsSome(rules, pattern, new Search(user, hosts, operation)));
  }

  /** Whether a pattern's ACLs allow what no ACL on the same or a wider pattern denies. */
  private static boolean allowsSome(AclRules rules, ResourcePattern pattern, Search search) {
    if (search.visit(pattern, rules.byPattern().get(pattern)) && search.found != null) {
      rules.visitWider(pattern, search);
      return search.found.isAllowed();
    }
    return false;
  }

  /**
   * Whether an ACL allows ClusterAction to this principal by its name, from some host. Neither an
   * ACL for all users nor the lack of ACLs says that somebody is a node.
   */
  public static boolean namesNode(AclRules rules, KafkaPrincipal principal) {
    return !nodeHosts(rules, principal).isEmpty();
  }

  /** Whether such an ACL applies to a connection from this address, and no ACL denies it. */
  public static boolean namesNode(AclRules rules, KafkaPrincipal principal, String host) {
    return !Collections.disjoint(nodeHosts(rules, principal), rules.hostsOf(host))
        && new AclDecisions(Set.of(), false)
            .decide(
                rules,
                principal,
                host,
                AclOperation.CLUSTER_ACTION,
                ResourceType.CLUSTER,
                Resource.CLUSTER_NAME)
            .isAllowed();
  }

  private static Set<String> nodeHosts(AclRules rules, KafkaPrincipal principal) {
    String user = text(principal);
    Set<String> hosts = new HashSet<>();
    rules.visit(
        ResourceType.CLUSTER,
        Resource.CLUSTER_NAME,
        (pattern, byPrincipal) -> {
          Stream.ofNullable(user.equals(ANY_PRINCIPAL) ? null : byPrincipal.get(user))
              .flatMap(Set::stream)
              .filter(each -> each.permissionType() == ALLOW)
              .filter(
                  each ->
                      each.operation() == ALL || each.operation() == AclOperation.CLUSTER_ACTION)
              .forEach(each -> hosts.add(each.host()));
          return true;
        });
    return hosts;
  }

  private static String text(KafkaPrincipal principal) {
    return principal.getPrincipalType() + ":" + principal.getName();
  }

  /**
   * Looks for a DENY ACL and keeps the first ALLOW ACL. It looks up the few ACLs that could apply,
   * since a principal may have thousands for other hosts.
   */
  private static final class Search implements AclRules.Visitor {
    private final String user;
    private final List<String> hosts;
    private final AclOperation operation;
    private boolean hasRules;
    private Verdict found;

    Search(String user, List<String> hosts, AclOperation operation) {
      this.user = user;
      this.hosts = hosts;
      this.operation = operation;
    }

    @Override
    public boolean visit(
        ResourcePattern pattern, Map<String, ? extends Set<AccessControlEntry>> byPrincipal) {
      hasRules = true;
      return visit(pattern, user, byPrincipal.get(user))
          && visit(pattern, ANY_PRINCIPAL, byPrincipal.get(ANY_PRINCIPAL));
    }

    private boolean visit(
        ResourcePattern pattern, String principal, Set<AccessControlEntry> rules) {
      if (rules == null) {
        return true;
      }
      AccessControlEntry denial = find(rules, principal, List.of(operation, ALL), DENY);
      if (denial != null) {
        found = new Verdict(false, new Verdict.MatchingRule(pattern, denial));
        return false;
      }
      AccessControlEntry permission =
          found == null ? find(rules, principal, allowing(), ALLOW) : null;
      if (permission != null) {
        found = new Verdict(true, new Verdict.MatchingRule(pattern, permission));
      }
      return true;
    }

    /** The ACL about one of the client's hosts and one of these operations; null for none. */
    private AccessControlEntry find(
        Set<AccessControlEntry> rules,
        String principal,
        List<AclOperation> operations,
        AclPermissionType permission) {
      for (String host : hosts) {
        for (AclOperation each : operations) {
          AccessControlEntry rule = new AccessControlEntry(principal, host, each, permission);
          if (rules.contains(rule)) {
            return rule;
          }
        }
      }
      return null;
    }

    /** The operations whose permission includes the wanted one. */
    private List<AclOperation> allowing() {
      return switch (operation) {
        case DESCRIBE -> List.of(operation, ALL, READ, WRITE, DELETE, ALTER);
        case DESCRIBE_CONFIGS -> List.of(operation, ALL, ALTER_CONFIGS);
        default -> List.of(operation, ALL);
      };
    }
  }
}
