package milena.chaos.deploy;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertNotEquals;
import static org.junit.Assert.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import milena.chaos.process.Namespaces;
import milena.chaos.process.NodeProcess;
import milena.chaos.process.Shell;
import milena.it.fixture.Await;
import milena.testing.Extended;
import milena.testing.Prerequisite;
import milena.testing.Slow;
import org.junit.After;
import org.junit.AfterClass;
import org.junit.Before;
import org.junit.BeforeClass;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/**
 * Runs the image and the chart under load, with Podman and Kubernetes' own controllers. {@code
 * deploy/helm/test} installs those.
 */
@Category(Slow.class)
public class KubernetesIT extends JUnitSuite {
  private static final String CHART = "deploy/helm/milena";
  private static final String RESTART = "podAnnotations.round=";

  /** No producer waits this long unless a partition has lost its leader or its replicas. */
  private static final int NO_OUTAGE_SECONDS = 20;

  /** The id of the node's process, for a shell in its pod. */
  private static final String NODE = "$(pgrep -P 1 java)";

  private static Path store;
  private static Podman podman;

  private Path home;
  private Namespaces network;
  private ControlPlane api;
  private Kubelet kubelet;
  private Command kubectl;
  private Command milena;

  @BeforeClass
  public static void buildTheImage() throws IOException {
    Prerequisite.require(
        "root, and the programs of deploy/helm/test",
        Namespaces.possible() && Shell.succeeds("kube-apiserver --version"));
    store = Files.createTempDirectory("podman");
    podman = Podman.withImage(store);
  }

  @AfterClass
  public static void removeTheImage() {
    if (podman != null) {
      podman.close();
      Shell.succeeds("rm -r --one-file-system " + store);
    }
  }

  @Before
  public void startKubernetes() throws Exception {
    home =
        Files.createTempDirectory(
            Files.createDirectories(NodeProcess.PROJECT.resolve("target/chaos")), "kubernetes-");
    network = Namespaces.create(ControlPlane.HOST + Kubelet.ADDRESSES, home, 1);
    api = new ControlPlane(home, network);
    api.start();
    kubelet = new Kubelet(home, api, network, podman);
    kubectl = api.tool("kubectl");
    milena =
        Command.of("bin/milena")
            .in(
                Map.of(
                    "MILENA_BOOTSTRAP",
                    "a-milena.n.svc:9092",
                    "MILENA_OPTS",
                    "-Dsun.net.inetaddr.ttl=1 -Dsun.net.inetaddr.negative.ttl=0 -Djdk.net.hosts.file="
                        + kubelet.hosts()));
  }

  @After
  public void stopKubernetes() throws Exception {
    try {
      if (kubelet != null) {
        kubelet.close();
      }
    } finally {
      podman.removeContainers();
      api.close();
      network.close();
    }
  }

  @Test
  @Category(Extended.ChartGrowth.class)
  public void onePodGrowsToThree() throws Exception {
    install(CHART, "replicaCount=1", "config.offsets.topic.num.partitions=2");
    milena.run("topics", "create", "single", "--partitions", 2);
    milena.run("produce", "single", "first");
    milena.run("consume", "single", "--group", "early");

    // Kubernetes rejects this StatefulSet, after Helm has written the ConfigMap.
    assertRejected("a-milena", "replicaCount=3", "podLabels.tier=no label");
    upgrade();
    try (SteadyProducer producer = produce("single", 120)) {
      upgrade("replicaCount=3");
      awaitReplicas("__consumer_offsets", 3);
      producer.verify();
    }
    assertTrue(
        milena
            .run("configs", "show", "topic", "__consumer_offsets", "--all")
            .matches("(?s).*min\\.insync\\.replicas +2 .*"));

    assertEquals(List.of(0, 1, 2), voters());
    assertRejected("replicaCount must be at least 3", "replicaCount=2");
    assertRejected("over the listener CLIENT", "listeners.client.protocol=SSL", "tls.enabled=true");
    assertRejected("must stay 100Gi", "persistence.size=200Gi");
    assertRejected(
        "must keep /var/lib/milena/data",
        "config.log.dirs=/var/lib/milena/new",
        "upgrade.force=true");
    assertRejected("The metadata log is in", "config.metadata.log.dir=/var/lib/milena/new");
    kubectl.run("delete", "statefulset/a-milena", "--cascade=orphan");
    assertRejected("only the volumes' size may change", "tls.enabled=true");
    upgrade("persistence.size=200Gi");

    kubectl.run("scale", "statefulset/a-milena", "--replicas=1");
    awaitLogged("a-milena-1", "would not return, but is a controller");
    awaitLogged("a-milena-2", "would not return, but is a controller");
    milena.run("topics", "create", "meanwhile");
    kubectl.run("delete", "namespace", "n", "--timeout=3m");
  }

