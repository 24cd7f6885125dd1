package milena.chaos.deploy;

import static milena.chaos.deploy.HelmChart.assertRejected;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertNull;
import static org.junit.Assert.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.StringReader;
import java.util.Properties;
import milena.testing.Slow;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/** These tests check whom a release of the Helm chart admits. */
@Category(Slow.class)
public class HelmChartAccessTest extends JUnitSuite {
  private static final String TLS = "tls: {enabled: true}";
  private static final String SASL = "sasl: {enabled: true, admins: [root], users: [ann]}";
  private static final String MONITOR = "metrics: {serviceMonitor: {enabled: true}}";
  private static final String EXTERNAL =
      "listeners: {external: {enabled: true, hosts: ['a:1', 'b:1', 'c:1'], protocol: '%s'}}";

  @Test
  public void theProtocolsFollowTlsAndSasl() throws IOException {
    assertProtocols("CLIENT:PLAINTEXT,EXTERNAL:SSL,CONTROLLER:PLAINTEXT");
    assertProtocols("CLIENT:SSL,EXTERNAL:SSL,CONTROLLER:SSL", TLS);
    assertProtocols("CLIENT:SASL_PLAINTEXT,EXTERNAL:SASL_SSL,CONTROLLER:SASL_PLAINTEXT", SASL);
    assertProtocols(
        "CLIENT:PLAINTEXT,EXTERNAL:SASL_SSL,CONTROLLER:SSL,INTERNAL:SASL_SSL",
        TLS,
        SASL,
        "listeners: {client: {protocol: PLAINTEXT}, interBroker: {enabled: true}}");
  }

  @Test
  public void anExternalListenerMustAuthenticate() throws IOException {
    String reason = "The external listener would admit anybody";
    assertRejected(reason, EXTERNAL.formatted("PLAINTEXT"));
    assertRejected(reason, EXTERNAL.formatted(""), TLS);
    assertRejected(reason, EXTERNAL.formatted("SSL"), TLS, SASL);
    assertRejected(
        reason,
        EXTERNAL.formatted(""),
        TLS,
        "config: {ssl.client.auth: required, listener.name.external.ssl.client.auth: requested}");

    HelmChart.render(EXTERNAL.formatted(""), TLS, "config: {ssl.client.auth: required}");
    assertProtocols(
        "CLIENT:SASL_SSL,EXTERNAL:SASL_SSL,CONTROLLER:SSL", EXTERNAL.formatted(""), TLS, SASL);
  }

  @Test
  public void aWeakControllerListenerNeedsAFirewall() {
    String weak = "listeners: {controller: {protocol: PLAINTEXT}}";
    assertRejected("listeners.controller.protocol=SSL", weak, TLS);
    assertRejected("listeners.controller.protocol=SASL_PLAINTEXT", weak, SASL);
    HelmChart.render(weak, TLS, SASL, "config: {milena.remote.firewalled: true}");
  }

  @Test
  public void saslBringsAnAuthorizer() throws IOException {
    Properties settings = settings(SASL);
    assertTrue(settings.getProperty("authorizer.class.name").endsWith(".StandardAuthorizer"));
    assertEquals("User:broker;User:root", settings.getProperty("super.users"));
    assertNull(
        settings("sasl: {enabled: true, authorizer: false}").getProperty("authorizer.class.name"));
  }

  @Test
  public void theAuthorizerLocksOutNeitherTheBrokersNorAReleaseInUse() {
    assertRejected("would deny replication", SASL, "listeners: {client: {protocol: PLAINTEXT}}");
    assertRejected("add User:broker", SASL, "config: {super.users: 'User:root'}");
    assertRejected("add User:root", SASL, "config: {super.users: 'User:broker'}");
    HelmChart.render(SASL, "config: {super.users: 'User:root; User:broker'}");

    assertRejected("adds an authorizer", "sasl: {enabled: true, secretName: own}");
    HelmChart.render("sasl: {enabled: true, secretName: own, admins: [root]}");
  }

  @Test
  public void prometheusSendsItsPasswordOnlyToTheBrokers() {
    HelmChart chart = HelmChart.render(TLS, SASL, MONITOR, "dedicatedControllers: {enabled: true}");
    JsonNode brokers = endpoints(chart).get(0);
    assertEquals("https", brokers.path("scheme").asText());
    assertEquals("test-milena.ns.svc", brokers.at("/tlsConfig/serverName").asText());
    assertEquals("test-milena", brokers.at("/relabelings/0/regex").asText());
    for (String key :
        new String[] {"/tlsConfig/ca/secret", "/basicAuth/username", "/basicAuth/password"}) {
      JsonNode secret = chart.object("Secret " + brokers.at(key).path("name").asText());
      assertTrue(key, secret.get("data").has(brokers.at(key).path("key").asText()));
    }

    JsonNode controllers = endpoints(chart).get(1);
    assertEquals("test-milena-controller", controllers.at("/relabelings/0/regex").asText());
    assertFalse(controllers.toString(), controllers.has("scheme") || controllers.has("basicAuth"));
    assertEquals(
        "[{\"interval\":\"30s\",\"path\":\"/metrics\",\"port\":\"http\"}]",
        endpoints(HelmChart.render(MONITOR)).toString());
  }

  @Test
  public void otherCredentialsMustBeGivenToPrometheus() {
    String certificates = "config: {ssl.client.auth: required}";
    assertRejected("metrics.serviceMonitor.endpoint", TLS, certificates, MONITOR);

    String own = "{enabled: true, endpoint: {tlsConfig: {keySecret: {name: own, key: tls.key}}}}";
    JsonNode tls =
        endpoints(HelmChart.render(TLS, certificates, "metrics: {serviceMonitor: " + own + "}"))
            .at("/0/tlsConfig");
    assertTrue(tls.toString(), tls.has("ca") && tls.has("keySecret"));
  }

  private static JsonNode endpoints(HelmChart chart) {
    return chart.object("ServiceMonitor test-milena").at("/spec/endpoints");
  }

  private static void assertProtocols(String expected, String... values) throws IOException {
    assertEquals(expected, settings(values).getProperty("listener.security.protocol.map"));
  }

  private static Properties settings(String... values) throws IOException {
    JsonNode files = HelmChart.render(values).object("ConfigMap test-milena").get("data");
    Properties settings = new Properties();
    settings.load(new StringReader(files.get("server.properties").asText()));
    return settings;
  }
}
