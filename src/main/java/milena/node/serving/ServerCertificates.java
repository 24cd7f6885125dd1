package milena.node.serving;

import milena.common.config.BrokerConfig;
import milena.kafka.api.admin.config.Certificates;
import milena.kafka.server.KafkaServer;

/** Gives config changes access to the certificates of a {@link KafkaServer}. */
record ServerCertificates(KafkaServer server) implements Certificates {
  @Override
  public void check(BrokerConfig next) {
    next.security().values().forEach(server::check);
  }

  @Override
  public void reload() {
    server.reloadCertificates();
  }
}
