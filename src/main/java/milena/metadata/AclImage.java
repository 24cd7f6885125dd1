package milena.metadata;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import milena.common.AddressRange;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.pcollections.HashTreePMap;
import org.pcollections.HashTreePSet;
import org.pcollections.MapPSet;
import org.pcollections.PMap;

/**
 * Indexes the cluster's ACLs. Immutable. The cost of a change does not grow with their number.
 *
 * @param byPattern the ACLs on each resource pattern, by the principal that they are about
 * @param byPrincipal the patterns that a principal's ACLs name
 * @param prefixLengths how many ACLs have a prefix of each length
 * @param ranges how many ACLs name each address or range, by the way in which they write it
 * @param size the number of ACLs
 */
public record AclImage(
    PMap<ResourcePattern, PMap<String, MapPSet<AccessControlEntry>>> byPattern,
    PMap<String, MapPSet<ResourcePattern>> byPrincipal,
    PMap<Integer, Integer> prefixLengths,
    PMap<AddressRange, PMap<String, Integer>> ranges,
    int size) {

  public static final AclImage EMPTY =
      new AclImage(
          HashTreePMap.empty(),
          HashTreePMap.empty(),
          HashTreePMap.empty(),
          HashTreePMap.empty(),
          0);

  public boolean contains(AclBinding rule) {
    return entries(rule).contains(rule.entry());
  }

  /** The ACLs that a filter selects. Its host selects every spelling of that address or range. */
  public List<AclBinding> find(AclBindingFilter filter) {
    AccessControlEntryFilter wanted = filter.entryFilter();
    List<AccessControlEntryFilter> spellings =
        Optional.ofNullable(wanted.host())
            .flatMap(AddressRange::ofHost)
            .map(ranges::get)
            .map(texts -> texts.keySet().stream().map(host -> withHost(wanted, host)).toList())
            .orElse(List.of(wanted));
    List<AclBinding> found = new ArrayList<>();
    candidates(filter.patternFilter())
        .forEach(
            (pattern, ofPrincipals) -> {
              if (filter.patternFilter().matches(pattern)) {
                ofPrincipals.values().stream()
                    .flatMap(Set::stream)
                    .filter(entry -> spellings.stream().anyMatch(each -> each.matches(entry)))
                    .forEach(entry -> found.add(new AclBinding(pattern, entry)));
              }
            });
    return found;
  }

  private static AccessControlEntryFilter withHost(AccessControlEntryFilter filter, String host) {
    return new AccessControlEntryFilter(
        filter.principal(), host, filter.operation(), filter.permissionType());
  }

  private Map<ResourcePattern, PMap<String, MapPSet<AccessControlEntry>>> candidates(
      ResourcePatternFilter filter) {
    if (filter.isUnknown() || !filter.matchesAtMostOne() || !filter.patternType().isSpecific()) {
      return byPattern;
    }
    var only = new ResourcePattern(filter.resourceType(), filter.name(), filter.patternType());
    return Map.of(only, ofPrincipals(only));
  }

  private PMap<Integer, Integer> prefixLengthsWith(AclBinding rule, int change) {
    return rule.pattern().patternType() == PatternType.PREFIXED
        ? counted(prefixLengths, rule.pattern().name().length(), change)
        : prefixLengths;
  }

  /** Earlier releases stored any text as a host, which matches nobody if it names no address. */
  private PMap<AddressRange, PMap<String, Integer>> rangesWith(AclBinding rule, int change) {
    String host = rule.entry().host();
    AddressRange range = AddressRange.ofHost(host).orElse(null);
    if (range == null) {
      return ranges;
    }
    PMap<String, Integer> texts =
        counted(ranges.getOrDefault(range, HashTreePMap.empty()), host, change);
    return texts.isEmpty() ? ranges.minus(range) : ranges.plus(range, texts);
  }

  private static <K> PMap<K, Integer> counted(PMap<K, Integer> counts, K key, int change) {
    int count = counts.getOrDefault(key, 0) + change;
    return count == 0 ? counts.minus(key) : counts.plus(key, count);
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
        prefixLengthsWith(rule, 1),
        rangesWith(rule, 1),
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
          prefixLengthsWith(rule, -1),
          rangesWith(rule, -1),
          size - 1);
    }
    PMap<String, MapPSet<AccessControlEntry>> others = ofPrincipals(pattern).minus(principal);
    MapPSet<ResourcePattern> patterns = byPrincipal.get(principal).minus(pattern);
    return new AclImage(
        others.isEmpty() ? byPattern.minus(pattern) : byPattern.plus(pattern, others),
        patterns.isEmpty() ? byPrincipal.minus(principal) : byPrincipal.plus(principal, patterns),
        prefixLengthsWith(rule, -1),
        rangesWith(rule, -1),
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
