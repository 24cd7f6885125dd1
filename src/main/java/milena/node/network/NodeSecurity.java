package milena.node.network;

import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLSession;
import milena.broker.membership.CertificateHosts;
import milena.broker.membership.NodeCertificates;
import milena.broker.raft.MetadataLog;
import milena.common.StartFailure;
import milena.common.config.BrokerConfig;
import milena.common.config.BrokerSettings;
import milena.common.config.ListenerSecurity;
import milena.common.config.QuorumConfig.Address;
import milena.common.config.QuorumConfig.Voter;
import milena.common.config.SettingsException;
import milena.kafka.authentication.InterBrokerSecurity;
import milena.kafka.authentication.OwnAccountCallbacks;
import milena.kafka.authentication.SecureListener;
import milena.kafka.interbroker.NodeDialer;
import milena.metadata.ClusterImage;
import milena.metadata.HiddenConfig.Flag;
import milena.metadata.ImageSource;
import milena.metadata.MetadataEvent;
import milena.node.settings.AclSettings;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/**
 * Secures the connections between nodes with the controller listener's settings, and decides which
 * principals are nodes. This class is thread-safe.
 */
public final class NodeSecurity implements NodeDialer.Trust, AutoCloseable {
  private final ListenerSecurity settings;
  private final Set<String> superUsers;
  private final boolean hasAuthorizer;

  /** Null on a plain listener. */
  private final SecureListener listener;

  /** Null without TLS. */
  private final NodeCertificates certificates;

  private final CompletableFuture<MetadataLog> log;

  /**
   * @param voters those that the node knows at its start
   * @param log completed when the metadata log is open
   * @throws StartFailure when the certificates or the login can't be used
   */
  public NodeSecurity(BrokerConfig config, List<Voter> voters, CompletableFuture<MetadataLog> log) {
    this.settings = listenerSettings(config);
    if (!config.isController() && settings.usesTls() && !settings.hasKey()) {
      throw new StartFailure(
          "Unlike in Kafka, a broker needs a certificate for the controller listener: set %s."
              .formatted(BrokerSettings.ofListener(settings.listener(), "ssl.keystore.location")));
    }
    this.log = log;
    this.superUsers = AclSettings.superUsers(config);
    this.hasAuthorizer = config.layers().optional(AclSettings.CLASS_NAME).isPresent();
    List<Address> controllers = new ArrayList<>(config.quorum().bootstrap());
    voters.forEach(voter -> controllers.add(voter.address()));
    try {
      this.listener =
          SecureListener.isNeeded(settings)
              ? SecureListener.ofNodes(
                  settings,
                  store -> new NodeTrustManager(store, this::certificateRejection, controllers),
                  users())
              : null;
    } catch (SettingsException e) {
      throw new StartFailure(
          e.getMessage().replace("is for brokers", "is for nodes") + advice(settings));
    }
    List<String> hosts = controllers.stream().map(Address::host).toList();
    this.certificates =
        settings.usesTls()
            ? new NodeCertificates(
                hosts, superUsers, settings.text("ssl.principal.mapping.rules").orElseThrow())
            : null;
  }

  /** A broker of Kafka only connects to the controller listener, so it may lack a key and users. */
  static ListenerSecurity listenerSettings(BrokerConfig config) {
    ListenerSecurity given = config.security().get(config.listeners().controller());
    if (config.isController()) {
      return given;
    }
    ListenerSecurity withKey =
        given.usesTls() && !given.hasKey()
            ? given.withKeyOf(config.security().get(config.listeners().interBroker()))
            : given;
    return given.usesSasl()
        ? withKey.withDefault(
            "plain.sasl.server.callback.handler.class", OwnAccountCallbacks.class.getName())
        : withKey;
  }

  /** The error for an expired certificate, which no other node accepts. */
  public Optional<String> expiryError() {
    return settings.usesTls()
        ? listener
            .tls()
            .expiredOn()
            .map(
                time ->
                    "The certificate of listener %s expired on %s; renew it."
                        .formatted(settings.listener(), time))
        : Optional.empty();
  }

