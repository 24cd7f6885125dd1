package milena.streams.link;

import akka.remote.artery.tcp.SSLEngineProviderSetup;
import java.io.IOException;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import milena.access.AclDecisions;
import milena.broker.membership.ActorAddresses;
import milena.broker.membership.ControllerNames;
import milena.broker.membership.NodeCertificates;
import milena.broker.membership.NodeGreeting;
import milena.broker.membership.NodeTls;
import milena.common.config.QuorumConfig.Address;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.network.ConnectionMode;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.apache.kafka.common.security.ssl.SslFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Encrypts a client's connections to the brokers, and the brokers' connections to it. */
public final class MemberTls {
  private static final Logger LOG = LoggerFactory.getLogger(MemberTls.class);
  private static final ConfigDef SETTINGS = new ConfigDef();

  static {
    SslConfigs.addClientSslSupport(SETTINGS);
  }

  private MemberTls() {}

  /**
   * @param settings Kafka's {@code ssl.*} settings, and the nodes' {@code super.users} and {@code
   *     ssl.principal.mapping.rules}
   * @param controllers their hosts
   * @throws KafkaException when the certificates can't be used
   */
  public static SSLEngineProviderSetup setup(
      Map<String, String> settings, Collection<String> controllers) {
    Map<String, Object> values = SETTINGS.parse(settings);
    NodeTls.Engines accepting =
        engines(new SslFactory(ConnectionMode.SERVER, "required", false), values);
    NodeTls.Engines connecting = engines(new SslFactory(ConnectionMode.CLIENT), values);
    NodeCertificates certificates =
        new NodeCertificates(
            controllers,
            AclDecisions.superUsers(settings.getOrDefault("super.users", "")),
            settings.getOrDefault("ssl.principal.mapping.rules", "DEFAULT"));
    return SSLEngineProviderSetup.create(
        system ->
            new NodeTls(
                accepting,
                byAddress(connecting, ControllerNames.of(system.settings())),
                certificates));
  }

  /** A node's certificate must name the host to which this client connects. */
  private static NodeTls.Engines byAddress(NodeTls.Engines engines, ControllerNames names) {
    return (host, port) -> {
      Address address = names.addressOf(new Address(ActorAddresses.decode(host), port));
      return engines.create(address.host(), address.port());
    };
  }

  /** Requests the names of controllers over TLS, with the settings of {@link #setup}. */
  public static ControllerNames.Lookup lookup(Map<String, String> settings) {
    Map<String, Object> values = SETTINGS.parse(settings);
    if (values.get(SslConfigs.SSL_ENGINE_FACTORY_CLASS_CONFIG) != null) {
      return address -> CompletableFuture.completedFuture(""); // a custom factory has no sockets
    }
    return new NodeGreeting(
        (connected, address) -> {
          try (DefaultSslEngineFactory factory = new DefaultSslEngineFactory()) {
            factory.configure(values);
            String check =
                (String) values.get(SslConfigs.SSL_ENDPOINT_IDENTIFICATION_ALGORITHM_CONFIG);
            SSLSocketFactory sockets = factory.sslContext().getSocketFactory();
            SSLSocket socket =
                (SSLSocket) sockets.createSocket(connected, address.host(), address.port(), true);
            socket.setSSLParameters(
                factory
                    .createClientSslEngine(address.host(), address.port(), check)
                    .getSSLParameters());
            return socket;
          } catch (KafkaException e) {
            throw new IOException(e); // the connection itself keeps the old certificates
          }
        });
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
