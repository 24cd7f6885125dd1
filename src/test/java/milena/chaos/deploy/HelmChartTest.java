package milena.chaos.deploy;

import static milena.chaos.deploy.HelmChart.assertRejected;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.gson.JsonParser;
import com.marcnuri.helm.Helm;
import com.marcnuri.helm.LintResult;
import io.kubernetes.client.openapi.models.V1ConfigMap;
import io.kubernetes.client.openapi.models.V1NetworkPolicy;
import io.kubernetes.client.openapi.models.V1PodDisruptionBudget;
import io.kubernetes.client.openapi.models.V1Role;
import io.kubernetes.client.openapi.models.V1RoleBinding;
import io.kubernetes.client.openapi.models.V1Secret;
import io.kubernetes.client.openapi.models.V1Service;
import io.kubernetes.client.openapi.models.V1ServiceAccount;
import io.kubernetes.client.openapi.models.V1StatefulSet;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import milena.broker.raft.RaftSettings;
import milena.chaos.process.NodeProcess;
import milena.node.MilenaNode;
import milena.testing.Slow;
import org.junit.Assert;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** These tests check the manifests that the Helm chart renders, and its pods' settings. */
@Category(Slow.class)
public class HelmChartTest extends JUnitSuite {
  private static final String[] EVERYTHING = {
    "replicaCount: 5",
    "config: {log.retention.hours: 72}",
    "sasl: {enabled: true}",
    "existingSecret: passwords",
    "listeners:",
    "  external:",
    "    enabled: true",
    "    protocol: SASL_PLAINTEXT",
    "    type: NodePort",
    "    nodePorts: [30001, 30002, 30003, 30004, 30005]",
    "    hosts: ['a:1', 'b:2', 'c:3', 'd:4', 'e:5']",
    "    annotations: {a: b}",
    "image: {pullSecrets: [{name: registry}]}",
    "metrics: {serviceMonitor: {enabled: true, labels: {release: prometheus}}, prometheusRule: {enabled: true}}",
    "persistence: {storageClass: fast}",
    "podAnnotations: {a: b}",
    "podLabels: {a: b}",
    "extraEnvVars: [{name: A, value: b}, {name: MILENA_OPTS, value: -Da=b}]",
    "nodeSelector: {disk: fast}",
    "tolerations: [{key: a, operator: Exists}]",
    "affinity: {nodeAffinity: {}}",
    "schemaRegistry: {enabled: true}",
    "updateStrategy: {type: OnDelete}",
    "podSecurityContext: {runAsUser: 1234}",
    "extraVolumes: [{name: keys, secret: {secretName: keys}}]",
    "extraVolumeMounts: [{name: keys, mountPath: /keys}]",
    "priorityClassName: high"
  };

  private static final String[] SECURE = {
    "tls: {enabled: true}",
    "sasl: {enabled: true, admins: [root], users: [ann]}",
    "dedicatedControllers: {enabled: true}",
    "listeners: {interBroker: {enabled: true}}"
  };

  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  @Test
  public void kubernetesTakesEveryObject() throws IOException {
    LintResult lint = new Helm(HelmChart.DIRECTORY).lint().strict().call();
    assertFalse(lint.getMessages().toString(), lint.isFailed());
    for (HelmChart chart :
        Set.of(HelmChart.render(), HelmChart.render(EVERYTHING), HelmChart.render(SECURE))) {
      for (JsonNode object : chart.objects().values()) {
        requireValid(object);
      }
    }
  }

  private static void requireValid(JsonNode object) throws IOException {
    var json = JsonParser.parseString(object.toString());
    switch (object.get("kind").asText()) {
      case "StatefulSet" -> V1StatefulSet.validateJsonElement(json);
      case "Service" -> V1Service.validateJsonElement(json);
      case "ConfigMap" -> V1ConfigMap.validateJsonElement(json);
      case "PodDisruptionBudget" -> V1PodDisruptionBudget.validateJsonElement(json);
      case "NetworkPolicy" -> V1NetworkPolicy.validateJsonElement(json);
      case "Secret" -> V1Secret.validateJsonElement(json);
      case "ServiceAccount" -> V1ServiceAccount.validateJsonElement(json);
      case "Role" -> V1Role.validateJsonElement(json);
      case "RoleBinding" -> V1RoleBinding.validateJsonElement(json);

      case "ServiceMonitor", "PrometheusRule" -> {} // the Prometheus operator's own
      default -> throw new AssertionError("Check this object, too: " + object);
    }
  }