  /**
   * Names the settings that this node needs, but a node of Kafka would not. They are no errors,
   * since the other nodes decide, by their own settings.
   *
   * @param host where other nodes connect to this one
   */
  public List<String> warnings(String host) {
    if (!settings.usesTls()) {
      return List.of();
    }
    List<String> warnings = new ArrayList<>();
    listener
        .tls()
        .selfTest()
        .failure()
        .filter(why -> expiryError().isEmpty())
        .ifPresent(
            why ->
                warnings.add(
                    ("Listener %s doesn't trust its own certificate: %s. All nodes connect to each other, so"
                            + " ssl.truststore.location must cover every other controller and broker.")
                        .formatted(settings.listener(), why)));
    List<X509Certificate> own = listener.tls().own();
    List<String> rejections =
        own.stream()
            .filter(each -> !settings.usesSasl() || !isValidServer(each, host))
            .flatMap(each -> certificates.rejection(each, List.of()).stream())
            .toList();
    if (rejections.size() == own.size()) {
      rejections.forEach(
          why -> warnings.add("Nodes with another certificate may reject this node. " + why + "."));
    }
    return warnings;
  }

  /** With SASL, a certificate need not be a node's if the usual rules of TLS accept it. */
  private boolean isValidServer(X509Certificate own, String host) {
    return NodeCertificates.isForServers(own)
        && (settings.text("ssl.endpoint.identification.algorithm").isEmpty()
            || CertificateHosts.of(List.of(own)).include(host));
  }

  private Optional<String> certificateRejection(X509Certificate certificate) {
    return certificates.rejection(certificate, listener.tls().own());
  }

  private static String advice(ListenerSecurity settings) {
    String mechanism = settings.text(ListenerSecurity.TO_CONTROLLERS).orElse("");
    return settings.usesSasl() && !mechanism.equals("PLAIN")
        ? ". Nodes authenticate with %s; for a password, write %s=PLAIN%s."
            .formatted(mechanism, ListenerSecurity.TO_CONTROLLERS, settings.certificatesAdvice().map("; "::concat).orElse(""))
        : "";
  }

  /**
   * The SCRAM users of tools. Authentication doesn't wait for them, since the metadata waits for
   * authentication.
   */
  CompletableFuture<ImageSource> users() {
    return CompletableFuture.completedFuture(
        new ImageSource() {
          @Override
          public ClusterImage current() {
            return image();
          }

          @Override
          public Subscription subscribe(Listener changes) {
            throw new UnsupportedOperationException("Authentication only reads the current image");
          }
        });
  }

  private boolean isLogOpen() {
    return log.isDone() && !log.isCompletedExceptionally();
  }

  private ClusterImage image() {
    return isLogOpen() ? log.join().image() : ClusterImage.EMPTY;
  }

  /** Whether connections between nodes use TLS or SASL. */
  public boolean isSecure() {
    return settings.usesTls() || settings.usesSasl();
  }

  /** Null if the listener is open to all. */
  SecureListener listener() {
    return listener;
  }

  /** Secures this node's connections to others; null if they are plain. */
  InterBrokerSecurity client() {
    return isSecure() ? listener.client() : null;
  }

  /** As {@link milena.kafka.server.NodeConnections#rejection}. */
  Optional<String> rejection(KafkaPrincipal user, SSLSession session) {
    if (user != null) {
      boolean isNode =
          !hasAuthorizer
              || superUsers.contains(user.toString())
              || listener.ownPrincipal().filter(user::equals).isPresent();
      return isNode
          ? Optional.empty()
          : Optional.of("%s is no node's account: super.users doesn't name it".formatted(user));
    }
    return rejection(session);
  }

  @Override
  public Optional<String> rejection(SSLSession session) {
    if (!isSecure()) {
      return Optional.empty();
    }
    if (session == null || settings.usesSasl()) {
      return Optional.of("a node must use " + settings.protocol() + " at this port");
    }
    return certificates.rejection(session, listener.tls().own());
  }

  @Override
  public void close() {
    if (listener != null) {
      listener.close();
    }
  }
}
