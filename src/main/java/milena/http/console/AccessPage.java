package milena.http.console;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Lists SCRAM users, ACLs and quotas. A part that the user may not see is null.
 *
 * @param secured whether the node asks for permission at all
 */
record AccessPage(boolean secured, List<User> users, List<Rule> rules, List<Quota> quotas) {
  record User(String name, List<String> mechanisms) {}

  record Rule(
      String principal,
      String permission,
      String operation,
      String resource,
      String name,
      boolean isPrefix,
      String host) {}

  /**
   * @param whom for example {@code user ann, client app}
   */
  record Quota(String whom, Map<String, Double> limits) {}

  static AccessPage of(ClusterAccess cluster, int self) {
    boolean isSecured = true;
    List<Rule> rules = null;
    try {
      rules = rules(BrokerQueries.one(cluster.call(self, allRules(), (short) 3)));
    } catch (HttpFailure failure) {
      isSecured = failure.status() != HttpFailure.NOT_SERVED;
    }
    return new AccessPage(
        isSecured,
        orNull(() -> users(cluster, self)),
        isSecured ? rules : List.of(),
        orNull(() -> quotas(cluster, self)));
  }

  private static <T> T orNull(Supplier<T> part) {
    try {
      return part.get();
    } catch (HttpFailure failure) {
      return null;
    }
  }

  /** The filters begin as empty names, which match no ACL. */
  private static DescribeAclsRequestData allRules() {
    return new DescribeAclsRequestData()
        .setResourceTypeFilter(ResourceType.ANY.code())
        .setPatternTypeFilter(PatternType.ANY.code())
        .setResourceNameFilter(null)
        .setPrincipalFilter(null)
        .setHostFilter(null)
        .setOperation(AclOperation.ANY.code())
        .setPermissionType(AclPermissionType.ANY.code());
  }

  private static List<Rule> rules(DescribeAclsResponseData response) {
    HttpFailure.check(response.errorCode(), response.errorMessage());
    List<Rule> rules = new ArrayList<>();
    for (var resource : response.resources()) {
      for (var rule : resource.acls()) {
        rules.add(
            new Rule(
                rule.principal(),
                lower(AclPermissionType.fromCode(rule.permissionType())),
                lower(AclOperation.fromCode(rule.operation())),
                lower(ResourceType.fromCode(resource.resourceType())),
                resource.resourceName(),
                resource.patternType() == PatternType.PREFIXED.code(),
                rule.host()));
      }
    }
    rules.sort(
        Comparator.comparing(Rule::principal)
            .thenComparing(Rule::resource)
            .thenComparing(Rule::name)
            .thenComparing(Rule::operation));
    return rules;
  }

  private static String lower(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }

  private static List<User> users(ClusterAccess cluster, int self) {
    DescribeUserScramCredentialsResponseData response =
        BrokerQueries.one(
            cluster.call(
                self, new DescribeUserScramCredentialsRequestData().setUsers(null), (short) 0));
    HttpFailure.check(response.errorCode(), response.errorMessage());
    return response.results().stream()
        .map(
            user ->
                new User(
                    user.user(),
                    user.credentialInfos().stream()
                        .map(each -> each.mechanism() == 1 ? "SCRAM-SHA-256" : "SCRAM-SHA-512")
                        .sorted()
                        .toList()))
        .sorted(Comparator.comparing(User::name))
        .toList();
  }

  private static List<Quota> quotas(ClusterAccess cluster, int self) {
    DescribeClientQuotasResponseData response =
        BrokerQueries.one(cluster.call(self, new DescribeClientQuotasRequestData(), (short) 1));
    HttpFailure.check(response.errorCode(), response.errorMessage());
    return response.entries().stream()
        .map(
            entry ->
                new Quota(
                    entry.entity().stream()
                        .map(
                            part ->
                                part.entityType().replace("client-id", "client")
                                    + " "
                                    + (part.entityName() == null ? "(default)" : part.entityName()))
                        .sorted(Comparator.reverseOrder())
                        .collect(Collectors.joining(", ")),
                    entry.values().stream()
                        .collect(
                            Collectors.toMap(
                                value -> value.key(),
                                value -> value.value(),
                                (one, other) -> other,
                                TreeMap::new))))
        .sorted(Comparator.comparing(Quota::whom))
        .toList();
  }
}