  /** Kubernetes refuses an upgrade that changes one of these. */
  @Test
  public void anUpgradeCanChangeAllButTheDisks() {
    JsonNode before = HelmChart.render().object("StatefulSet test-milena").get("spec");
    JsonNode after =
        HelmChart.render(String.join("\n", EVERYTHING).replaceAll("persistence:.*", ""))
            .object("StatefulSet test-milena")
            .get("spec");
    for (String fixed :
        Set.of("selector", "serviceName", "podManagementPolicy", "volumeClaimTemplates")) {
      assertEquals(fixed, before.get(fixed), after.get(fixed));
    }
  }

  @Test
  public void everyNodeGetsSettingsThatItCanStartWith() throws Exception {
    Path settings = folder.newFolder().toPath();
    HelmChart.render(EVERYTHING).writeFiles(settings);
    Files.writeString(Files.createDirectory(settings.resolve("users")).resolve("broker"), "secret");
    Files.createDirectory(settings.resolve("secrets"));
    Files.writeString(settings.resolve("secrets/server.properties"), "log.retention.hours=5\n");

    Properties first = settingsOf(0, settings);
    assertEquals("broker,controller", first.getProperty("process.roles"));
    assertEquals("true", first.getProperty("milena.balancer.enable"));
    assertEquals("PLAIN", first.getProperty("sasl.mechanism.controller.protocol"));
    assertEquals(
        "CLIENT://test-milena-0.test-milena-nodes.ns.svc:9092,EXTERNAL://a:1",
        first.getProperty("advertised.listeners"));
    assertEquals("the secret wins", "5", first.getProperty("log.retention.hours"));
    assertTrue(
        "the console answers to the services' names",
        List.of(first.getProperty("milena.http.names").split(","))
            .containsAll(
                List.of(
                    "test-milena",
                    "test-milena.ns.svc",
                    "test-milena-0.test-milena-nodes.ns.svc.cluster.local")));

    Properties last = settingsOf(4, settings);
    assertEquals("broker", last.getProperty("process.roles"));
    assertEquals("4", last.getProperty("node.id"));
    assertTrue(last.getProperty("advertised.listeners").endsWith(",EXTERNAL://e:5"));
  }

  /** A rollback skips the checks, and lowers the number of controllers in the ConfigMap. */
  @Test
  public void aVoterStaysAController() throws Exception {
    Path settings = folder.newFolder().toPath();
    Path volume = folder.newFolder("a volume").toPath();
    HelmChart.render(
            "controllerCount: 1",
            "config: {metadata.log.dir: '" + volume + "'}",
            "extraVolumeMounts: [{name: metadata, mountPath: '" + volume + "'}]")
        .writeFiles(settings);
    assertEquals("broker", settingsOf(2, settings).getProperty("process.roles"));

    Files.createDirectory(volume.resolve(RaftSettings.DIRECTORY));
    for (int node : List.of(0, 2)) {
      assertEquals("broker,controller", settingsOf(node, settings).getProperty("process.roles"));
    }
  }

  @Test
  public void dedicatedControllersDoNotCountAsBrokers() {
    HelmChart chart = HelmChart.render(SECURE);
    String name = "app.kubernetes.io/name";
    Assert.assertNotEquals(
        chart.object("Service test-milena").at("/spec/selector").required(name),
        chart
            .object("StatefulSet test-milena-controller")
            .at("/spec/template/metadata/labels")
            .required(name));
  }

