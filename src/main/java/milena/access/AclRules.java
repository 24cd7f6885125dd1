package milena.access;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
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
 * @param ranges the ACLs' address ranges, each with the ways in which ACLs write it
 */
public record AclRules(
    Map<ResourcePattern, ? extends Map<String, ? extends Set<AccessControlEntry>>> byPattern,
    Map<String, ? extends Set<ResourcePattern>> byPrincipal,
    List<Integer> prefixLengths,
    Map<AddressRange, List<String>> ranges) {
  private static final String ANY_HOST = "*";

  /** Takes time linear in the number of ACLs, so cache the result until they change. */
  public AclRules(
      Map<ResourcePattern, ? extends Map<String, ? extends Set<AccessControlEntry>>> byPattern,
      Map<String, ? extends Set<ResourcePattern>> byPrincipal) {
    this(
        byPattern,
        byPrincipal,
        byPattern.keySet().stream()
            .filter(pattern -> pattern.patternType() == PatternType.PREFIXED)
            .map(pattern -> pattern.name().length())
            .distinct()
            .sorted(Comparator.reverseOrder())
            .toList(),
        ranges(byPattern.values().stream().flatMap(each -> each.values().stream())));
  }

  /** Earlier releases stored any text as a host, so a range may be malformed. It matches nobody. */
  private static Map<AddressRange, List<String>> ranges(Stream<Set<AccessControlEntry>> rules) {
    Map<AddressRange, List<String>> ranges = new HashMap<>();
    rules
        .flatMap(Set::stream)
        .map(AccessControlEntry::host)
        .filter(AddressRange::isMeant)
        .distinct()
        .forEach(
            text ->
                AddressRange.parse(text)
                    .ifPresent(
                        range ->
                            ranges.computeIfAbsent(range, any -> new ArrayList<>()).add(text)));
    return ranges;
  }

  /** The hosts by which ACLs can name a client with this address. */
  List<String> hostsOf(String address) {
    List<String> hosts = new ArrayList<>(List.of(address, ANY_HOST));
    if (!ranges.isEmpty()) {
      AddressRange.around(address)
          .forEach(each -> hosts.addAll(ranges.getOrDefault(each, List.of())));
    }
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
