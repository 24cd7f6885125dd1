package milena.cli;

import java.io.BufferedReader;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import milena.common.FileErrors;
import milena.common.threads.Threads;
import milena.node.CannotStart;
import milena.node.LocalTimeouts;

/**
 * Runs a local cluster with one process per node, and prints each node's output prefixed with its
 * id. Each node has a subdirectory of the data directory, with its settings file.
 */
final class DevCluster {
  private static final String HOST = "127.0.0.1";
  private static final String SETTINGS = "server.properties";
  private static final int CONTROLLERS_ABOVE = 100;

  /** More nodes would need the controllers' ports. */
  static final int NODES_MAX = CONTROLLERS_ABOVE;

  private static final long STOP_TIMEOUT_S = 60;

  /** A node's log line with the port that its console has got. */
  private static final Pattern CONSOLE = Pattern.compile(".* the console are on \\S+:(\\d+)\\.");

  /** A node's log line with the URL of its schema registry; it is the last line of the start. */
  private static final Pattern REGISTRY = Pattern.compile(".* schema registry is on (\\S+)\\. .*");

  private final int nodes;
  private final int port;
  private final Path data;
  private final Map<String, String> settings;
  private final DevPorts console;
  private final DevPorts registry;
  private final LocalTimeouts timeouts = LocalTimeouts.measure();
  private final Map<Integer, String> consoleUrls = new ConcurrentSkipListMap<>();
  private final Map<Integer, String> registryUrls = new ConcurrentSkipListMap<>();
  private final List<Process> processes = new CopyOnWriteArrayList<>();
  private final CountDownLatch up;
  private final CountDownLatch allRead;

  /** Opens when all nodes have ended, or one could not start. */
  private final CountDownLatch over;

  /**
   * @param port the first node's; the others use the following ones
   * @param settings override the defaults of every node
   */
  DevCluster(
      int nodes,
      int port,
      Path data,
      Map<String, String> settings,
      DevPorts console,
      DevPorts registry) {
    this.nodes = nodes;
    this.port = port;
    this.data = data;
    this.settings = settings;
    this.console = console;
    this.registry = registry;
    this.up = new CountDownLatch(nodes);
    this.allRead = new CountDownLatch(nodes);
    this.over = new CountDownLatch(1);
  }

  /**
   * The number of nodes with data in this directory; a single node stores its data directly in it.
   */
  static int nodesIn(Path data) {
    int nodes = 0;
    while (Files.exists(home(data, nodes + 1).resolve(SETTINGS))) {
      nodes++;
    }
    return nodes == 0 && Files.exists(data.resolve("meta.properties")) ? 1 : nodes;
  }

  /** Whether a cluster with this first port needs the other port for clients or controllers. */
  static boolean usesPort(int nodes, int first, int other) {
    return IntStream.of(first, first + CONTROLLERS_ABOVE)
        .anyMatch(from -> other >= from && other < from + nodes);
  }

  private static Path home(Path data, int id) {
    return data.resolve("node-" + id);
  }

  /** Where clients connect. */
  String bootstrapServers() {
    return ids().mapToObj(id -> HOST + ":" + clientPort(id)).collect(Collectors.joining(","));
  }

  /** The URLs of the consoles of the nodes that are up. */
  List<String> consoles() {
    return List.copyOf(consoleUrls.values());
  }

  /** The value for {@code schema.registry.url}. */
  String registries() {
    return String.join(",", registryUrls.values());
  }

  /**
   * Starts all nodes and waits until all have ended. If a node can't start, the others are stopped,
   * since they would wait for it for ever. If a node ends later, the others go on. SIGTERM and
   * SIGINT stop all cleanly, with exit code 0.
   *
   * @param onUp runs when all nodes serve
   */
  int run(Runnable onUp) throws InterruptedException {
    Thread stopper = new Thread(() -> Runtime.getRuntime().halt(stopAll() ? 0 : 1), "milena-stop");
    Runtime.getRuntime().addShutdownHook(stopper);
    if (timeouts.isOverloaded()) {
      System.out.println(
          "This machine is overloaded: the nodes will be slow, so they get longer timeouts.");
    }
    ids().forEach(this::start);
    Threads.start("milena-up", () -> tellWhenUp(onUp));
    over.await();
    ProcessNode.withdraw(stopper);
    if (allRead.getCount() > 0) {
      System.err.println("milena: A node could not start; stopping the others.");
    }
    stopAll();
    return 1;
  }

