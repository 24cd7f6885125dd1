package milena.http.login;

import io.netty.channel.Channel;
import milena.common.config.BrokerConfig;
import milena.kafka.authentication.SecureListener;
import milena.kafka.server.limits.FailingClients;

/** Gives a {@link Gate} the Kafka listeners of a running broker. Thread-safe. */
public interface BrokerListeners {
  /** The current settings. Listeners can be added and removed at runtime. */
  BrokerConfig config();

  /** The security of a listener; null if it is closed, or open to all. */
  SecureListener security(String listener);

  /** Adds a listener's TLS to a connection. */
  void encrypt(Channel channel, SecureListener listener);

  /** Whether a broker of the cluster advertises this host. */
  boolean isAdvertised(String host);

  FailingClients failures();
}
