package milena.node;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import milena.common.StartFailure;
import milena.common.config.BrokerConfig;
import milena.common.config.ListenersConfig.Listener;
import milena.common.config.SettingsException;
import milena.kafka.authentication.SecureListener;
import milena.node.network.KafkaListeners;
import milena.node.network.NodeSecurity;
import milena.node.network.NodeSystem;
import milena.node.plugins.ConfiguredPlugins;
import milena.node.plugins.TierPlugins;
import milena.node.settings.AclSettings;
import milena.node.settings.NodeConfig;
import milena.node.settings.Settings;
import milena.node.settings.SettingsWarnings;
import milena.node.storage.EncryptedDisks;

/** Predicts whether a node can start with its settings, without starting anything. */
final class SettingsCheck {
  private SettingsCheck() {}

  static SettingsReport of(Settings settings) {
    try {
      BrokerConfig.Parsed parsed = settings.parse();
      NodeConfig config = NodeConfig.of(parsed.config(), settings.config());
      requireSecure(parsed.config());
      EncryptedDisks.check(config.broker(), config.own());
      AclSettings.of(parsed.config());
      TierPlugins.find(parsed.config());
      NodeSystem.check(config.own(), config.remoting());
      SettingsReport credentials = CredentialsCheck.of(config);
      List<String> warnings = new ArrayList<>(credentials.warnings());
      warnings.addAll(parsed.warnings());
      warnings.addAll(settings.warnings());
      warnings.addAll(SettingsWarnings.idle(parsed));
      ConfiguredPlugins.checkReplicaSelector(parsed.config()).ifPresent(warnings::add);
      return new SettingsReport(credentials.problems(), warnings);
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
   * Validates the certificates and SASL settings of all listeners.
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
      new NodeSecurity(config, List.of(), new CompletableFuture<>()).close();
    } catch (SettingsException e) {
      throw KafkaListeners.refusal(config, e);
    }
  }
}
