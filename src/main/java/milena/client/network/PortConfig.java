package milena.client.network;

import static org.apache.kafka.common.config.ConfigDef.Range.atLeast;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import milena.client.BrokerClient;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.CaseInsensitiveValidString;
import org.apache.kafka.common.config.ConfigDef.Importance;
import org.apache.kafka.common.config.ConfigDef.Type;
import org.apache.kafka.common.config.ConfigDef.ValidString;
import org.apache.kafka.common.config.ConfigDef.Validator;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.utils.Utils;

/**
 * Parses the client properties that concern connections. Names and defaults are Kafka's, except
 * that the operating system sizes the socket buffers.
 */
public final class PortConfig extends AbstractConfig {
  private static final String BOOTSTRAP_SERVERS = "bootstrap.servers";
  private static final ConfigDef DEFINITION =
      new ConfigDef().withClientSslSupport().withClientSaslSupport();

  static {
    define(BOOTSTRAP_SERVERS, Type.LIST, "", null);
    define("client.id", Type.STRING, "", null);
    define(
        "client.dns.lookup",
        Type.STRING,
        "use_all_dns_ips",
        ValidString.in("use_all_dns_ips", "resolve_canonical_bootstrap_servers_only"));
    define(
        "security.protocol",
        Type.STRING,
        "PLAINTEXT",
        CaseInsensitiveValidString.in("PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"));
    define(
        "metadata.recovery.strategy",
        Type.STRING,
        "rebootstrap",
        CaseInsensitiveValidString.in("rebootstrap", "none"));
    define("metadata.cluster.check.enable", Type.BOOLEAN, true, null);
    define("request.timeout.ms", Type.INT, 30_000, atLeast(0));
    define("connections.max.idle.ms", Type.LONG, 540_000, null);
    define("reconnect.backoff.ms", Type.LONG, 50, atLeast(0));
    define("reconnect.backoff.max.ms", Type.LONG, 1_000, atLeast(0));
    define("socket.connection.setup.timeout.ms", Type.LONG, 10_000, atLeast(0));
    define("socket.connection.setup.timeout.max.ms", Type.LONG, 30_000, atLeast(0));
    define("send.buffer.bytes", Type.INT, -1, atLeast(-1));
    define("receive.buffer.bytes", Type.INT, -1, atLeast(-1));
    define("max.in.flight.requests.per.connection", Type.INT, 5, atLeast(1));
    define("max.request.size", Type.INT, 1024 * 1024, atLeast(0));
    define("client.rack", Type.STRING, "", null);
    define("metadata.max.age.ms", Type.LONG, 300_000, atLeast(0));
    define("fetch.max.wait.ms", Type.INT, 500, atLeast(0));
    define("fetch.min.bytes", Type.INT, 1, atLeast(0));
    define("fetch.max.bytes", Type.INT, 50 * 1024 * 1024, atLeast(0));
  }

  /**
   * @throws ConfigException when a value is invalid or there is no bootstrap server
   */
  public PortConfig(Map<String, ?> properties) {
    super(DEFINITION, properties, false);
    if (bootstrapServers().isEmpty()) {
      throw new ConfigException(
          "bootstrap.servers is missing: call withBootstrapServers, or create the settings from"
              + " Brokers");
    }
    for (String server : bootstrapServers()) {
      if (!isAddress(server)) {
        throw new ConfigException(BOOTSTRAP_SERVERS, server, "An address must be host:port");
      }
    }
  }

  private static void define(String name, Type type, Object byDefault, Validator validator) {
    DEFINITION.define(name, type, byDefault, validator, Importance.MEDIUM, "");
  }

  private static boolean isAddress(String server) {
    try {
      return Utils.getHost(server) != null && Utils.getPort(server) <= 0xffff;
    } catch (NumberFormatException e) {
      return false;
    }
  }

  /** Resolves the bootstrap servers, and gives them ids below {@link BrokerClient#ANY}. Blocks. */
  public List<Node> bootstrapNodes() {
    List<Node> nodes = new ArrayList<>();
    int id = BrokerClient.ANY;
    for (var server :
        ClientUtils.parseAndValidateAddresses(bootstrapServers(), getString("client.dns.lookup"))) {
      nodes.add(new Node(--id, server.getHostString(), server.getPort()));
    }
    return nodes;
  }

  private List<String> bootstrapServers() {
    return getList(BOOTSTRAP_SERVERS).stream().filter(server -> !server.isEmpty()).toList();
  }

  /** Whether to return to the bootstrap servers when no known broker responds. */
  public boolean rebootstraps() {
    return getString("metadata.recovery.strategy").equalsIgnoreCase("rebootstrap");
  }

  /** Whether to avoid brokers whose cluster id differs from the bootstrap servers'. */
  public boolean checksCluster() {
    return rebootstraps() && getBoolean("metadata.cluster.check.enable");
  }
}
