package milena.node;

import akka.cluster.typed.Cluster;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import milena.broker.membership.ClusterMember;
import milena.broker.partition.PartitionRegistry;
import milena.common.config.BrokerConfig;
import milena.common.config.ListenersConfig.Listener;
import milena.common.config.QuorumConfig.Address;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.ApiRegistry;
import milena.kafka.api.ControllerClient;
import milena.kafka.api.ServedFeatures;
import milena.kafka.api.StartupApis;
import milena.kafka.api.admin.AdminApis;
import milena.kafka.api.admin.Certificates;
import milena.kafka.api.admin.DescribeControllersHandler;
import milena.kafka.api.admin.DescribeControllersHandler.Controllers;
import milena.kafka.api.changes.ChangeLog;
import milena.kafka.api.security.Permissions;
import milena.kafka.api.security.SecurityApis;
import milena.kafka.server.SaslAuthenticateHandler;
import milena.kafka.server.SaslHandshakeHandler;
import milena.metadata.MemberNode;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.server.authorizer.Authorizer;

/** Creates the handlers that a controller listener serves, for {@code --bootstrap-controller}. */
final class ControllerApis {
  /** What Kafka's admin client sends to controllers. */
  private static final Set<ApiKeys> SERVED =
      EnumSet.of(
          ApiKeys.SASL_HANDSHAKE,
          ApiKeys.SASL_AUTHENTICATE,
          ApiKeys.DESCRIBE_CLUSTER,
          ApiKeys.DESCRIBE_QUORUM,
          ApiKeys.ADD_RAFT_VOTER,
          ApiKeys.REMOVE_RAFT_VOTER,
          ApiKeys.UNREGISTER_BROKER,
          ApiKeys.UPDATE_FEATURES,
          ApiKeys.DESCRIBE_CONFIGS,
          ApiKeys.ALTER_CONFIGS,
          ApiKeys.INCREMENTAL_ALTER_CONFIGS,
          ApiKeys.DESCRIBE_ACLS,
          ApiKeys.CREATE_ACLS,
          ApiKeys.DELETE_ACLS,
          ApiKeys.ALTER_PARTITION_REASSIGNMENTS,
          ApiKeys.LIST_PARTITION_REASSIGNMENTS);

  /** The controller listener follows its files, but no settings that change. */
  private static final Certificates UNCHANGED =
      new Certificates() {
        @Override
        public void check(BrokerConfig next) {}

        @Override
        public void reload() {}
      };

  private ControllerApis() {}

  /** Tools wait until the node is up. The port of a broker serves only the logins of nodes. */
  static ApiRegistry atStart(BrokerConfig config, CompletionStage<ApiRegistry> open) {
    return config.isController()
        ? StartupApis.of(SERVED, open)
        : new ApiRegistry(logins()).withApiVersions(() -> new ServedFeatures(List.of(), -1));
  }

  private static List<ApiHandler<?>> logins() {
    return List.of(new SaslHandshakeHandler(), new SaslAuthenticateHandler());
  }

  /**
   * @param authorizer empty if everybody may do everything
   */
  static ApiRegistry of(
      NodeCore core, QuorumPeers peers, NodePort port, Optional<Authorizer> authorizer) {
    ControllerClient controller =
        new ControllerClient(core.controller(), core.system().scheduler());
    List<ApiHandler<?>> handlers = new ArrayList<>(logins());
    handlers.add(
        new DescribeControllersHandler(
            core.images(), authorizer, listener -> controllers(core, peers, port, listener)));
    handlers.addAll(
        new AdminApis(
                core.config().nodeId(),
                core.images(),
                core.settings(),
                new PartitionRegistry(),
                controller,
                List.of(),
                LogbackLevels.ofThisProcess(),
                UNCHANGED,
                core.problems(),
                core.blocking())
            .ofControllers());
    handlers.addAll(
        new SecurityApis(
                core.images(), controller, authorizer, core.config().tokens(), core.blocking())
            .handlers());
    List<ApiHandler<?>> served =
        handlers.stream()
            .filter(each -> SERVED.contains(each.api()))
            .<ApiHandler<?>>map(ChangeLog::around)
            .toList();
    return new ApiRegistry(
            authorizer
                .map(each -> new Permissions(each, core.images(), () -> false).around(served))
                .orElse(served))
        .withApiVersions(() -> ServedFeatures.of(core.images().current()));
  }

  /**
   * The metadata has only the address of each controller's first listener. At another, this node
   * stands for the active controller, to which it passes changes on.
   */
  private static Controllers controllers(
      NodeCore core, QuorumPeers peers, NodePort port, String listener) {
    BrokerConfig config = core.config();
    if (!listener.equals(config.listeners().controllers().get(0))) {
      Listener told =
          config.listeners().advertised().stream()
              .filter(each -> each.name().equals(listener))
              .findFirst()
              .or(() -> config.listeners().named(listener))
              .orElseThrow();
      Address own =
          new Address(
              Remoting.reachable(told.host()),
              told.port() == 0 ? port.addresses().get(listener).getPort() : told.port());
      return new Controllers(Map.of(config.nodeId(), own), config.nodeId());
    }
    Map<Integer, Address> addresses = new TreeMap<>();
    core.log()
        .voters()
        .keySet()
        .forEach(id -> peers.address(id).ifPresent(at -> addresses.put(id, at)));
    MemberNode self = ClusterMember.runOf(config.nodeId(), Cluster.get(core.system()));
    addresses.put(self.id(), new Address(self.host(), self.port()));
    return new Controllers(addresses, core.log().quorum().leader());
  }
}
