package milena.testkit.junit4;

import java.time.Duration;
import java.util.Map;
import milena.node.MilenaNode;
import milena.streams.Brokers;
import milena.testkit.Contents;
import milena.testkit.DisposableBroker;
import milena.testkit.Faults;
import milena.testkit.MilenaCluster;
import org.junit.rules.ExternalResource;

/**
 * Gives a test class, or each of its methods, an empty broker of its own.
 *
 * <pre>{@code
 * @ClassRule
 * public static final MilenaRule BROKER = new MilenaRule().topic("orders", 3);
 *
 * @Test
 * public void ordersArrive() {
 *   connect(BROKER.bootstrapServers());
 * }
 * }</pre>
 *
 * With {@code @ClassRule} all methods share the broker; with {@code @Rule} each has its own. After
 * the first one, brokers start in well under a second.
 */
public final class MilenaRule extends ExternalResource {
  private final DisposableBroker.Plan plan = DisposableBroker.with();
  private DisposableBroker broker;

  /** Starts so many nodes instead of one; see {@link DisposableBroker.Plan#nodes}. */
  public MilenaRule nodes(int count) {
    plan.nodes(count);
    return this;
  }

  /** Sets the port for clients; see {@link DisposableBroker.Plan#port}. */
  public MilenaRule port(int port) {
    plan.port(port);
    return this;
  }

  /** Makes clients use TLS; see {@link DisposableBroker.Plan#tls}. */
  public MilenaRule tls() {
    plan.tls();
    return this;
  }

  /** Makes clients authenticate; see {@link DisposableBroker.Plan#sasl}. */
  public MilenaRule sasl(String user, String password) {
    plan.sasl(user, password);
    return this;
  }

  /** Serves the schema registry; see {@link DisposableBroker.Plan#schemas}. */
  public MilenaRule schemas() {
    plan.schemas();
    return this;
  }

  /** Limits the time of a start; see {@link DisposableBroker.Plan#startTimeout}. */
  public MilenaRule startTimeout(Duration timeout) {
    plan.startTimeout(timeout);
    return this;
  }

  /** Sets a broker setting, by Kafka's name. */
  public MilenaRule config(String name, String value) {
    plan.config(name, value);
    return this;
  }

  /** Creates the topic before the test. */
  public MilenaRule topic(String name, int partitions) {
    plan.topic(name, partitions);
    return this;
  }

  /** Creates the topic with these settings before the test. */
  public MilenaRule topic(String name, int partitions, Map<String, String> configs) {
    plan.topic(name, partitions, configs);
    return this;
  }

  /** The address for Kafka clients, while a test runs. */
  public String bootstrapServers() {
    return running().bootstrapServers();
  }

  /** The value for {@code schema.registry.url}; see {@link MilenaCluster#schemaRegistryUrl}. */
  public String schemaRegistryUrl() {
    return running().schemaRegistryUrl();
  }

  /** A new map with the properties for Kafka clients: the address, TLS and SASL. */
  public Map<String, Object> clientProperties() {
    return running().clientProperties();
  }

  /** The brokers for streams inside the JVM; see {@link MilenaCluster#brokers}. */
  public Brokers brokers() {
    return running().brokers();
  }

  /** The first node, while a test runs. */
  public MilenaNode node() {
    return running().node();
  }

  /** All nodes, to kill, restart, pause or cut them off. */
  public MilenaCluster cluster() {
    return running().cluster();
  }

  /** Makes the broker fail on purpose. */
  public Faults faults() {
    return running().faults();
  }

  /** The broker's records, groups and transactions, for assertions. */
  public Contents contents() {
    return running().contents();
  }

  /** Removes what a test has left; see {@link DisposableBroker#reset}. */
  public void reset() {
    running().reset();
  }

  private DisposableBroker running() {
    if (broker == null) {
      throw new IllegalStateException(
          "The broker runs only during tests. Does the rule have the annotation @Rule or @ClassRule?");
    }
    return broker;
  }

  @Override
  protected void before() {
    broker = plan.start();
  }

  @Override
  protected void after() {
    broker.close();
    broker = null;
  }
}
