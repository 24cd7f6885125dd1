package milena.streams.link;

import akka.remote.artery.tcp.SSLEngineProviderSetup;
import java.util.Collection;
import java.util.Map;
import milena.access.AclDecisions;
import milena.broker.membership.NodeCertificates;
import milena.broker.membership.NodeTls;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.network.ConnectionMode;
import org.apache.kafka.common.security.ssl.SslFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Encrypts a client's connections to the brokers, and the brokers' connections to it. */
public final class ClientTls {
  private static final Logger LOG = LoggerFactory.getLogger(ClientTls.class);
  private static final ConfigDef SETTINGS = new ConfigDef();

  static {
    SslConfigs.addClientSslSupport(SETTINGS);
  }

  private ClientTls() {}

  /**
   * @param settings Kafka's {@code ssl.*} settings, and the nodes' {@code super.users} and {@code
   *     ssl.principal.mapping.rules}
   * @param controllers their hosts
   * @throws KafkaException when the certificates can't be used
   */
  public static SSLEngineProviderSetup setup(
      Map<String, String> settings, Collection<String> controllers) {
    Map<String, Object> values = SETTINGS.parse(settings);
    NodeTls tls =
        new NodeTls(
            engines(new SslFactory(ConnectionMode.SERVER, "required", false), values),
            engines(new SslFactory(ConnectionMode.CLIENT), values),
            new NodeCertificates(
                controllers,
                AclDecisions.superUsers(settings.getOrDefault("super.users", "")),
                settings.getOrDefault("ssl.principal.mapping.rules", "DEFAULT")));
    return SSLEngineProviderSetup.create(system -> tls);
  }

  /** Connections are few, so that each can look for new certificates. */
  private static NodeTls.Engines engines(SslFactory factory, Map<String, Object> values) {
    factory.configure(values);
    return (host, port) -> {
      synchronized (factory) {
        try {
          factory.reconfigure(values);
        } catch (KafkaException e) {
          LOG.warn("The new certificates can't be used; the old ones stay: {}", e.getMessage());
        }
        return factory.createSslEngine(host, port);
      }
    };
  }
}
