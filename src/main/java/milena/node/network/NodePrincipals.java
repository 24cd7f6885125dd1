package milena.node.network;

import java.net.InetAddress;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import milena.access.AclDecisions;
import milena.access.AclRules;
import milena.broker.raft.MetadataLog;
import milena.common.config.BrokerConfig;
import milena.kafka.authorization.AclAuthorizer;
import milena.metadata.AclImage;
import milena.metadata.ClusterImage;
import milena.node.settings.AclSettings;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/**
 * Knows the principals that the operator has named as nodes: in {@code super.users}, or in an ACL
 * for ClusterAction. Nodes get the ACLs from the controllers, so an ACL can name only a broker.
 * Thread-safe.
 */
final class NodePrincipals {
  /** Part of a rejection that may end by itself, when this node has finished its start. */
  static final String NO_METADATA = "the metadata with the ACLs is not loaded yet";

  private final Set<String> superUsers;
  private final boolean hasAuthorizer;

  /** Null until there is a leader: a stored image may have ACLs that were deleted since. */
  private volatile AclRules acls;

  private volatile Runnable onChange = () -> {};

  /**
   * @param log completed when the metadata log is open
   */
  NodePrincipals(BrokerConfig config, CompletableFuture<MetadataLog> log) {
    this.superUsers = AclSettings.superUsers(config);
    this.hasAuthorizer = config.layers().optional(AclSettings.CLASS_NAME).isPresent();
    if (hasAuthorizer) {
      log.thenAccept(open -> open.observe(new AclWatch()));
    }
  }

  /** Sets the listener for changes of the ACLs, which must not block. */
  void onChange(Runnable listener) {
    onChange = listener;
  }

  boolean isSuperUser(String principal) {
    return superUsers.contains(principal);
  }

  /**
   * @param source where the peer has connected from; null if it is unknown, or if this node has
   *     connected
   */
  boolean hasAcl(KafkaPrincipal principal, InetAddress source) {
    AclRules rules = acls;
    return rules != null
        && (source == null
            ? AclDecisions.namesNode(rules, principal)
            : AclDecisions.namesNode(rules, principal, source.getHostAddress()));
  }

  /** Why a principal that is neither in {@code super.users} nor in an ACL is no node. */
  String rejection(KafkaPrincipal principal) {
    String acl = acls == null ? ", and " + NO_METADATA : " and has no ClusterAction ACL";
    return "%s is not a node: it is not in super.users%s. If it is one, %s"
        .formatted(principal, hasAuthorizer ? acl : "", remedy(principal));
  }

  /** How the operator makes a principal a node. */
  String remedy(KafkaPrincipal principal) {
    String listing = listing(principal.toString());
    return hasAuthorizer
        ? "for a broker, run \"milena acls allow '%s' cluster-action --cluster\"; for a controller, %s"
            .formatted(principal.toString().replace("'", "'\\''"), listing)
        : listing;
  }

  /** How the operator puts an entry into {@code super.users}. */
  static String listing(String entry) {
    if (entry.contains(";") || entry.endsWith(" ")) { // the list is split and trimmed
      return "map its subject to a simple name with ssl.principal.mapping.rules, and list that name in super.users on all nodes";
    }
    String escaped =
        entry
            .replace("\\", "\\\\")
            .chars()
            .mapToObj(
                each ->
                    each < ' ' || each > '~' ? "\\u%04x".formatted(each) : Character.toString(each))
            .collect(Collectors.joining());
    return "add %s to super.users on all nodes%s"
        .formatted(escaped, escaped.equals(entry) ? "" : " (escaped for a properties file)");
  }

  /** The log calls it from one thread at a time. */
  private final class AclWatch implements MetadataLog.Observer {
    private ClusterImage image = ClusterImage.EMPTY;
    private boolean hasLeader;
    private AclImage published;

    @Override
    public void onImage(ClusterImage next) {
      image = next;
      publish();
    }

    @Override
    public void onLeader(int nodeId) {
      hasLeader |= nodeId >= 0;
      publish();
    }

    @Override
    public void onLeaderReady(long term) {
      hasLeader = true;
      publish();
    }

    private void publish() {
      if (hasLeader && image.clusterId().isPresent() && image.security().acls() != published) {
        published = image.security().acls();
        acls = AclAuthorizer.rulesOf(published);
        onChange.run();
      }
    }
  }
}
