package milena.streams;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.stream.Collectors;
import milena.streams.link.BrokerLink;
import milena.streams.link.LinkSources;
import milena.streams.port.PortLinks;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.utils.Utils;

/**
 * Gives streams access to the brokers of a cluster. {@link #connect} reaches Milena or Apache Kafka
 * as an ordinary client. {@code MilenaNode.brokers()} returns those of a node in this JVM. It is
 * thread-safe; any number of streams may share it.
 */
public final class Brokers implements AutoCloseable {
  private final BrokerLink link;
  private final Map<String, String> clientProperties;
  private final LinkSources sources = new LinkSources();

  /**
   * For internal use.
   *
   * @hidden
   */
  public Brokers(BrokerLink link) {
    this(link, Map.of());
  }

  private Brokers(BrokerLink link, Map<String, String> clientProperties) {
    this.link = link;
    this.clientProperties = Map.copyOf(clientProperties);
  }

  /** As {@link #connect(String, Map)}, without TLS or SASL. */
  public static Brokers connect(String bootstrapServers) {
    return connect(bootstrapServers, Map.of());
  }

  /** As {@link #connect(String, Map)}. */
  public static Brokers connect(String bootstrapServers, Properties clientProperties) {
    StreamLibraries.require();
    Map<String, Object> all = new HashMap<>();
    clientProperties
        .stringPropertyNames()
        .forEach(name -> all.put(name, clientProperties.getProperty(name)));
    all.putAll(Utils.propsToMap(clientProperties));
    return connect(bootstrapServers, all);
  }

  /**
   * Returns brokers that streams reach over the Kafka port, as ordinary clients. Does not block:
   * each source or sink opens its own connections when it starts, and closes them when it ends. So
   * wrong credentials fail the stream, not this call.
   *
   * @param bootstrapServers {@code host:port} of some brokers, separated by commas
   * @param clientProperties Kafka's client properties, such as {@code security.protocol}. They are
   *     the defaults of all settings that are created from these brokers.
   * @throws ConfigException when an address or a connection property is invalid
   * @throws IllegalStateException when the application's kafka-clients or Akka is too old
   */
  public static Brokers connect(String bootstrapServers, Map<String, ?> clientProperties) {
    StreamLibraries.require();
    Map<String, Object> all = new HashMap<>(clientProperties);
    all.put("bootstrap.servers", Objects.requireNonNull(bootstrapServers, "bootstrapServers"));
    all.values().removeIf(Objects::isNull);
    Map<String, String> texts = new HashMap<>();
    all.forEach((name, value) -> texts.put(name, text(value)));
    texts.values().removeIf(Objects::isNull);
    return new Brokers(new PortLinks(all), texts);
  }

  /** Null for an object that only the connections can use, such as a {@code Password}. */
  private static String text(Object value) {
    if (value instanceof Class<?> type) {
      return type.getName();
    }
    if (value instanceof Collection<?> values) {
      return values.stream().map(Brokers::text).collect(Collectors.joining(","));
    }
    boolean isPlain =
        value instanceof String || value instanceof Number || value instanceof Boolean;
    return isPlain ? value.toString() : null;
  }

  /**
   * For internal use: the brokers of each stream's own {@code bootstrap.servers}.
   *
   * @hidden
   */
  public static Brokers fromSettings() {
    StreamLibraries.require();
    return new Brokers(new PortLinks());
  }

  /** The properties that were given to {@link #connect}; empty for other brokers. */
  public Map<String, String> clientProperties() {
    return clientProperties;
  }

  /**
   * For internal use.
   *
   * @hidden
   */
  public BrokerLink link() {
    return link;
  }

  /**
   * For internal use.
   *
   * @hidden
   */
  public LinkSources sources() {
    return sources;
  }

  /**
   * Closes the connections of {@link #connect}. Streams that still use them fail, and their sources
   * first leave their groups. Has no effect on the brokers of a node.
   */
  @Override
  public void close() {
    if (link instanceof PortLinks) {
      sources.close();
    }
    link.close();
  }
}
