package milena.node;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import javax.security.sasl.SaslException;
import milena.broker.raft.RatisMetadataLog;
import milena.broker.raft.StoredMetadata;
import milena.common.StartFailure;
import milena.common.config.BrokerConfig;
import milena.common.config.ListenerSecurity;
import milena.common.config.ListenersConfig.Listener;
import milena.common.config.NodePortProtection;
import milena.common.config.SettingsException;
import milena.kafka.authentication.BrokerLogin;
import milena.kafka.authentication.SaslOutcome;
import milena.kafka.authentication.SecureListener;
import milena.kafka.authentication.TlsEngines;
import milena.metadata.ClusterImage;
import milena.node.network.KafkaListeners;
import milena.node.network.NodeSecurity;
import milena.node.network.NodeSystem;
import milena.node.plugins.ConfiguredPlugins;
import milena.node.plugins.NodeAuthorizer;
import milena.node.settings.AclSettings;
import milena.node.settings.NodeConfig;
import milena.node.settings.Settings;
import milena.node.settings.SettingsWarnings;
import milena.node.storage.EncryptedDisks;
import milena.tiering.node.TierPlugins;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/**
 * Predicts whether a node can start with its settings, and whether other nodes will accept its
 * certificates, its password and its principal. It starts nothing and opens no connection.
 */
final class SettingsCheck {
  private final NodeConfig node;
  private final BrokerConfig config;
  private final List<String> problems = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();

  private SettingsCheck(NodeConfig node) {
    this.node = node;
    this.config = node.broker();
  }

  static SettingsReport of(Settings settings) {
    try {
      BrokerConfig.Parsed parsed = settings.parse();
      NodeConfig config = NodeConfig.of(parsed.config(), settings);
      new NodeFeatures(config); // rejects wrong settings of features
      requireSecure(parsed.config());
      EncryptedDisks.check(config.broker(), config.local());
      AclSettings.of(parsed.config());
      TierPlugins.find(parsed.config());
      NodeSystem.check(config.actors(), config.remoting());
      SettingsCheck check = new SettingsCheck(config);
      NodePortProtection.problem(config.broker()).ifPresent(check.problems::add);
      check.controller();
      if (config.broker().isBroker()) {
        check.broker();
      }
      List<String> warnings = check.warnings;
      warnings.addAll(parsed.warnings());
      warnings.addAll(settings.warnings());
      warnings.addAll(SettingsWarnings.idle(parsed));
      ConfiguredPlugins.checkReplicaSelector(parsed.config()).ifPresent(warnings::add);
      return new SettingsReport(check.problems, warnings);
    } catch (StartFailure e) {
      List<String> problems =
          e.getCause() instanceof SettingsException wrong
              ? wrong.problems()
              : List.of(e.getMessage());
      return new SettingsReport(
          problems.stream().map(settings::withoutSecrets).toList(), List.of());
    }
  }

  /**
   * Validates the certificates and SASL settings of the broker's listeners.
   *
   * @throws StartFailure when a listener can't be secured as configured
   */
  private static void requireSecure(BrokerConfig config) {
    try {
      for (Listener listener : config.listeners().forClients()) {
        SecureListener security =
            KafkaListeners.serverListener(config, listener, new CompletableFuture<>()).security();
        if (security != null) {
          security.close();
        }
      }
    } catch (SettingsException e) {
      throw KafkaListeners.rejection(config, e);
    }
  }

  /**
   * Returns the list for findings that would stop a cluster. On a single node they are only
   * warnings.
   */
  private List<String> inCluster() {
    return config.isController() && node.voters().size() == 1 ? warnings : problems;
  }

