package milena.it.differential;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import milena.it.fixture.Await;
import milena.it.fixture.TestBroker;
import org.apache.kafka.common.utils.Utils;

/** Brokers 1 to n of one system, each in its own process. Node 1 is also the controller. */
final class Cluster implements AutoCloseable {
  private static final String VOTERS = "controller.quorum.voters";

  private final List<TestBroker> brokers = Collections.synchronizedList(new ArrayList<>());

  /** Starts the nodes, and returns their addresses in the order of their ids. */
  List<InetSocketAddress> start(TestBroker.Kind kind, int nodes) {
    Map<String, String> settings =
        read(TestBroker.PROJECT.resolve("src/test/resources/differential.properties"));
    for (int id = 1; id <= nodes; id++) {
      settings.put("node.id", String.valueOf(id));
      brokers.add(TestBroker.start(kind, settings));
      settings.put("process.roles", "broker");
      settings.put("milena.remote.port", "0");
      settings.put(VOTERS, read(brokers.get(0).config()).get(VOTERS));
    }
    List<InetSocketAddress> addresses = brokers.stream().map(TestBroker::address).toList();
    try (Session session = new Session(addresses)) {
      Await.until(
          "all brokers are unfenced", () -> session.metadata().path("brokers").size() == nodes);
      // Explicit assignments give a group or transactional id the same coordinator in both systems.
      session.run(
          TopicOperations.create(
              Map.of("__consumer_offsets", 3, "__transaction_state", 3, "__share_group_state", 3),
              nodes));
      Quiescence.awaitCoordinators(session);
    }
    return addresses;
  }

  @Override
  public void close() {
    brokers.forEach(TestBroker::close);
  }

  private static Map<String, String> read(Path file) {
    try {
      return Utils.propsToStringMap(Utils.loadProps(file.toString()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