  @Test
  public void theVolumeItselfCanBeTheLogDirectory() throws Exception {
    Path settings = folder.newFolder().toPath();
    HelmChart.render("config: {log.dirs: /var/lib/milena}").writeFiles(settings);
    assertEquals("/var/lib/milena", settingsOf(0, settings).getProperty("log.dirs"));
  }

  @Test
  public void aSingleNodeAcknowledgesAlone() throws Exception {
    Path settings = folder.newFolder().toPath();
    HelmChart.render("replicaCount: 1").writeFiles(settings);
    Properties only = settingsOf(0, settings);
    assertEquals("1", only.getProperty("min.insync.replicas"));
    assertEquals("1", only.getProperty("offsets.topic.replication.factor"));
  }

  @Test
  public void valuesArriveAsTheyWereWritten() throws Exception {
    HelmChart chart =
        HelmChart.render(
            "heap: 1073741824",
            "config:",
            "  log.segment.bytes: 536870912",
            "  log.flush.interval.messages: 9223372036854775807",
            "  log.retention.bytes: -1",
            "  log.cleaner.min.cleanable.ratio: 0.25",
            "  log.cleanup.policy: [compact, delete]",
            "  auto.create.topics.enable: false",
            "  num: {partitions: 3}");
    Path settings = folder.newFolder().toPath();
    chart.writeFiles(settings);
    Properties given = settingsOf(0, settings);
    Map.of(
            "log.segment.bytes", "536870912",
            "log.flush.interval.messages", "9223372036854775807",
            "log.retention.bytes", "-1",
            "log.cleaner.min.cleanable.ratio", "0.25",
            "log.cleanup.policy", "compact,delete",
            "auto.create.topics.enable", "false",
            "num.partitions", "3")
        .forEach((name, value) -> assertEquals(name, value, given.getProperty(name)));
    assertEquals("1073741824", chart.environment("MILENA_HEAP"));
  }

  @Test
  public void clientsOutsideReachANodeThatCatchesUpOrHasMoved() {
    JsonNode service = HelmChart.render(EVERYTHING).object("Service test-milena-external-4");
    assertTrue(service.at("/spec/publishNotReadyAddresses").asBoolean());
    assertEquals("Cluster", service.at("/spec/externalTrafficPolicy").asText());
  }

  @Test
  public void theAlertsKnowTheJobOfAnyRelease() throws IOException {
    HelmChart chart = HelmChart.render(EVERYTHING);
    String label = chart.object("ServiceMonitor test-milena").at("/spec/jobLabel").asText();
    String job = chart.object("Service test-milena").at("/metadata/labels").path(label).asText();
    Path alerts = NodeProcess.PROJECT.resolve("deploy/prometheus/milena.rules.yml");
    assertTrue(Files.readString(alerts).contains("up{job=\"" + job + "\"} == 0"));
  }

  @Test
  public void aBucketsCredentialsComeFromASecretOrAnAccount() {
    JsonNode pod =
        HelmChart.render("extraEnvVarsSecret: bucket", "serviceAccountName: tiering")
            .object("StatefulSet test-milena")
            .at("/spec/template/spec");
    assertEquals("bucket", pod.at("/containers/0/envFrom/0/secretRef/name").asText());
    assertEquals("tiering", pod.path("serviceAccountName").asText());
  }

  @Test
  public void aFailedProbeDoesNotGetTheGuardsTime() {
    JsonNode node =
        HelmChart.render().object("StatefulSet test-milena").at("/spec/template/spec/containers/0");
    for (String probe : List.of("startupProbe", "livenessProbe")) {
      assertEquals(probe, 60, node.get(probe).path("terminationGracePeriodSeconds").asInt());
    }
  }

  @Test
  public void anInstallerNeedsNoRightToCreateRoles() {
    assertEquals(
        List.of(),
        HelmChart.render("rbac: {create: false}").objects().keySet().stream()
            .filter(name -> name.matches("(Role|ServiceAccount|Secret).*"))
            .toList());
  }

