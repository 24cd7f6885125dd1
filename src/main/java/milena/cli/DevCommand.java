package milena.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.IntPredicate;
import milena.cli.client.UsageError;
import milena.cli.client.demo.DemoShop;
import milena.common.FileErrors;
import milena.common.config.TierConfig;
import milena.node.CannotStart;
import milena.node.MilenaNode;
import milena.node.logging.LogbackLevels;
import milena.node.settings.HttpSettings;
import milena.node.settings.RestSettings;
import milena.node.settings.Settings;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Implements {@code milena dev}, which runs a local node or cluster for development. */
@Command(
    name = "dev",
    description = {
      "Runs a cluster on this machine until Ctrl-C (default: one node).",
      "The web console is on http://127.0.0.1:9404, or on a free port if that one is taken;"
          + " more nodes use the following ports. --set milena.http.listener=HOST:PORT moves it,"
          + " and an empty value turns it off. It is writable while it stays on loopback.",
      "The schema registry is on http://127.0.0.1:8081; milena.rest.listener works the same way."
    },
    mixinStandardHelpOptions = true)
final class DevCommand implements Callable<Integer> {
  static final int PORT_MAX = 65_535;

  /** Settings that must differ between nodes. */
  private static final List<String> OF_ONE_NODE = List.of("node.id", "listeners", "log.dirs");

  /** By default, minutes would pass before a user sees a segment move. */
  private static final Map<String, String> QUICK_TIERING =
      Map.of(
          "remote.log.manager.task.interval.ms", "1000",
          "log.retention.check.interval.ms", "1000",
          "milena.tier.upkeep.interval.ms", "10000");

  @Option(
      names = "--port",
      paramLabel = "PORT",
      defaultValue = "9092",
      description = {
        "Port for Kafka clients on 127.0.0.1 (default ${DEFAULT-VALUE}).",
        "Further nodes use the following ports. Each controller uses its node's port plus 100."
      })
  private int port;

  @Option(
      names = "--nodes",
      paramLabel = "COUNT",
      defaultValue = "1",
      description = "Number of nodes, one process each (default ${DEFAULT-VALUE}).")
  private int nodes;

  @Option(
      names = "--data",
      paramLabel = "DIRECTORY",
      description = "Data directory (default ./data; for 3 nodes ./data-3-nodes).")
  private Path data;

  @Option(
      names = "--tiered",
      description = "Enable tiered storage in a directory next to the data, such as ./data-tiered.")
  private boolean isTiered;

  @Option(
      names = "--demo",
      description =
          "Run a sample application: orders with a schema, a healthy consumer group and a slow one.")
  private boolean isDemo;

  @Option(
      names = "--set",
      paramLabel = "NAME=VALUE",
      description = "A setting for all nodes. Repeatable.")
  private Map<String, String> settings = new LinkedHashMap<>();

  @Override
  public Integer call() throws InterruptedException {
    if (nodes < 1 || nodes > DevCluster.NODES_MAX) {
      throw new UsageError("--nodes must be from 1 to " + DevCluster.NODES_MAX + ".");
    }
    if (port < 0 || port > PORT_MAX || nodes > 1 && (port == 0 || port > PORT_MAX - 200)) {
      throw new UsageError("--port " + port + " is too high: the nodes need the ports above it.");
    }
    for (String name : OF_ONE_NODE) {
      if (nodes > 1 && settings.containsKey(name)) {
        throw new UsageError(
            "--set " + name + " would give all nodes the same value; use --port and --data.");
      }
    }
    data = directory();
    if (isTiered) {
      settings.computeIfAbsent(TierConfig.STORE, name -> createStore().toString());
      QUICK_TIERING.forEach(settings::putIfAbsent);
    }
    IntPredicate isKafkaPort = each -> DevCluster.usesPort(nodes, port, each);
    DevPorts console = DevPorts.of(DevPorts.Service.CONSOLE, settings, nodes, isKafkaPort);
    DevPorts registry = DevPorts.of(DevPorts.Service.REGISTRY, settings, nodes, isKafkaPort);
    if (isDemo && !registry.isOn()) {
      throw new UsageError(
          "--demo needs the schema registry; don't turn off " + RestSettings.LISTENER + ".");
    }
    if (console.isOnLoopback()
        && !Settings.of(settings).local().given().containsKey(HttpSettings.WRITE)) {
      settings.put(HttpSettings.WRITE, "true");
    }
    if (nodes > 1) {
      DevCluster cluster = new DevCluster(nodes, port, data, settings, console, registry);
      return cluster.run(
          () ->
              onUp(
                  nodes + " nodes",
                  cluster.bootstrapServers(),
                  cluster.consoles(),
                  cluster.registries()));
    }
    MilenaNode.Builder builder = MilenaNode.builder().port(port).dataDir(data);
    settings.forEach(builder::config);
    console.settingsOf(1).forEach(builder::config);
    registry.settingsOf(1).forEach(builder::config);
    return ProcessNode.run(
        builder,
        node ->
            onUp(
                "one node",
                node.bootstrapServers(),
                node.httpAddress().map(bound -> console.url(bound.getPort())).stream().toList(),
                registry.isOn() ? node.schemaRegistryUrl() : ""));
  }

