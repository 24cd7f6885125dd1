package milena.kafka.api.admin.config;

import java.util.List;
import milena.client.BrokerClient;
import milena.kafka.api.ApiSpec;
import milena.kafka.api.changes.ClusterChanges;
import milena.kafka.api.permission.ConfigPermissions;
import milena.kafka.api.wiring.Api;
import milena.kafka.api.wiring.ApiParts;
import org.apache.kafka.common.acl.AclOperation;

/** Wires the APIs for settings. */
public final class ConfigWiring {

  private ConfigWiring() {}

  /**
   * @param isForAnyBroker true at a controller listener, which takes changes of any broker's
   *     settings
   * @param brokers asks them whether a change has reached them
   * @param taskAssignor the name of the default assignor of streams groups
   */
  public static List<Api<?>> apis(
      ApiParts parts,
      boolean isForAnyBroker,
      LogLevels logLevels,
      Certificates certificates,
      BrokerClient brokers,
      String taskAssignor) {
    IncrementalAlterConfigsHandler incremental =
        new IncrementalAlterConfigsHandler(
            parts.nodeId(),
            isForAnyBroker,
            parts.controller(),
            parts.settings(),
            logLevels,
            certificates,
            new KeyReadiness(parts.images(), brokers),
            parts.blocking());
    return List.of(
        Api.of(
            ApiSpec.DESCRIBE_CONFIGS,
            new DescribeConfigsHandler(
                parts.nodeId(), parts.images(), parts.settings(), logLevels, taskAssignor),
            ConfigPermissions::describe),
        Api.of(
                ApiSpec.ALTER_CONFIGS,
                new AlterConfigsHandler(incremental),
                ConfigPermissions::alter)
            .logged(ClusterChanges::settingsReplaced),
        Api.of(
                ApiSpec.INCREMENTAL_ALTER_CONFIGS,
                incremental,
                ConfigPermissions::alterIncrementally)
            .logged(ClusterChanges::settingsChanged),
        Api.onCluster(
            ApiSpec.LIST_CONFIG_RESOURCES,
            new ListConfigResourcesHandler(parts.images()),
            AclOperation.DESCRIBE_CONFIGS));
  }
}