  private void tellWhenUp(Runnable onUp) {
    try {
      up.await();
      onUp.run();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private IntStream ids() {
    return IntStream.rangeClosed(1, nodes);
  }

  private int clientPort(int id) {
    return port + id - 1;
  }

  private int controllerPort(int id) {
    return clientPort(id) + CONTROLLERS_ABOVE;
  }

  private void start(int id) {
    try {
      Path home = home(data, id);
      Files.createDirectories(home);
      Path file = Files.write(home.resolve(SETTINGS), properties(id, home));
      List<String> command = new ArrayList<>();
      command.add(ProcessHandle.current().info().command().orElse("java"));
      command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
      command.add("-D" + ProcessNode.STOPS_WITH_INPUT + "=true");
      command.addAll(List.of("-cp", System.getProperty("java.class.path"), Launch.class.getName()));
      command.addAll(List.of("start", "--config", file.toString()));
      Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
      processes.add(process);
      Threads.start("milena-node-" + id, () -> relay(id, process));
    } catch (IOException e) {
      stopAll();
      throw new CannotStart("Node " + id + " can't be started: " + FileErrors.reason(e) + ".", e);
    }
  }

  private List<String> properties(int id, Path home) {
    List<String> lines = new ArrayList<>();
    lines.add("process.roles=broker,controller");
    lines.add("node.id=" + id);
    lines.add(
        "listeners=PLAINTEXT://%s:%d,CONTROLLER://%s:%d"
            .formatted(HOST, clientPort(id), HOST, controllerPort(id)));
    lines.add("controller.listener.names=CONTROLLER");
    lines.add(
        "controller.quorum.voters="
            + ids()
                .mapToObj(voter -> voter + "@" + HOST + ":" + controllerPort(voter))
                .collect(Collectors.joining(",")));
    lines.add("log.dirs=" + home.resolve("data").toAbsolutePath().normalize());
    int replicas = Math.min(3, nodes);
    lines.add("default.replication.factor=" + replicas);
    lines.add("offsets.topic.replication.factor=" + replicas);
    lines.add("transaction.state.log.replication.factor=" + replicas);
    lines.add("transaction.state.log.min.isr=" + Math.min(2, replicas));
    lines.add("share.coordinator.state.topic.replication.factor=" + replicas);
    lines.add("share.coordinator.state.topic.min.isr=" + Math.min(2, replicas));
    lines.add("group.initial.rebalance.delay.ms=0");
    // If a name occurs twice, the later line wins.
    for (Map<String, String> more :
        List.of(timeouts.settings(), settings, console.settingsOf(id), registry.settingsOf(id))) {
      more.forEach((name, value) -> lines.add(name + "=" + value));
    }
    return lines;
  }

  /** Prints a node's output until it ends. */
  private void relay(int id, Process process) {
    boolean told = false;
    try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8)) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        System.out.println(id + " | " + line);
        Matcher bound = CONSOLE.matcher(line);
        if (!told && bound.matches()) {
          consoleUrls.put(id, console.url(Integer.parseInt(bound.group(1))));
        }
        Matcher serving = REGISTRY.matcher(line);
        if (!told && serving.matches()) {
          registryUrls.put(id, serving.group(1));
        }
        boolean isUp =
            registry.isOn()
                ? registryUrls.containsKey(id)
                : line.contains("Node " + id + " of cluster ") && line.contains(" is up ");
        if (!told && isUp) {
          told = true;
          up.countDown();
        }
      }
      System.out.println(id + " | (exited with " + process.waitFor() + ")");
    } catch (IOException e) {
      System.out.println(id + " | (its output can't be read any more: " + e.getMessage() + ")");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      allRead.countDown();
      if (!told || allRead.getCount() == 0) {
        over.countDown();
      }
    }
  }

  /** Stops all nodes; true if all ended cleanly and in time. */
  private boolean stopAll() {
    List<Process> all = List.copyOf(processes);
    // Process.destroy would close the output and lose the last lines.
    all.forEach(process -> process.toHandle().destroy());
    boolean clean = true;
    try {
      for (Process process : all) {
        clean &= process.waitFor(STOP_TIMEOUT_S, TimeUnit.SECONDS) && process.exitValue() == 0;
      }
      allRead.await(1, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    all.forEach(Process::destroyForcibly);
    return clean;
  }
}
