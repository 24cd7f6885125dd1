package milena.node.serving;

import io.netty.channel.Channel;
import milena.common.config.BrokerConfig;
import milena.http.login.BrokerListeners;
import milena.kafka.authentication.SecureListener;
import milena.kafka.server.KafkaServer;
import milena.kafka.server.limits.FailingClients;
import milena.node.actors.NodeCore;

/** Shows a running broker's listeners to its HTTP ports. */
record OpenListeners(NodeCore core, KafkaServer server) implements BrokerListeners {
  @Override
  public BrokerConfig config() {
    return core.settings().broker();
  }

  @Override
  public SecureListener security(String listener) {
    return server.security(listener);
  }

  @Override
  public void encrypt(Channel channel, SecureListener listener) {
    server.encrypt(channel, listener);
  }

  @Override
  public boolean isAdvertised(String host) {
    return core.images().current().brokers().values().stream()
        .flatMap(broker -> broker.listeners().values().stream())
        .anyMatch(endpoint -> endpoint.host().equalsIgnoreCase(host));
  }

  @Override
  public FailingClients failures() {
    return server.failingClients();
  }
}
