package milena.node.serving;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import milena.broker.partition.PartitionRegistry;
import milena.client.BrokerClient;
import milena.common.config.BrokerConfig;
import milena.common.config.ListenersConfig.Listener;
import milena.common.config.QuorumConfig.Address;
import milena.kafka.api.ApiRegistry;
import milena.kafka.api.ApiSpec;
import milena.kafka.api.ServedFeatures;
import milena.kafka.api.admin.cluster.ClusterWiring;
import milena.kafka.api.admin.cluster.DescribeControllersHandler;
import milena.kafka.api.admin.cluster.DescribeControllersHandler.Controllers;
import milena.kafka.api.admin.config.Certificates;
import milena.kafka.api.admin.config.ConfigWiring;
import milena.kafka.api.user.UserWiring;
import milena.kafka.api.wiring.Api;
import milena.kafka.api.wiring.ApiParts;
import milena.kafka.api.wiring.ApiTable;
import milena.kafka.server.LoginWiring;
import milena.kafka.server.SaslRenewalHandler;
import milena.metadata.MemberNode;
import milena.node.actors.NodeCore;
import milena.node.logging.LogbackLevels;
import milena.node.network.NodePort;
import milena.node.network.QuorumPeers;
import milena.node.settings.Remoting;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.server.authorizer.Authorizer;

/** Assembles the APIs that a controller listener serves, for {@code --bootstrap-controller}. */
final class ControllerWiring {
  private ControllerWiring() {}

  /**
   * Tools wait until the node is up. The port of a broker serves only the authentication of nodes.
   */
  static ApiRegistry atStart(BrokerConfig config, CompletionStage<ApiRegistry> open) {
    return config.isController()
        ? ApiRegistry.atStart(announced(), open)
        : new ApiRegistry(
                Map.of(
                    ApiKeys.SASL_HANDSHAKE,
                    new SaslRenewalHandler(),
                    ApiKeys.SASL_AUTHENTICATE,
                    new SaslRenewalHandler()))
            .withApiVersions(() -> new ServedFeatures(List.of(), -1));
  }

  /** Lists the APIs that Kafka's admin client sends to controllers. */
  private static Set<ApiKeys> announced() {
    return ApiSpec.keys(Set.of(ApiSpec.Scope.CONTROLLER_TOO));
  }

  /**
   * @param authorizer empty if no authorizer is configured
   */
  static ApiRegistry of(
      NodeCore core,
      QuorumPeers peers,
      NodePort port,
      Optional<Authorizer> authorizer,
      Certificates certificates) {
    ApiParts parts = core.apiParts(new PartitionRegistry(), authorizer, core.blocking());
    DescribeControllersHandler controllers =
        new DescribeControllersHandler(
            core.images(), authorizer, listener -> controllers(core, peers, port, listener));
    List<List<Api<?>>> subjects =
        List.of(
            LoginWiring.apis(),
            ClusterWiring.apis(parts, controllers),
            ConfigWiring.apis(
                parts,
                true,
                LogbackLevels.ofThisProcess(),
                certificates,
                BrokerClient.NONE,
                core.taskAssignor()),
            UserWiring.apis(parts));
    return new ApiTable(announced(), subjects, parts).forClients();
  }

  /**
   * The metadata has only the address of each controller's first listener. At another, this node
   * stands for the active controller, to which it passes changes on.
   */
  private static Controllers controllers(
      NodeCore core, QuorumPeers peers, NodePort port, String listener) {
    BrokerConfig config = core.config();
    if (!listener.equals(config.listeners().controller())) {
      Listener told = config.listeners().told(listener);
      Address own =
          new Address(
              Remoting.reachable(told.host()),
              told.port() == 0 ? port.server().addresses().get(listener).getPort() : told.port());
      return new Controllers(Map.of(config.nodeId(), own), config.nodeId());
    }
    Map<Integer, Address> addresses = new TreeMap<>();
    core.log()
        .voters()
        .keySet()
        .forEach(id -> peers.address(id).ifPresent(at -> addresses.put(id, at)));
    MemberNode self = core.run();
    addresses.put(self.id(), new Address(self.host(), self.port()));
    return new Controllers(addresses, core.log().quorum().leader());
  }
}
