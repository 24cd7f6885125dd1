package milena.kafka.api.admin.config;

import milena.common.config.BrokerConfig;

/**
 * Validates and reloads the certificates and passwords of this broker's listeners. The methods read
 * files.
 */
public interface Certificates {
  /**
   * Tries the certificates that new settings name, and looks up the secrets to which they refer.
   *
   * @throws milena.common.config.SettingsException when they can't be used
   */
  void check(BrokerConfig next);

  /** Uses changed files for new connections. */
  void reload();
}