  /** The library of {@link HelmChartTest} renders neither hooks nor notes. */
  @Test
  @Category(Extended.ChartGrowth.class)
  public void aReinstallationKeepsItsSecrets() {
    Command install =
        helm("tls.enabled=true", "sasl.enabled=true", "sasl.users={ann}", "replicaCount=0")
            .with("install", "a", CHART);
    String notes = install.run();
    assertTrue(notes, notes.contains("connect with SASL_SSL"));
    assertTrue(notes, notes.contains("gets no metrics from the brokers"));
    List<String> generated = List.of(secret("tls", "ca.crt"), secret("users", "ann"));
    helm().run("uninstall", "a");
    install.run();
    assertEquals(generated, List.of(secret("tls", "ca.crt"), secret("users", "ann")));

    String jobs =
        helm("sasl.enabled=true", "sasl.users={ann}", "podLabels.a=1", "podAnnotations.b=2")
            .run("template", "a", CHART, "--show-only=templates/jobs.yaml");
    assertTrue(jobs, jobs.contains("\"a\": \"1\"") && jobs.contains("\"b\": \"2\""));
  }

  @Test
  @Category(Extended.ChartRollback.class)
  public void anAutomaticRollbackKeepsTheQuorum() throws Exception {
    install(CHART, "replicaCount=1");
    milena.run("topics", "create", "single");

    try (SteadyProducer producer = produce("single", 120)) {
      kubelet.unschedulable().add("a-milena-2");
      Command.Result growth =
          helm("replicaCount=3")
              .attempt(
                  "upgrade",
                  "a",
                  CHART,
                  "--reuse-values",
                  "--rollback-on-failure",
                  "--timeout=60s");
      assertNotEquals(growth.output(), 0, growth.exitCode());
      awaitLogged("a-milena-1", "would not return, but is a controller");
      awaitService();
      assertEquals(List.of(0, 1), voters());
      milena.run("topics", "create", "meanwhile");

      kubelet.unschedulable().clear();
      upgrade("replicaCount=3");
      producer.verify();
    }
    assertEquals(List.of(0, 1, 2), voters());
  }

  @Test
  @Category(Extended.ChartGuard.class)
  public void podsGuardTheClusterWithoutHelm() throws Exception {
    install(CHART, "replicaCount=4");
    milena.run("topics", "create", "orders", "--partitions", 4);

    try (SteadyProducer producer = produce("orders", NO_OUTAGE_SECONDS)) {
      kubectl.run("scale", "statefulset/a-milena", "--replicas=3");
      awaitLogged("a-milena-3", "would not return, but has replicas of");
      milena.run("reassign", "drain", 3);
      awaitRollout();

      kubectl.run("delete", "pods", "--all", "--timeout=6m");
      awaitRollout();
      producer.verify();
    }

    inPod("a-milena-1").run("sh", "-c", "kill -STOP " + NODE);
    kubectl.run("delete", "pod/a-milena-1", "--timeout=3m");
    awaitRollout();
    keepPending("a-milena-0");
    kubectl.run("delete", "namespace", "n", "--timeout=3m");
  }

  /** The steps of docs/kubernetes.md. */
  @Test
  @Category(Extended.ChartRecovery.class)
  public void aClusterWithoutAQuorumIsRecovered() throws Exception {
    install(CHART);
    milena.run("topics", "create", "orders");
    milena.run("produce", "orders", "before");
    kubelet.unschedulable().add("a-milena-2");
    kubectl.run("delete", "pvc/data-a-milena-2", "pod/a-milena-2");
    inPod("a-milena-1")
        .attempt("sh", "-c", "rm -r /var/lib/milena/data/__metadata.raft && kill -9 " + NODE);
    kubelet.unschedulable().clear();

    upgrade("recovery.enabled=true");
    List<String> recover = List.of("milena", "recover", "--config", "/tmp/server.properties");
    inPod("a-milena-1").run(recover, "--yes", "--prepare", "/tmp/1.json");
    String inventory = inPod("a-milena-1").run("cat", "/tmp/1.json");
    inPod("a-milena-0").run("sh", "-c", "printf %s \"$0\" >/tmp/1.json", inventory);
    inPod("a-milena-0").run(recover, "--yes", "/tmp/1.json");
    upgrade("recovery.enabled=false");

    milena.run("cluster", "accept-rollback", "--yes");
    awaitHealth();
    assertEquals(List.of(0, 1, 2), voters());
    assertTrue(milena.run("consume", "orders").contains("before"));
  }

