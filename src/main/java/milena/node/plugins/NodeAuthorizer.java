package milena.node.plugins;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import milena.access.AclDecisions;
import milena.access.AclRules;
import milena.common.StartFailure;
import milena.common.config.BrokerConfig;
import milena.kafka.api.ImageWaits;
import milena.kafka.authorization.AclAuthorizer;
import milena.kafka.authorization.PluginAuthorizer;
import milena.metadata.BrokerImage;
import milena.metadata.ClusterImage;
import milena.metadata.ImageSource;
import milena.node.actors.NodeCore;
import milena.node.settings.AclSettings;
import org.apache.kafka.common.ClusterResource;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.server.authorizer.Authorizer;
import org.apache.kafka.server.authorizer.AuthorizerServerInfo;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads and starts the configured authorizer. Kafka's own class names select Milena's built-in
 * authorizer; any other name is a plugin.
 */
public final class NodeAuthorizer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger("milena.node");

  private final BrokerConfig config;
  private final Optional<AclDecisions> own;
  private final Optional<Authorizer> plugin;

  /**
   * @throws StartFailure when the plugin can't be loaded, or when nobody could ever add an ACL
   */
  public NodeAuthorizer(BrokerConfig config) {
    this.config = config;
    this.own = AclSettings.of(config);
    if (AclSettings.isOld(config)) {
      LOG.warn(
          "{} kept its ACLs in ZooKeeper. They are not imported: create them again.",
          config.layers().text(AclSettings.CLASS_NAME));
    }
    this.plugin =
        own.isPresent()
            ? Optional.empty()
            : ConfiguredPlugins.load(config, AclSettings.CLASS_NAME, Authorizer.class);
  }

  /**
   * Starts the authorizer when the metadata is there; empty if no authorizer is configured.
   *
   * @param advertised the node's listeners, by name
   * @param ofNodes the one among them for other nodes
   * @throws StartFailure when the plugin doesn't start
   */
  public Optional<Authorizer> start(
      NodeCore core, Map<String, BrokerImage.Endpoint> advertised, String ofNodes) {
    ImageSource images = core.images();
    Function<AclDecisions, AclAuthorizer> builtIn =
        rules -> new AclAuthorizer(rules, images, new ImageWaits(images), core.controllerClient());
    if (plugin.isEmpty()) {
      return own.map(builtIn);
    }
    try {
      AclAuthorizer store = builtIn.apply(new AclDecisions(Set.of(), false));
      Authorizer requested = new PluginAuthorizer(plugin.get(), images, store);
      requested
          .start(info(images, advertised, ofNodes))
          .values()
          .forEach(ready -> ready.toCompletableFuture().join());
      return Optional.of(requested);
    } catch (RuntimeException | LinkageError e) {
      throw ConfiguredPlugins.failure(AclSettings.CLASS_NAME, plugin.get().getClass().getName(), e);
    }
  }

  /**
   * Without the right to replicate, followers would fall out of sync and acks=all would stop.
   *
   * @param self this broker's principal for other brokers
   * @throws StartFailure when Milena's own authorizer would deny it
   */
  public void requireReplication(ClusterImage image, KafkaPrincipal self) {
    if (own.isEmpty()) {
      return;
    }
    BrokerImage broker = image.brokers().get(config.nodeId());
    String host = broker.listeners().get(config.listeners().interBroker()).host();
    Optional<String> rejection = whyNoReplication(config, image, self, host);
    if (rejection.isPresent()) {
      throw new StartFailure(rejection.get());
    }
  }

  /** Why Milena's own authorizer would deny this broker's fetches; empty if it wouldn't. */
  public static Optional<String> whyNoReplication(
      BrokerConfig config, ClusterImage image, KafkaPrincipal self, String host) {
    AclRules rules = AclAuthorizer.rulesOf(image.security().acls());
    return AclSettings.of(config)
        .map(
            own ->
                own.decide(
                    rules,
                    self,
                    host,
                    AclOperation.CLUSTER_ACTION,
                    ResourceType.CLUSTER,
                    Resource.CLUSTER_NAME))
        .filter(verdict -> !verdict.isAllowed())
        .map(
            verdict ->
                "This broker replicates through the listener %s as %s, which super.users doesn't name:"
                        .formatted(config.listeners().interBroker(), self)
                    + " replication would stop. Add it there"
                    + (self.equals(KafkaPrincipal.ANONYMOUS)
                        ? ", or make the listener authenticate brokers with SASL or a certificate."
                        : "."));
  }

  private ServerInfo info(
      ImageSource images, Map<String, BrokerImage.Endpoint> advertised, String ofNodes) {
    List<Endpoint> endpoints =
        advertised.entrySet().stream()
            .map(
                each ->
                    new Endpoint(
                        each.getKey(),
                        SecurityProtocol.forName(each.getValue().securityProtocol()),
                        each.getValue().host(),
                        each.getValue().port()))
            .toList();
    Endpoint ofBrokers =
        endpoints.stream()
            .filter(each -> each.listener().equals(ofNodes))
            .findFirst()
            .orElseThrow();
    return new ServerInfo(
        new ClusterResource(images.current().clusterId().orElse(null)),
        config.nodeId(),
        endpoints,
        ofBrokers,
        List.of());
  }

  private record ServerInfo(
      ClusterResource clusterResource,
      int brokerId,
      Collection<Endpoint> endpoints,
      Endpoint interBrokerEndpoint,
      Collection<String> earlyStartListeners)
      implements AuthorizerServerInfo {}

  @Override
  public void close() {
    plugin.ifPresent(authorizer -> Utils.closeQuietly(authorizer, "authorizer"));
  }
}
