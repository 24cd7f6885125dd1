package milena.node.serving;

import java.util.Optional;
import milena.common.config.BrokerConfig;
import milena.kafka.api.admin.config.Certificates;
import milena.kafka.server.KafkaServer;
import milena.node.network.NodePort;

/** Gives config changes access to the certificates of all of a node's listeners. */
record ServerCertificates(Optional<KafkaServer> broker, Optional<NodePort> port)
    implements Certificates {
  @Override
  public void check(BrokerConfig next) {
    broker.ifPresent(server -> next.security().values().forEach(server::check));
    port.ifPresent(nodes -> nodes.securityOf(next).forEach(nodes.server()::check));
  }

  @Override
  public void reload() {
    broker.ifPresent(KafkaServer::reloadCertificates);
    port.map(NodePort::server).ifPresent(KafkaServer::reloadCertificates);
  }
}