  @Test
  @Category(Extended.ChartScaling.class)
  public void aReleaseOfTheEarlierChartScalesAndLosesAVolume() throws Exception {
    Command.of("sh", "-c", "git archive 0721c19 $0 | tar -x -C $1").run(CHART, home);
    String version =
        api.tool("helm").run("show", "chart", CHART).replaceAll("(?s).*appVersion: (\\S+).*", "$1");
    install(
        home.resolve(CHART).toString(),
        "image.tag=" + System.getProperty("kubernetes.first.tag", version));
    milena.run("topics", "create", "orders", "--partitions", 10);

    try (SteadyProducer producer = produce("orders", NO_OUTAGE_SECONDS)) {
      upgrade("image.tag=" + version);
      upgrade("replicaCount=5");
      milena.run("configs", "set", "broker", "default", "milena.balancer.enable=true");
      awaitShare(4);
      upgrade("replicaCount=3");
      assertEquals(3, json("cluster", "nodes").get("nodes").size());
      awaitHealth();

      kubectl.run("delete", "pvc/data-a-milena-1", "pod/a-milena-1");
      awaitRollout();
      awaitHealth();
      upgrade("replicaCount=4");
      awaitShare(3);
      producer.verify();
    }
    upgrade("replicaCount=0");
    assertRejected("Start all 4 first", "replicaCount=3");
  }

  @Test
  @Category(Extended.ChartRollout.class)
  public void aRolloutWaitsWhileTheClusterNeedsThePod() throws Exception {
    install(CHART);
    milena.run("topics", "create", "orders", "--partitions", 3);

    try (SteadyProducer producer = produce("orders", NO_OUTAGE_SECONDS)) {
      keepPending("a-milena-0");
      helm(RESTART + 1).run("upgrade", "a", CHART, "--reuse-values");
      awaitLogged("a-milena-2", "Not stopping yet: the quorum needs this node");
      milena.run("topics", "create", "meanwhile", "--replication-factor", 2);
      kubelet.unschedulable().clear();
      awaitRollout();

      helm("image.tag=mistyped").run("upgrade", "a", CHART, "--reuse-values");
      awaitLogged("a-milena-2", "mistyped");
      upgrade("image.tag=");
      producer.verify();
    }

    keepPending("a-milena-0");
    kubectl.run("delete", "pod/a-milena-1", "--wait=false");
    awaitLogged("a-milena-1", "Not stopping yet");
    api.tool("helm").run("uninstall", "a");
    Await.until("all pods have stopped", () -> api.list("pods").isEmpty());
  }

  /** A pod that cannot reach its guard's Service gives up after 30 s, as for an uninstallation. */
  @Test
  @Category(Extended.ChartRecovery.class)
  public void aPodWithoutAccessToTheApiServerWaitsUntilTheUninstallation() throws Exception {
    install(CHART, "rbac.create=false", "upgrade.maxWaitSeconds=1000");
    keepPending("a-milena-0");
    kubectl.run("delete", "pod/a-milena-1", "--wait=false");
    awaitLogged("a-milena-1", "Not stopping yet: the quorum needs this node");
    Command.Result stop =
        kubectl.attempt("wait", "--for=delete", "pod/a-milena-1", "--timeout=50s");
    assertTrue(stop.output(), stop.output().contains("timed out"));
    milena.run("topics", "create", "meanwhile", "--replication-factor", 2);

    api.tool("helm").run("uninstall", "a");
    Await.until("all pods have stopped", () -> api.list("pods").isEmpty());
  }