  /** The data directory. Clusters of different sizes can't share one, so each size has its own. */
  private Path directory() {
    Path directory = data == null ? Path.of("data") : data;
    int present = DevCluster.nodesIn(directory);
    if (data == null && nodes > 1 && present != nodes) {
      return Path.of("data-" + nodes + "-nodes");
    }
    if (present > 0 && present != nodes) {
      throw new CannotStart(
          "The directory %s holds the data of %s: use --nodes %d, or another directory"
                  .formatted(directory, present == 1 ? "one node" : present + " nodes", present)
              + " with --data.");
    }
    return directory;
  }

  private Path createStore() {
    Path store = Path.of(data.toAbsolutePath().normalize() + "-tiered");
    try {
      return Files.createDirectories(store);
    } catch (IOException e) {
      throw new CannotStart(
          "The directory " + store + " can't be created: " + FileErrors.reason(e) + ".", e);
    }
  }

  /** Returns the hints on trying tiered storage, if it is enabled. */
  private List<String> tiering(String at) {
    return isTiered
        ? List.of(
            "  Records of this topic move to " + settings.get(TierConfig.STORE) + " in seconds:",
            "    bin/milena topics create history --config remote.storage.enable=true \\",
            "      --config segment.ms=5000 --config local.retention.ms=10000" + at,
            "")
        : List.of();
  }

  /** Returns what to try first. */
  private List<String> firstSteps(String at) {
    if (!isDemo) {
      return List.of(
          "    bin/milena produce greetings hello" + at, "    bin/milena consume greetings" + at);
    }
    return List.of(
        "    bin/milena consume " + DemoShop.TOPIC + " --follow" + at,
        "    bin/milena groups describe " + DemoShop.SLOW_GROUP + at);
  }

  private void onUp(String size, String servers, List<String> consoles, String registries) {
    String first = servers.split(",")[0];
    String at = " -b " + first; // a profile may name another cluster
    System.out.println(
        String.join(
            System.lineSeparator(),
            "",
            "  Milena is up: " + size + ", no security, for trying things out.",
            "    Kafka clients   " + servers,
            "    console         " + (consoles.isEmpty() ? "off" : String.join("  ", consoles)),
            "    schema registry " + (registries.isEmpty() ? "off" : registries),
            "    data            " + data.toAbsolutePath().normalize(),
            "",
            "  Try, in another terminal:",
            String.join(System.lineSeparator(), firstSteps(at)),
            "  or any Kafka client or tool with bootstrap server " + servers + ".",
            ""));
    if (isDemo && !consoles.isEmpty()) {
      System.out.printf(
          "  See why a consumer lags: %s/#group?name=%s%n%n", consoles.get(0), DemoShop.SLOW_GROUP);
    }
    tiering(at).forEach(System.out::println);
    System.out.printf("  Ctrl-C stops it; the data stays in %s.%n%n", data);
    System.out.flush();
    if (isDemo) {
      // The demo's clients would warn of each node that stops, in the middle of the nodes' log.
      LogbackLevels.ofThisProcess().set("org.apache.kafka.clients", "ERROR");
      DemoShop.start(servers, registries);
    }
  }
}
