package milena.node.settings;

import java.util.Optional;
import java.util.Set;
import milena.access.AclDecisions;
import milena.common.StartFailure;
import milena.common.config.BrokerConfig;

/** Reads the settings of Milena's built-in authorizer, which replaces Kafka's. */
public final class AclSettings {
  public static final String CLASS_NAME = "authorizer.class.name";

  private static final String OF_KAFKA = "org.apache.kafka.metadata.authorizer.StandardAuthorizer";

  /** The authorizers that kept their ACLs in ZooKeeper. */
  private static final Set<String> OF_OLD_KAFKA =
      Set.of("kafka.security.authorizer.AclAuthorizer", "kafka.security.auth.SimpleAclAuthorizer");

  private AclSettings() {}

  /**
   * Reads the settings; empty if there is no authorizer or another one.
   *
   * @throws StartFailure when nobody could ever add an ACL
   */
  public static Optional<AclDecisions> of(BrokerConfig config) {
    String name = config.layers().text(CLASS_NAME).trim();
    return name.equals(OF_KAFKA) || isOld(config)
        ? Optional.of(decisions(config))
        : Optional.empty();
  }

  public static boolean isOld(BrokerConfig config) {
    return OF_OLD_KAFKA.contains(config.layers().text(CLASS_NAME).trim());
  }

  /** The principals of {@code super.users}. */
  public static Set<String> superUsers(BrokerConfig config) {
    return AclDecisions.superUsers(config.layers().text("super.users"));
  }

  private static AclDecisions decisions(BrokerConfig config) {
    Set<String> superUsers = superUsers(config);
    for (String user : superUsers) {
      if (!user.contains(":")) {
        throw new StartFailure("super.users: %s has no type. Write User:%s.".formatted(user, user));
      }
    }
    boolean allowsWithoutRules = config.layers().flag("allow.everyone.if.no.acl.found");
    if (superUsers.isEmpty() && !allowsWithoutRules) {
      throw new StartFailure(
          "authorizer.class.name is set, but super.users names nobody: nobody could"
              + " ever add an ACL. Set super.users=User:admin, with the name of an"
              + " administrator.");
    }
    return new AclDecisions(superUsers, allowsWithoutRules);
  }
}