  @Test
  @Category(Extended.ChartSecurity.class)
  public void aRunningReleaseGetsTlsAndUsers() throws Exception {
    install(CHART);
    milena.run("topics", "create", "orders", "--partitions", 3);
    String[] secure = {
      "tls.enabled=true",
      "sasl.enabled=true",
      "sasl.authorizer=false",
      "config.milena.remote.firewalled=true",
      "listeners.client.protocol=PLAINTEXT",
      "listeners.controller.protocol=PLAINTEXT",
      "listeners.interBroker.enabled=true",
      "listeners.interBroker.used=false"
    };

    try (SteadyProducer producer = produce("orders", NO_OUTAGE_SECONDS)) {
      assertRejected("listener INTERNAL", "listeners.interBroker.enabled=true");
      assertRejected("adds an authorizer", "sasl.enabled=true");
      upgrade(secure);
      assertRejected(
          "earlier inter-broker", "listeners.interBroker.used=true", "sasl.authorizer=true");
      upgrade("listeners.interBroker.used=true");
      producer.verify();
    }
    upgrade(
        "listeners.client.protocol=SASL_SSL",
        "sasl.authorizer=true",
        "sasl.admins={root}",
        "sasl.users={ann,bob}");

    assertNotEquals(0, milena.attempt("topics", "list", "--timeout", 3).exitCode());
    Command root = as("root");
    Command ann = as("ann");
    Command bob = as("bob");
    assertFalse(ann.run("topics", "list").contains("orders"));
    root.run("acls", "allow", "*", "read", "--topic", "orders", "--group", "billing");
    assertEquals(1, ann.run("consume", "orders", "-n", 1, "--group", "billing").lines().count());
    // A broker computes lag only after its first scrape.
    Await.until(
        "Prometheus gets the lag", () -> scrapeBrokers().contains("consumergroup=\"billing\""));

    Command.of("sh", "-c", "echo secret | \"$@\"", "sh", root.words(), "users", "set", "carl")
        .in(root.environment())
        .run();
    upgrade("sasl.users={bob}");
    Command.Result removed = ann.attempt("topics", "list");
    assertTrue(
        removed.output(), removed.exitCode() != 0 && removed.output().contains("uthenticat"));
    assertTrue(bob.run("topics", "list").contains("orders"));
    assertTrue("the chart has not created this user", root.run("users", "list").contains("carl"));
  }

  /** The pods stay pending, since only Helm is asked. */
  @Test
  @Category(Extended.ChartSecurity.class)
  public void aSecuredReleaseOfChart07IsToldWhatToSet() {
    kubelet.unschedulable().addAll(List.of("a-milena-0", "a-milena-1", "a-milena-2"));
    Command.of("sh", "-c", "git archive 8230348c deploy | tar -x -C $0").run(home);
    Command same =
        helm(
            "tls.enabled=true",
            "sasl.enabled=true",
            "sasl.users={ann}",
            "listeners.external.enabled=true",
            "listeners.external.hosts={a:1,b:1,c:1}",
            "listeners.client.protocol=SASL_SSL");
    same.run("install", "a", home.resolve(CHART), "--no-hooks");

    String steps = same.attempt("upgrade", "a", CHART).output();
    for (String step : List.of("from PLAINTEXT to SSL", "sasl.authorizer=", "metrics.enabled=")) {
      assertTrue(steps, steps.contains(step));
    }
    assertRejected("config.milena.remote.firewalled=true");
    assertRejected("The external listener would admit anybody");

    String accepted =
        same.run(
            "upgrade",
            "a",
            CHART,
            "--dry-run=server",
            "--set=listeners.controller.protocol=PLAINTEXT,config.milena.remote.firewalled=true",
            "--set=listeners.external.protocol=SASL_SSL,listeners.external.hosts={a:1,b:1,d:1}",
            "--set=sasl.authorizer=false,sasl.users={bob},metrics.enabled=false");
    assertTrue(accepted, accepted.contains("unmarked=\" ann \""));
    assertTrue(accepted, accepted.contains("milena/external: \"a:1 b:1 c:1 d:1\""));
  }

  /** Returns what the chart's user for Prometheus gets from all brokers. */
  private String scrapeBrokers() {
    Command wget =
        inPod("a-milena-0")
            .with("wget", "-qO-", "--auth-no-challenge", "--ca-certificate=/etc/milena/tls/ca.crt");
    List<String> urls =
        Stream.of(0, 1, 2)
            .map("https://a-milena-%d.a-milena-nodes.n.svc:9404/metrics"::formatted)
            .toList();
    assertNotEquals("without credentials", 0, wget.attempt(urls.get(0)).exitCode());
    return wget.run(
        "--user=" + secret("metrics", "username"),
        "--password=" + secret("metrics", "password"),
        urls);
  }