  @Test
  public void wrongValuesAreRejected() {
    for (String values :
        List.of(
            "listeners: {external: {enabled: true, hosts: ['a:1']}}",
            "replicas: 5",
            "heap: 3gb",
            "heap: 300",
            "heap: 8g",
            "dedicatedControllers: {enabled: true, heap: 1g}",
            "{listeners: {client: {protocol: SSL}}, extraEnvVars: [{name: TZ, value: UTC}]}",
            "listeners: {client: {protocol: SSL}}",
            "listeners: {client: {port: 9093}}",
            "config: {log.dirs: /tmp/data}",
            "upgrade: {emptiedLogDirs: [/var/lib/milena/data/]}",
            "config: {metadata.log.dir: /tmp/data}",
            "resources: {limits: {memory: 2Gi}}",
            "resources: {limits: {cpu: 500m}}",
            "sasl: {users: [broker]}",
            "sasl: {users: ['a;b']}",
            "{replicaCount: 2, controllerCount: 3}",
            "listeners: {client: {protocol: TLS}}")) {
      Assert.assertThrows(values, RuntimeException.class, () -> HelmChart.render(values));
    }
  }

  @Test
  public void aVariableMaySetTheHeap() {
    String limit = "resources: {requests: {memory: 1Gi}, limits: {memory: 1Gi}}";
    for (String variables :
        List.of(
            "extraEnvVars: [{name: KAFKA_OPTS, value: -Xmx400m}]",
            "extraEnvVars: [{name: MILENA_OPTS, value: '-XX:MaxRAMPercentage=40'}]",
            "extraEnvVars: [{name: KAFKA_OPTS, valueFrom: {secretKeyRef: {name: a, key: b}}}]",
            "extraEnvVarsSecret: options")) {
      HelmChart.render(limit, variables);
    }
    assertRejected("heap is 1g", limit, "extraEnvVars: [{name: KAFKA_OPTS, value: -Da=b}]");
    assertRejected(
        "dedicatedControllers.heap is 2g, so dedicatedControllers.resources.limits.memory",
        "dedicatedControllers: {enabled: true, heap: 2g}");
  }

  @Test
  public void optionalPartsReachThePodsAndServices() {
    HelmChart chart = HelmChart.render(EVERYTHING);
    assertEquals("-Dsun.net.inetaddr.ttl=5 -Da=b", chart.environment("MILENA_OPTS"));
    assertEquals(
        "{\"runAsUser\":1234}",
        chart
            .object("StatefulSet test-milena")
            .at("/spec/template/spec/securityContext")
            .toString());
    for (String name : List.of("Service test-milena", "NetworkPolicy test-milena")) {
      assertTrue(name, chart.object(name).toString().contains("\"registry\""));
    }
    assertEquals(
        "MilenaNodeDown",
        chart.object("PrometheusRule test-milena").at("/spec/groups/0/rules/0/alert").asText());
  }

  /** Runs the pod's script with a {@code milena} that only keeps its settings, and checks them. */
  private Properties settingsOf(int node, Path settings) throws Exception {
    Path home = folder.newFolder().toPath();
    Path milena = Files.createDirectory(home.resolve("bin")).resolve("milena");
    Files.writeString(milena, "#!/bin/sh\ncp \"$3\" \"$MILENA_HOME/given.properties\"\n");
    assertTrue(milena.toFile().setExecutable(true));
    ProcessBuilder script = new ProcessBuilder("sh", settings.resolve("start.sh").toString());
    script.environment().put("HOSTNAME", "test-milena-" + node);
    script.environment().put("SETTINGS", settings.toString());
    script.environment().put("MILENA_HOME", home.toString());
    script.environment().put("TMPDIR", home.toString());
    Process running = script.redirectErrorStream(true).start();
    String said = new String(running.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(said, 0, running.waitFor());
    Path given = home.resolve("given.properties");
    assertEquals(List.of(), MilenaNode.builder().configFile(given).check().problems());
    Properties properties = new Properties();
    properties.load(new StringReader(Files.readString(given)));
    return properties;
  }
}
