package milena.node.network;

import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLSession;
import milena.broker.membership.CertificateHosts;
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
import milena.kafka.server.NodeConnections.Peer;
import milena.metadata.ClusterImage;
import milena.metadata.ImageSource;

/**
 * Secures the connections between nodes with the controller listener's settings, and decides which
 * principals are nodes. This class is thread-safe.
 */
public final class NodeSecurity implements NodeDialer.Trust, AutoCloseable {
  private static final String NO_CERTIFICATE =
      "A node must present a certificate whose issuer is in the other node's ssl.truststore.location";

  private final ListenerSecurity settings;
  private final boolean isController;
  private final NodePrincipals principals;

  /** The addresses of the controllers in this node's settings. */
  private final List<Address> controllers = new ArrayList<>();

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
    this.isController = config.isController();
    this.principals = new NodePrincipals(config, log);
    controllers.addAll(config.quorum().bootstrap());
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
    this.certificates =
        settings.usesTls()
            ? new NodeCertificates(
                principals, settings.text("ssl.principal.mapping.rules").orElseThrow())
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
    if (isController) {
      namingAdvice(host).ifPresent(warnings::add);
    }
    return warnings;
  }

  /**
   * How to make this node's certificate a node's, if some controller must have another one and
   * {@code super.users} lacks this one.
   *
   * @param host where other nodes connect to this one
   */
  public Optional<String> namingAdvice(String host) {
    List<X509Certificate> own = settings.usesTls() ? listener.tls().own() : List.of();
    CertificateHosts valid = CertificateHosts.of(own);
    boolean mayBeShared =
        controllers.stream()
            .map(Address::host)
            .allMatch(each -> isController && each.equals(host) || valid.include(each));
    boolean needsNoName =
        settings.usesSasl() && own.stream().anyMatch(each -> isValidServer(each, host));
    if (own.isEmpty()
        || mayBeShared
        || needsNoName
        || own.stream().anyMatch(certificates::isSuperUser)) {
      return Optional.empty();
    }
    return Optional.of(
        "Nodes with another certificate reject this node, unless its certificate is named as a node's: %s."
            .formatted(ownRemedy()));
  }

  /** How the operator makes this node's certificate a node's; only with TLS. */
  String ownRemedy() {
    return listener.tls().own().stream()
        .map(own -> isController ? certificates.listing(own) : certificates.remedy(own))
        .distinct()
        .reduce((one, other) -> one + "; for its other certificate, " + other)
        .orElse("list its subject in super.users on all nodes");
  }

  /** With SASL, a certificate need not be a node's if the usual rules of TLS accept it. */
  private boolean isValidServer(X509Certificate own, String host) {
    return NodeCertificates.isForServers(own)
        && (settings.text("ssl.endpoint.identification.algorithm").isEmpty()
            || CertificateHosts.of(List.of(own)).include(host));
  }

  private Optional<String> certificateRejection(X509Certificate certificate) {
    return certificates.rejection(certificate, listener.tls().own(), null);
  }

  private static String advice(ListenerSecurity settings) {
    String mechanism = settings.text(ListenerSecurity.TO_CONTROLLERS).orElse("");
    return settings.usesSasl() && !mechanism.equals("PLAIN")
        ? ". Nodes authenticate with %s; for a password, write %s=PLAIN%s."
            .formatted(
                mechanism,
                ListenerSecurity.TO_CONTROLLERS,
                settings.certificatesAdvice().map("; "::concat).orElse(""))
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

  /** Sets the listener for changes that may turn a node into a stranger. It must not block. */
  void onAclChange(Runnable onChange) {
    principals.onChange(onChange);
  }

  /** Whether the peer is a node whatever the ACLs say. */
  boolean isConfigured(Peer peer) {
    if (settings.usesSasl()) {
      return peer.user() != null
          && (principals.isSuperUser(peer.user().toString())
              || listener.ownPrincipal().filter(peer.user()::equals).isPresent());
    }
    return !settings.usesTls()
        || Optional.ofNullable(peer.session())
            .flatMap(NodeCertificates::ofPeer)
            .filter(each -> certificates.isConfigured(each, listener.tls().own()))
            .isPresent();
  }

  /** As {@link milena.kafka.server.NodeConnections#rejection}. */
  Optional<String> rejection(Peer peer) {
    if (isConfigured(peer)) {
      return Optional.empty();
    } else if (settings.usesSasl() ? peer.user() == null : peer.session() == null) {
      return Optional.of("a node must use " + settings.protocol() + " at this port");
    } else if (settings.usesSasl()) {
      return principals.hasAcl(peer.user(), peer.address())
          ? Optional.empty()
          : Optional.of(principals.rejection(peer.user()));
    }
    return NodeCertificates.ofPeer(peer.session())
        .map(each -> certificates.rejection(each, listener.tls().own(), peer.address()))
        .orElse(Optional.of(NO_CERTIFICATE));
  }

  @Override
  public Optional<String> rejection(SSLSession session, Address address) {
    if (!settings.usesTls()) {
      return Optional.empty();
    }
    return NodeCertificates.ofPeer(session)
        .map(
            each ->
                controllers.contains(address)
                    ? controllerRejection(each)
                    : certificateRejection(each))
        .orElse(Optional.of(NO_CERTIFICATE));
  }

  /**
   * No ACL counts between controllers or for one. It would work at first, and fail at the next
   * start, when nodes need the controllers to learn the ACLs.
   */
  private Optional<String> controllerRejection(X509Certificate peer) {
    List<X509Certificate> own = listener.tls().own();
    if (!certificates.isConfigured(peer, own)) {
      return Optional.of(
          "The controller's certificate is not named as a node's: " + certificates.listing(peer));
    }
    boolean reliesOnAcl =
        isController
            && !own.isEmpty()
            && own.stream().noneMatch(each -> certificates.isConfigured(each, List.of(peer)));
    return reliesOnAcl
        ? Optional.of("This controller's certificate is not named as a node's: " + ownRemedy())
        : Optional.empty();
  }

  @Override
  public void close() {
    if (listener != null) {
      listener.close();
    }
  }
}
