package milena.access;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import milena.common.AddressRange;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Indexes the cluster's ACLs, so that the time for a decision depends neither on their number nor
 * on the length of a name.
 *
 * @param byPattern the ACLs on each resource pattern, by the principal that they are about
 * @param byPrincipal the patterns that a principal's ACLs name, by {@code User:name}
 * @param prefixLengths the lengths of the ACLs' prefixes, the longest first
 * @param ranges the ACLs' addresses and ranges, each with the ways in which ACLs write it
 */
public record AclRules(
    Map<ResourcePattern, ? extends Map<String, ? extends Set<AccessControlEntry>>> byPattern,
    Map<String, ? extends Set<ResourcePattern>> byPrincipal,
    Collection<Integer> prefixLengths,
    Map<AddressRange, ? extends Map<String, ?>> ranges) {
  private static final String ANY_HOST = "*";

  public AclRules {
    prefixLengths = prefixLengths.stream().sorted(Comparator.reverseOrder()).toList();
  }

  /** The hosts by which ACLs can name a client with this address. */
  List<String> hostsOf(String address) {
    List<String> hosts = new ArrayList<>();
    if (!ranges.isEmpty()) {
      AddressRange.around(address).stream()
          .filter(ranges::containsKey)
          .forEach(each -> hosts.addAll(ranges.get(each).keySet()));
    }
    hosts.add(ANY_HOST);
    return hosts;
  }

  /** Handles the ACLs on one pattern. */
  interface Visitor {
    /** Returns whether the search goes on. */
    boolean visit(
        ResourcePattern pattern, Map<String, ? extends Set<AccessControlEntry>> byPrincipal);
  }

  /** Visits the ACLs that apply to a resource by its name, by a prefix of it, or to all names. */
  void visit(ResourceType type, String name, Visitor visitor) {
    ResourcePattern exact = new ResourcePattern(type, name, PatternType.LITERAL);
    if (visit(exact, visitor)) {
      visitWider(exact, visitor);
    }
  }

  /** Visits the ACLs on all other patterns that cover everything that this pattern covers. */
  void visitWider(ResourcePattern pattern, Visitor visitor) {
    ResourcePattern all = allNames(pattern.resourceType());
    boolean goesOn = !pattern.equals(all) && visit(all, visitor);
    for (int length : prefixLengths) {
      if (goesOn && length <= pattern.name().length()) {
        String prefix = pattern.name().substring(0, length);
        goesOn =
            visit(
                new ResourcePattern(pattern.resourceType(), prefix, PatternType.PREFIXED), visitor);
      }
    }
  }

  private boolean visit(ResourcePattern pattern, Visitor visitor) {
    Map<String, ? extends Set<AccessControlEntry>> rules = byPattern.get(pattern);
    return rules == null || visitor.visit(pattern, rules);
  }

  /** The pattern that stands for every resource of a type. */
  static ResourcePattern allNames(ResourceType type) {
    return new ResourcePattern(type, ResourcePattern.WILDCARD_RESOURCE, PatternType.LITERAL);
  }
}
