package milena.node;

import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Optional;
import milena.streams.Brokers;

/**
 * Implements the operations of a {@link MilenaNode}, whose node runs in this JVM or in the process
 * of {@code milena-test}; it is for internal use. The default methods can't reach another process.
 *
 * @hidden
 */
public interface NodeHandle extends AutoCloseable {
  String bootstrapServers();

  String bootstrapServers(String listener);

  Map<String, Object> clientProperties();

  Optional<InetSocketAddress> httpAddress();

  String schemaRegistryUrl();

  int controllerId();

  String memberAddress();

  default Brokers brokers() {
    throw outside();
  }

  default NodeExecutors executors() {
    throw outside();
  }

  boolean stop();

  void kill();

  @Override
  void close();

  /** The failure of a call that needs the schema registry. */
  static IllegalStateException noRegistry() {
    return new IllegalStateException(
        "The schema registry is off. Set milena.rest.listener on a broker; in tests, use"
            + " @MilenaTest(schemas = true) or schemas().");
  }

  /** The failure of a call that needs the node in this JVM. */
  static UnsupportedOperationException outside() {
    return new UnsupportedOperationException(
        "The node runs in another process. For one in this JVM, depend on milena instead of milena-test.");
  }
}
