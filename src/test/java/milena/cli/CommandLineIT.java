package milena.cli;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import milena.it.fixture.Await;
import milena.node.FreePorts;
import milena.testing.Extended;
import milena.testing.ShortLivedNodes;
import milena.testing.Slow;
import org.junit.After;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.junit.rules.Timeout;
import org.scalatestplus.junit.JUnitSuite;

/** The output and exit codes of {@code bin/milena}. */
@Category(Slow.class)
public class CommandLineIT extends JUnitSuite {
  private static final Path SCRIPT =
      Path.of(System.getProperty("basedir", System.getProperty("user.dir")), "bin", "milena");

  /** Enough for six starts of a JVM on a busy machine. */
  private static final int TIMEOUT_SECONDS = 600;

  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  /** For a process that runs on without the expected output. */
  @Rule public final Timeout timeout = Timeout.seconds(TIMEOUT_SECONDS);

  private final List<Process> started = new ArrayList<>();

  @After
  public void killWhatIsLeft() {
    started.forEach(Process::destroyForcibly);
  }

  @Test
  public void startsFromAPropertiesFileAndExitsWithZeroOnSigterm() throws Exception {
    int port = freePort();
    Process node = milena("start", "--config", properties(port).toString());
    String up = awaitLine(node, " is up ");
    assertTrue(up, up.contains("PLAINTEXT on 127.0.0.1:" + port));
    SampleRequests.exchange("127.0.0.1:" + port, 1);
    assertTrue("bin/milena becomes the node", node.info().command().orElse("").endsWith("java"));
    node.destroy();
    assertTrue(node.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS));
    assertEquals(0, node.exitValue());
    Process again = milena("start", "--config", properties(port).toString());
    awaitLine(again, " is up ");
  }

  @Test
  public void aNodeThatWaitsForOthersExitsWithZeroOnSigterm() throws Exception {
    int port = freePort();
    Process node =
        milena(
            "start",
            "--config",
            properties(freePort()).toString(),
            "--set",
            "listeners=PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:" + port,
            "--set",
            "controller.quorum.voters=1@127.0.0.1:" + port + ",2@127.0.0.1:" + freePort());
    while (Files.notExists(folder.getRoot().toPath().resolve("logs/__metadata.raft"))) {
      assertTrue(node.isAlive());
      Thread.onSpinWait();
    }
    node.destroy();
    assertTrue(node.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS));
    assertEquals(0, node.exitValue());
  }

  @Test
  public void devPrintsExamples() throws Exception {
    int port = freePort();
    Process node;
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
      node =
          milena(
              "dev",
              "--port",
              "" + port,
              "--set",
              "milena.rest.listener=127.0.0.1:" + taken.getLocalPort());
      awaitLine(node, "Port " + taken.getLocalPort() + " is in use");
    }
    awaitLine(node, "Milena is up");
    assertEquals(1, workingConsoles(node));
    assertEquals(1, workingUrls(node, "schema registry"));
    awaitLine(node, "bin/milena consume greetings -b 127.0.0.1:" + port);
    assertTrue(Files.isDirectory(folder.getRoot().toPath().resolve("data")));
    node.destroy();
    assertTrue(node.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS));
    assertEquals(0, node.exitValue());
    Process cluster = milena("dev", "--nodes", "2", "--data", "data");
    awaitLine(cluster, "milena: The directory data holds the data of one node");
    assertEquals(1, cluster.waitFor());
  }

  @Test
  public void devRunsAClusterAndStopsIt() throws Exception {
    int port = freePortsForThree();
    Process nodes = milena("dev", "--nodes", "3", "--tiered", "--port", "" + port);
    awaitLine(nodes, "Milena is up: 3 nodes");
    assertEquals(3, workingConsoles(nodes));
    assertEquals(3, workingUrls(nodes, "schema registry"));
    awaitLine(nodes, "data-3-nodes-tiered in seconds");
    assertTrue(Files.isDirectory(folder.getRoot().toPath().resolve("data-3-nodes-tiered")));
    SampleRequests.exchange("127.0.0.1:" + (port + 2), 1);
    assertTrue(Files.isDirectory(folder.getRoot().toPath().resolve("data-3-nodes")));
    nodes.destroy();
    assertTrue(nodes.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS));
    assertEquals(0, nodes.exitValue());
  }

  @Test
  public void theDemoHasASlowGroupWhoseLagTheWritableConsoleExplains() throws Exception {
    Process node =
        milena("dev", "--demo", "--port", "0", "--set", "milena.http.listener=127.0.0.1:0");
    String api = awaitLine(node, "See why a consumer lags: ").replaceAll(".* (.*)#.*", "$1api/");
    Await.until(
        "the diagnosis",
        () -> get(api + "group?name=demo-shipping").contains("the application takes"));
    assertTrue(get(api + "group?name=demo-billing").contains("billing-1"));
    assertTrue("decoded", get(api + "topic/records?name=demo-orders").contains("quantity"));
    assertTrue(get(api + "session").contains("\"write\":true"));
  }

  private static String get(String url) throws IOException {
    HttpURLConnection connection = (HttpURLConnection) URI.create(url).toURL().openConnection();
    try (InputStream in =
        connection.getResponseCode() == 200
            ? connection.getInputStream()
            : connection.getErrorStream()) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private int workingConsoles(Process dev) throws IOException {
    return workingUrls(dev, "console");
  }

  /** Counts the different URLs of a service in the greeting, and checks that each responds. */
  private int workingUrls(Process dev, String service) throws IOException {
    Set<String> urls =
        Set.of(awaitLine(dev, "    " + service + " ").replace(service, "").strip().split("[ ,]+"));
    for (String url : urls) {
      assertTrue(url, url.startsWith("http://127.0.0.1:"));
      Await.until(
          url + " serves",
          () ->
              ((HttpURLConnection) URI.create(url).toURL().openConnection()).getResponseCode()
                  == 200);
    }
    return urls.size();
  }

  @Test
  @Category(Extended.Tools.class)
  public void twoDevsShareAMachineAndNoNodeOutlivesAKilledOne() throws Exception {
    Process first = milena("dev", "--port", "0");
    Process second = milena("dev", "--nodes", "2", "--port", "" + freePortsForThree());
    assertEquals(1, workingConsoles(first));
    assertEquals(2, workingConsoles(second));
    List<ProcessHandle> nodes = second.descendants().toList();
    try {
      second.destroyForcibly();
      Await.until("the nodes exit", () -> nodes.stream().noneMatch(CommandLineIT::runs));
    } finally {
      nodes.forEach(ProcessHandle::destroyForcibly);
    }
  }

  /** An orphan that has exited stays a zombie where process 1 reaps none. */
  private static boolean runs(ProcessHandle process) {
    return process.isAlive() && process.info().command().isPresent();
  }

  @Test
  @Category(Extended.Tools.class)
  public void theClassArchiveIsGivenUpWhenItsNodeExits() throws Exception {
    Path java = folder.newFolder("jdk", "bin").toPath().resolve("java");
    Files.writeString(java, "#!/bin/sh\necho dumping\nexec sleep " + TIMEOUT_SECONDS + "\n");
    assertTrue(java.toFile().setExecutable(true));
    Path classes = folder.newFile().toPath();
    String javaHome = "JAVA_HOME=" + java.getParent().getParent();
    Process script =
        process(
            List.of("env", javaHome, "MILENA_CLASS_LIST=" + classes, "" + SCRIPT, "class-archive"));
    awaitLine(script, "dumping");
    List<ProcessHandle> children = script.descendants().toList();
    script.getOutputStream().close(); // as the node's exit does
    script.waitFor();
    assertEquals(List.of(), children.stream().filter(CommandLineIT::runs).toList());
    assertTrue(Files.notExists(classes));
  }

  @Test
  @Category(Extended.Tools.class)
  public void devStopsIfANodeCantStart() throws Exception {
    int port = freePortsForThree();
    try (ServerSocket taken = new ServerSocket(port + 1, 1, InetAddress.getByName("127.0.0.1"))) {
      Process nodes = milena("dev", "--nodes", "3", "--port", "" + port);
      awaitLine(nodes, ":" + taken.getLocalPort());
      awaitLine(nodes, "milena: A node could not start");
      assertTrue(nodes.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS));
      assertEquals(1, nodes.exitValue());
    }
  }

  @Test
  public void startErrorsAreOneLine() throws Exception {
    int port = freePort();
    Path properties = properties(port);
    rejects("num.partitions", "--config", properties.toString(), "--set", "num.partitions=none");
    rejects("/nowhere/x.properties", "--config", "/nowhere/x.properties");
    try (ServerSocket taken = new ServerSocket(port, 1, InetAddress.getByName("127.0.0.1"))) {
      rejects(":" + taken.getLocalPort(), "--config", properties.toString());
    }
    Process node = milena("start", "--config", properties.toString());
    awaitLine(node, " is up ");
    rejects(
        folder.getRoot().toPath().resolve("logs").toString(),
        "--config",
        properties.toString(),
        "--set",
        "listeners=PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0");
    node.destroy();
    assertTrue(node.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS));
    rejects(
        "belongs to node 1",
        "--config",
        properties.toString(),
        "--set",
        "node.id=2",
        "--set",
        "controller.quorum.voters=2@127.0.0.1:1");
  }

  private void rejects(String because, String... arguments) throws Exception {
    List<String> command = new ArrayList<>(List.of("start"));
    command.addAll(List.of(arguments));
    Process node = milena(command.toArray(String[]::new));
    List<String> complaints = new ArrayList<>();
    for (String line = lines(node).readLine(); line != null; line = lines(node).readLine()) {
      if (line.startsWith("milena:")) {
        complaints.add(line);
      }
    }
    assertTrue(node.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS));
    assertEquals(1, node.exitValue());
    assertEquals(complaints.toString(), 1, complaints.size());
    assertTrue(complaints.get(0), complaints.get(0).contains(because));
  }

  private Path properties(int port) throws IOException {
    return Files.write(
        folder.getRoot().toPath().resolve("server.properties"),
        List.of(
            "process.roles=broker,controller",
            "node.id=1",
            "listeners=PLAINTEXT://127.0.0.1:" + port + ",CONTROLLER://127.0.0.1:0",
            "controller.listener.names=CONTROLLER",
            "controller.quorum.voters=1@127.0.0.1:1",
            "log.dirs=" + folder.getRoot().toPath().resolve("logs")));
  }

  /** Runs in its own directory. */
  private Process milena(String... arguments) throws IOException {
    List<String> command = new ArrayList<>(List.of(SCRIPT.toString()));
    command.addAll(List.of(arguments));
    if (command.contains("dev")) {
      command.addAll(2, List.of("--set", "milena.rest.listener=127.0.0.1:0"));
    }
    return process(command);
  }

  private Process process(List<String> command) throws IOException {
    ProcessBuilder builder = new ProcessBuilder(command);
    ShortLivedNodes.tune(builder);
    Process process = builder.directory(folder.getRoot()).redirectErrorStream(true).start();
    started.add(process);
    readers.add(
        new BufferedReader(
            new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8)));
    return process;
  }

  private final List<BufferedReader> readers = new ArrayList<>();

  private BufferedReader lines(Process process) {
    return readers.get(started.indexOf(process));
  }

  private String awaitLine(Process process, String holding) throws IOException {
    StringBuilder said = new StringBuilder();
    for (String line = lines(process).readLine(); line != null; line = lines(process).readLine()) {
      said.append(line).append('\n');
      if (line.contains(holding)) {
        return line;
      }
    }
    throw new AssertionError("The node ended and never said '" + holding + "':\n" + said);
  }

  /** The first of three ports for clients; those for controllers are 100 above. */
  private static int freePortsForThree() {
    return FreePorts.withOffsets(0, 1, 2, 100, 101, 102);
  }

  private static int freePort() {
    return FreePorts.withOffsets(0);
  }
}