  @Test
  @Category(Extended.ChartControllers.class)
  public void dedicatedControllersServeASecureRelease() throws Exception {
    install(
        CHART,
        "dedicatedControllers.enabled=true",
        "dedicatedControllers.heap=200m",
        "tls.enabled=true",
        "sasl.enabled=true",
        "sasl.admins={ann}");
    milena = as("ann");
    assertEquals(List.of(1000, 1001, 1002), voters());
    milena.run("topics", "create", "orders", "--partitions", 3);

    try (SteadyProducer producer = produce("orders", NO_OUTAGE_SECONDS)) {
      upgrade(RESTART + 1);
      producer.verify();
    }
    assertRejected("can't change after the installation", "dedicatedControllers.enabled=false");
    assertRejected("the secret a-milena-tls", "tls.secretName=other");
    assertRejected("a-milena-drain", "replicaCount=2");
    assertEquals(3, json("cluster", "nodes").get("nodes").size());
    awaitHealth();

    Path values =
        Files.writeString(
            home.resolve("values.yaml"), helm().run("get", "values", "a", "-o", "yaml"));
    List<String> generated = List.of(secret("tls", "ca.crt"), secret("users", "ann"));
    kubectl.run("delete", "job/a-milena-drain");
    helm().run("uninstall", "a");
    Await.until("all pods have stopped", () -> api.list("pods").isEmpty());
    helm("replicaCount=3").run("install", "a", CHART, "--values", values);
    assertEquals(generated, List.of(secret("tls", "ca.crt"), secret("users", "ann")));
    awaitRollout();
    awaitHealth();
  }

  private SteadyProducer produce(String topic, int timeoutSeconds) throws IOException {
    return new SteadyProducer(milena, topic, timeoutSeconds, home.resolve("producer.log"));
  }

  private void install(String chart, String... values) {
    helm(values).run("install", "a", chart, "--set=heap=300m");
    awaitRollout();
  }

  private void upgrade(String... values) {
    helm(values).run("upgrade", "a", CHART, "--reuse-values");
    awaitRollout();
  }

  private void assertRejected(String reason, String... values) {
    Command.Result result = helm(values).attempt("upgrade", "a", CHART, "--reuse-values");
    assertTrue(result.output(), result.exitCode() != 0 && result.output().contains(reason));
  }

  private Command helm(String... values) {
    return api.tool("helm").with(Stream.of(values).map(value -> "--set=" + value).toList());
  }

  private void awaitRollout() {
    kubectl.run("rollout", "status", "statefulset", "--timeout=6m");
    Await.until(
        "no pod is terminating", () -> api.list("pods").findValues("deletionTimestamp").isEmpty());
    if (!api.list("pods").isEmpty()) {
      awaitService();
    }
  }

  private void awaitService() {
    Await.until(
        "the service has an address",
        () -> Files.readString(kubelet.hosts()).contains(" a-milena.n.svc"));
  }

  /** Stands in for kubectl exec. */
  private Command inPod(String pod) {
    return podman.command().with("exec", api.get("pods/" + pod).at("/metadata/uid").asText());
  }

  private void keepPending(String pod) {
    kubelet.unschedulable().add(pod);
    kubectl.run("delete", "pod", pod);
  }

  private void awaitLogged(String pod, String text) {
    Await.until(
        pod + " logs: " + text, () -> Files.readString(home.resolve(pod + ".log")).contains(text));
  }

  private void awaitHealth() {
    Await.until("all is well", () -> milena.attempt("cluster", "health").exitCode() == 0);
  }

  private void awaitShare(int broker) {
    Await.until(
        "broker " + broker + " has replicas",
        () -> json("cluster", "nodes").at("/nodes/" + broker + "/replicas").asInt() > 0);
  }

  private void awaitReplicas(String topic, int count) {
    Await.until(
        topic + " is replicated",
        () ->
            json("topics", "describe", topic).findValues("isr").stream()
                    .mapToInt(JsonNode::size)
                    .min()
                    .orElseThrow()
                == count);
  }

  private List<Integer> voters() throws IOException {
    return json("cluster", "quorum").findParents("role").stream()
        .filter(node -> !node.get("role").asText().equals("observer"))
        .map(node -> node.get("node").asInt())
        .sorted()
        .toList();
  }

  private JsonNode json(Object... command) throws IOException {
    return new ObjectMapper().readTree(milena.with(command).run("--json"));
  }

  private Command as(String user) throws IOException {
    return Command.of("sh", "-c", "exec bin/milena \"$@\" --client-config $0", settingsOf(user))
        .in(milena.environment());
  }

  private Path settingsOf(String user) throws IOException {
    return Files.write(
        home.resolve(user + ".properties"),
        List.of(
            "security.protocol=SASL_SSL",
            "ssl.truststore.type=PEM",
            "ssl.truststore.location="
                + Files.writeString(home.resolve("ca.crt"), secret("tls", "ca.crt")),
            "sasl.mechanism=SCRAM-SHA-512",
            "sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username=%s password=\"%s\";"
                .formatted(user, secret("users", user))));
  }

  private String secret(String kind, String key) {
    return new String(
        Base64.getDecoder()
            .decode(api.get("secrets/a-milena-" + kind).get("data").get(key).asText()),
        StandardCharsets.UTF_8);
  }
}