  private void controller() {
    try (NodeSecurity security =
        new NodeSecurity(config, node.voters(), new CompletableFuture<>())) {
      security.expiryError().ifPresent((config.isBroker() ? inCluster() : problems)::add);
      warnings.addAll(security.warnings(node.remoting().host()));
      if (!config.isController()) { // a start says nothing, since an ACL may name the broker
        security.namingAdvice(node.remoting().host()).ifPresent(warnings::add);
      }
    }
    String listener = config.listeners().controller();
    node.voters().stream()
        .filter(voter -> voter.id() == config.nodeId())
        .forEach(
            voter -> certificate(listener, node.remoting().host(), "other nodes", inCluster()));
  }

  private void broker() {
    String between = config.listeners().interBroker();
    Map<String, Listener> advertised =
        config.listeners().toAdvertise(Map.of(), NodeConfig.ownHost());
    advertised.forEach(
        (name, at) -> {
          boolean isBetween = name.equals(between);
          certificate(
              name,
              at.host(),
              isBetween ? "other brokers" : "clients",
              isBetween ? inCluster() : warnings);
        });
    for (Listener bound : config.listeners().forClients()) {
      if (bound.name().equals(between)) {
        String host = advertised.getOrDefault(between, bound).host();
        try (SecureListener security =
            KafkaListeners.serverListener(config, bound, new CompletableFuture<>()).security()) {
          permission(
              security == null ? Optional.of(KafkaPrincipal.ANONYMOUS) : security.ownPrincipal(),
              host);
          if (security != null && security.usesSasl()) {
            password(security, host);
          }
        } catch (SettingsException e) {
          inCluster().add(e.getMessage());
        }
      }
    }
  }

  private void certificate(String listener, String host, String who, List<String> findings) {
    ListenerSecurity settings = config.security().get(listener);
    if (settings == null
        || !settings.usesTls()
        || settings.text("ssl.endpoint.identification.algorithm").orElse("").isEmpty()) {
      return;
    }
    try (TlsEngines engines = TlsEngines.of(settings.withSecrets())) {
      engines
          .hosts()
          .filter(hosts -> !hosts.include(host))
          .ifPresent(
              hosts ->
                  findings.add(
                      ("The certificate of listener %s is for %s, but %s connect to %s and would"
                              + " reject it. Use a certificate that names %4$s.")
                          .formatted(listener, hosts, who, host)));
    }
  }

  /** Only PLAIN has the passwords of both sides in the settings. */
  private void password(SecureListener security, String host) {
    String listener = config.listeners().interBroker();
    if (!config
        .security()
        .get(listener)
        .text("sasl.mechanism.inter.broker.protocol")
        .orElse("")
        .equals("PLAIN")) {
      return;
    }
    try {
      BrokerLogin login = security.client().login(host);
      SaslOutcome outcome =
          security
              .exchange(login.mechanism(), InetAddress.getLoopbackAddress(), null)
              .evaluate(login.first());
      if (outcome instanceof SaslOutcome.Rejected) {
        warnings.add(
            ("Listener %s rejects this broker's own user and password, and so will other"
                    + " brokers with the same users. Compare username and password with the user_"
                    + " entries of its sasl.jaas.config.")
                .formatted(listener));
      }
    } catch (SaslException e) {
      warnings.add(
          "This broker can't test its credentials on listener %s: %s"
              .formatted(listener, e.getMessage()));
    }
  }

  /** An ACL may replace {@code super.users}, but only a controller has the ACLs on its disk. */
  private void permission(Optional<KafkaPrincipal> self, String host) {
    Path directory = config.directories().metadata();
    ClusterImage stored = ClusterImage.EMPTY;
    boolean isKnown = config.isController() || !Files.exists(directory.resolve("meta.properties"));
    if (RatisMetadataLog.exists(directory)) {
      try {
        stored = StoredMetadata.read(directory);
      } catch (IOException | RuntimeException e) {
        isKnown = false;
      }
    }
    if (self.isPresent()) {
      List<String> findings = isKnown ? inCluster() : warnings;
      NodeAuthorizer.whyNoReplication(config, stored, self.get(), host).ifPresent(findings::add);
    }
  }
}
