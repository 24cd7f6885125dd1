package milena.metadata;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.resource.ResourcePattern;
import org.pcollections.HashTreePMap;
import org.pcollections.HashTreePSet;
import org.pcollections.MapPSet;
import org.pcollections.PMap;

/**
 * Indexes the cluster's ACLs. Immutable.
 *
 * @param byPattern the ACLs on each resource pattern, by the principal that they are about
 * @param byPrincipal the patterns that a principal's ACLs name
 * @param size the number of ACLs
 */
public record AclImage(
    PMap<ResourcePattern, PMap<String, MapPSet<AccessControlEntry>>> byPattern,
    PMap<String, MapPSet<ResourcePattern>> byPrincipal,
    int size) {

  public static final AclImage EMPTY = new AclImage(HashTreePMap.empty(), HashTreePMap.empty(), 0);

  public boolean contains(AclBinding rule) {
    return entries(rule).contains(rule.entry());
  }

  /** The ACLs that a filter selects. */
  public List<AclBinding> find(AclBindingFilter filter) {
    List<AclBinding> found = new ArrayList<>();
    byPattern.forEach(
        (pattern, ofPrincipals) -> {
          if (filter.patternFilter().matches(pattern)) {
            ofPrincipals.values().stream()
                .flatMap(Set::stream)
                .filter(filter.entryFilter()::matches)
                .forEach(entry -> found.add(new AclBinding(pattern, entry)));
          }
        });
    return found;
  }

  AclImage with(AclBinding rule) {
    if (contains(rule)) {
      return this;
    }
    ResourcePattern pattern = rule.pattern();
    String principal = rule.entry().principal();
    return new AclImage(
        byPattern.plus(
            pattern, ofPrincipals(pattern).plus(principal, entries(rule).plus(rule.entry()))),
        byPrincipal.plus(
            principal, byPrincipal.getOrDefault(principal, HashTreePSet.empty()).plus(pattern)),
        size + 1);
  }

  AclImage without(AclBinding rule) {
    if (!contains(rule)) {
      return this;
    }
    ResourcePattern pattern = rule.pattern();
    String principal = rule.entry().principal();
    MapPSet<AccessControlEntry> entries = entries(rule).minus(rule.entry());
    if (!entries.isEmpty()) {
      return new AclImage(
          byPattern.plus(pattern, ofPrincipals(pattern).plus(principal, entries)),
          byPrincipal,
          size - 1);
    }
    PMap<String, MapPSet<AccessControlEntry>> others = ofPrincipals(pattern).minus(principal);
    MapPSet<ResourcePattern> patterns = byPrincipal.get(principal).minus(pattern);
    return new AclImage(
        others.isEmpty() ? byPattern.minus(pattern) : byPattern.plus(pattern, others),
        patterns.isEmpty() ? byPrincipal.minus(principal) : byPrincipal.plus(principal, patterns),
        size - 1);
  }

  private PMap<String, MapPSet<AccessControlEntry>> ofPrincipals(ResourcePattern pattern) {
    return byPattern.getOrDefault(pattern, HashTreePMap.empty());
  }

  /** The ACLs with the same pattern and principal. */
  private MapPSet<AccessControlEntry> entries(AclBinding rule) {
    return ofPrincipals(rule.pattern())
        .getOrDefault(rule.entry().principal(), HashTreePSet.empty());
  }
}
