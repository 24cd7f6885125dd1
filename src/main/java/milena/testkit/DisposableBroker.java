package milena.testkit;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import milena.node.MilenaNode;
import milena.streams.Brokers;

/**
 * Runs a temporary broker on a free port. Its temporary directory is deleted when it is closed. The
 * JUnit rule and extension use it; so can any other test framework.
 *
 * <pre>{@code
 * try (DisposableBroker broker = DisposableBroker.with().topic("orders", 3).start()) {
 *   connect(broker.bootstrapServers());
 * }
 * }</pre>
 */
public final class DisposableBroker implements AutoCloseable {
  private final Nodes nodes;
  private final MilenaNode node;
  private final MilenaCluster cluster;
  private final String bootstrapServers;

  private DisposableBroker(Nodes nodes) {
    this.nodes = nodes;
    this.node = MilenaNode.of(nodes.node(1));
    this.cluster = new MilenaCluster(nodes);
    this.bootstrapServers = nodes.bootstrapServers();
  }

  /** Starts a plan, from which any number of brokers can be started. */
  public static Plan with() {
    return new Plan();
  }

  /** Where Kafka clients connect. */
  public String bootstrapServers() {
    return bootstrapServers;
  }

  /**
   * Where Kafka clients connect to one listener: see {@link MilenaNode#bootstrapServers(String)}.
   */
  public String bootstrapServers(String listener) {
    return node.bootstrapServers(listener);
  }

  /** The value for {@code schema.registry.url}; see {@link MilenaCluster#schemaRegistryUrl}. */
  public String schemaRegistryUrl() {
    return cluster.schemaRegistryUrl();
  }

  /** A new map with the properties for Kafka clients: the address, TLS and SASL. */
  public Map<String, Object> clientProperties() {
    return cluster.clientProperties();
  }

  /** The brokers for streams inside the JVM; see {@link MilenaCluster#brokers}. */
  public Brokers brokers() {
    return cluster.brokers();
  }

  /** The first node, until it ends. */
  public MilenaNode node() {
    return node;
  }

  /** The same nodes as a cluster, to kill, restart, pause or cut them off. */
  public MilenaCluster cluster() {
    return cluster;
  }

  /** Makes the broker fail on purpose. */
  public Faults faults() {
    return nodes.faults();
  }

  /** The broker's records, groups and transactions, for assertions. */
  public Contents contents() {
    return nodes.contents();
  }

  /**
   * Removes what a test has left: ends all faults, aborts open transactions, empties all topics,
   * and deletes the groups without members. Clients may stay connected. Topics keep their settings,
   * and offsets go on from where they were.
   */
  public void reset() {
    nodes.reset();
  }

  /** Stops the node and deletes its data. A second call does nothing. */
  @Override
  public void close() {
    nodes.close();
  }

  /** A broker's settings and topics. */
  public static final class Plan {
    private final Map<String, String> settings = new LinkedHashMap<>();
    private final List<Nodes.Topic> topics = new ArrayList<>();
    private Nodes.Roles roles;
    private ClientAccess access = ClientAccess.OPEN;

    private Plan() {
      settings.put("offsets.topic.num.partitions", "1");
    }

    /**
     * Starts so many nodes instead of one. Topics then have a replica on each, but three at most.
     *
     * @throws IllegalArgumentException when the count is less than 1
     */
    public Plan nodes(int count) {
      if (count < 1) {
        throw new IllegalArgumentException("A test needs at least one node, not " + count);
      }
      roles = count == 1 ? null : new Nodes.Roles(count, 0, 0);
      return this;
    }

    /**
     * Sets the port for clients on 127.0.0.1. Further brokers take the following ports. With 0, the
     * default, each broker takes a free port.
     */
    public Plan port(int port) {
      return ports(port);
    }

    /** Sets the port of each broker; 0 for a free port. */
    public Plan ports(int... ports) {
      access = access.withPorts(ports);
      return this;
    }

    /**
     * Makes clients use TLS, with a new certificate for localhost and 127.0.0.1. {@link
     * DisposableBroker#clientProperties} has the truststore.
     */
    public Plan tls() {
      access = access.withTls();
      return this;
    }

    /**
     * Makes clients authenticate with SASL/PLAIN. Each call adds a user; {@link
     * DisposableBroker#clientProperties} has the credentials of the first.
     */
    public Plan sasl(String user, String password) {
      access = access.withUser(user, password);
      return this;
    }

    /**
     * Serves the schema registry on a free port of each broker. {@link
     * DisposableBroker#clientProperties} has its URL and credentials. A reset keeps the schemas,
     * because serializers cache their ids.
     */
    public Plan schemas() {
      MilenaCluster.enableRegistry(settings);
      return this;
    }

    /**
     * Limits the time of a start. The default is a minute, or five for a cluster on an overloaded
     * machine.
     */
    public Plan startTimeout(Duration timeout) {
      return config(MilenaCluster.START_TIMEOUT, Long.toString(timeout.toMillis()));
    }

    /** Sets a broker setting, by Kafka's name. */
    public Plan config(String name, String value) {
      settings.put(name, value);
      return this;
    }

    /** Creates the topic before the test. */
    public Plan topic(String name, int partitions) {
      return topic(name, partitions, Map.of());
    }

    /** Creates the topic with these settings before the test. */
    public Plan topic(String name, int partitions, Map<String, String> configs) {
      topics.add(new Nodes.Topic(name, partitions, new LinkedHashMap<>(configs)));
      return this;
    }

    /** Starts a broker and creates its topics. */
    public DisposableBroker start() {
      return new DisposableBroker(
          Hosts.start(new Nodes.Plan(roles, settings, Map.of(), topics, null, access)));
    }
  }
}
