package milena.bench.testkit;

import java.util.Map;
import milena.testkit.DisposableBroker;
import org.springframework.kafka.test.EmbeddedKafkaKraftBroker;

/** Starts a broker for tests, with the topic "orders". Only one system's classes are loaded. */
final class ComparedBrokers {
  record Running(String servers, AutoCloseable end) {}

  private ComparedBrokers() {}

  static Running start(String system) {
    return system.equals("embedded") ? Embedded.start() : Milena.start();
  }

  private static final class Milena {
    static Running start() {
      DisposableBroker broker = DisposableBroker.with().topic("orders", 1).start();
      return new Running(broker.bootstrapServers(), broker);
    }
  }

  private static final class Embedded {
    static Running start() {
      EmbeddedKafkaKraftBroker broker = new EmbeddedKafkaKraftBroker(1, 1, "orders");
      // Without the first two it has no transactions; the others spare it needless work.
      broker.brokerProperties(
          Map.of(
              "transaction.state.log.replication.factor", "1",
              "transaction.state.log.min.isr", "1",
              "transaction.state.log.num.partitions", "1",
              "offsets.topic.num.partitions", "1",
              "group.initial.rebalance.delay.ms", "0"));
      broker.afterPropertiesSet();
      return new Running(broker.getBrokersAsString(), broker::destroy);
    }
  }
}
