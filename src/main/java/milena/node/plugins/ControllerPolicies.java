package milena.node.plugins;

import milena.common.StartFailure;
import milena.common.config.BrokerConfig;
import milena.metadata.decision.Policies;
import milena.node.actors.NodeFeature;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.server.policy.AlterConfigPolicy;
import org.apache.kafka.server.policy.CreateTopicPolicy;

/** Loads and closes a controller's topic creation and config alteration policies. */
public record ControllerPolicies(Policies policies) implements NodeFeature {
  /**
   * @throws StartFailure when a policy can't be loaded
   */
  public static ControllerPolicies load(BrokerConfig config) {
    return new ControllerPolicies(
        config.isController()
            ? new Policies(
                ConfiguredPlugins.load(
                    config, "create.topic.policy.class.name", CreateTopicPolicy.class),
                ConfiguredPlugins.load(
                    config, "alter.config.policy.class.name", AlterConfigPolicy.class))
            : Policies.NONE);
  }

  @Override
  public void stop() {
    policies.creation().ifPresent(policy -> Utils.closeQuietly(policy, "policy"));
    policies.alteration().ifPresent(policy -> Utils.closeQuietly(policy, "policy"));
  }
}
