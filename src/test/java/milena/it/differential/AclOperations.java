package milena.it.differential;

import static milena.it.differential.Messages.fields;

import org.apache.kafka.common.protocol.ApiKeys;

/** Creates, describes and deletes ACLs. In each enumeration, 0 is UNKNOWN and 1 is ANY. */
record AclOperations(Choices any) {
  static final Object[] MATCH_ALL = {
    "resource_type_filter", 1, "pattern_type_filter", 1, "operation", 1, "permission_type", 1
  };

  Operation create() {
    return any.request(
        ApiKeys.CREATE_ACLS,
        "creations",
        any.some(
            () ->
                fields(
                    "resource_type",
                    resourceType(),
                    "resource_name",
                    resourceName(),
                    "resource_pattern_type",
                    any.usually(any.between(3, 4), 1, 2, 3, 3),
                    "principal",
                    principal(),
                    "host",
                    host(),
                    "operation",
                    operation(),
                    "permission_type",
                    any.usually(any.between(2, 3), any.between(0, 3)))));
  }

  Operation describe() {
    return any.request(ApiKeys.DESCRIBE_ACLS, filter());
  }

  Operation delete() {
    return any.request(ApiKeys.DELETE_ACLS, "filters", any.some(() -> fields(filter())));
  }

  private Object[] filter() {
    return new Object[] {
      "resource_type_filter",
      any.oneOf(1, resourceType()),
      "resource_name_filter",
      any.oneOf(null, resourceName()),
      "pattern_type_filter",
      any.between(1, 4),
      "principal_filter",
      any.oneOf(null, null, principal()),
      "host_filter",
      any.oneOf(null, null, host()),
      "operation",
      any.oneOf(1, 1, operation()),
      "permission_type",
      any.usually(1, any.between(0, 3))
    };
  }

  private int resourceType() {
    return any.usually(any.oneOf(2, 2, 3, 4), any.between(0, 8));
  }

  private String resourceName() {
    return any.usually(any.oneOf("~a", "~ab", "*", "kafka-cluster"), "");
  }

  private String principal() {
    return any.usually(any.oneOf("User:ann", "User:*"), "ann", "", "Group:staff", "User:", ":ann");
  }

  private String host() {
    return any.usually(any.oneOf("*", "127.0.0.9"), "", "127.0.0.0/8", "127.0.0.0/40", "::1");
  }

  private int operation() {
    return any.usually(any.between(2, 4), any.between(0, 16));
  }
}
