package milena.node;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import milena.testing.TestCertificate;
import milena.testing.TestKeys;
import org.junit.BeforeClass;
import org.junit.ClassRule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** What {@code start --check} says of a node's certificates, password and name. */
public class CredentialsCheckTest extends JUnitSuite {
  @ClassRule public static final TemporaryFolder FILES = new TemporaryFolder();

  private static final String JAAS = "listener.name.clients.plain.sasl.jaas.config";
  private static final String LOGIN =
      "org.apache.kafka.common.security.plain.PlainLoginModule required user_broker=right username=broker password=";

  private static TestKeys keys;
  private static Path trusted;

  private final Map<String, String> settings = new HashMap<>();

  @BeforeClass
  public static void makeKeys() {
    Path directory = FILES.getRoot().toPath();
    keys =
        TestKeys.make(directory.resolve("own.p12"), "CN=broker", "ip:127.0.0.1", "dns:*.shop.test");
    trusted = TestKeys.trust(directory.resolve("trusted.p12"), keys);
  }

  public CredentialsCheckTest() {
    settings.put("process.roles", "broker,controller");
    settings.put("node.id", "1");
    settings.put("log.dirs", FILES.getRoot() + "/data");
    settings.put("listeners", "CLIENTS://127.0.0.1:9092,CONTROLLER://127.0.0.1:9093");
    settings.put("controller.listener.names", "CONTROLLER");
    settings.put("inter.broker.listener.name", "CLIENTS");
    settings.put("controller.quorum.voters", "1@127.0.0.1:9093,2@127.0.0.1:9094,3@127.0.0.1:9095");
    settings.put("listener.security.protocol.map", "CLIENTS:SASL_SSL,CONTROLLER:SSL");
    settings.put("ssl.keystore.location", keys.file().toString());
    settings.put("ssl.keystore.password", TestKeys.PASSWORD);
    settings.put("ssl.truststore.location", trusted.toString());
    settings.put("ssl.truststore.password", TestKeys.PASSWORD);
    settings.put("sasl.enabled.mechanisms", "PLAIN");
    settings.put("sasl.mechanism.inter.broker.protocol", "PLAIN");
    settings.put(JAAS, LOGIN + "right;");
    settings.put(
        "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
    settings.put("super.users", "User:broker");
  }

  private SettingsReport check() {
    MilenaNode.Builder builder = MilenaNode.builder();
    settings.forEach(builder::config);
    return builder.check();
  }

  private static void assertOne(List<String> lines, String words) {
    assertEquals(lines.toString(), 1, lines.size());
    assertTrue(lines.get(0), lines.get(0).contains(words));
  }

  @Test
  public void approvesWhatWorks() {
    assertEquals(new SettingsReport(List.of(), List.of()), check());
    settings.put("advertised.listeners", "CLIENTS://One.shop.test:9092");
    assertEquals(new SettingsReport(List.of(), List.of()), check());
  }

  @Test
  public void rejectsSuperUsersWithoutTheBroker() {
    settings.put("super.users", "User:admin");
    assertOne(check().problems(), "as User:broker, which super.users doesn't name");
    settings.put("allow.everyone.if.no.acl.found", "true");
    assertEquals(List.of(), check().problems());
  }

  @Test
  public void rejectsACertificateForAnotherHost() {
    settings.put("advertised.listeners", "CLIENTS://a.b.shop.test:9092");
    assertOne(
        check().problems(),
        "is for *.shop.test, 127.0.0.1, but other brokers connect to a.b.shop.test");
    settings.put("ssl.endpoint.identification.algorithm", "");
    assertEquals(List.of(), check().problems());
  }

  @Test
  public void rejectsOneAtTheControllerPort() {
    settings.put("controller.quorum.voters", "1@localhost:9093,2@127.0.0.1:9094");
    assertOne(check().problems(), "other nodes connect to localhost");
  }

  @Test
  public void onlyWarnsANodeThatIsAlone() {
    settings.put("controller.quorum.voters", "1@127.0.0.1:9093");
    settings.put("super.users", "User:admin");
    assertEquals(List.of(), check().problems());
    assertOne(check().warnings(), "super.users");
  }

  @Test
  public void mappingRulesMustCoverABrokerOnlyInACluster() {
    settings.put("listener.security.protocol.map", "CLIENTS:SSL,CONTROLLER:PLAINTEXT");
    settings.put("ssl.client.auth", "required");
    settings.put("ssl.principal.mapping.rules", "RULE:^CN=(.*),OU=apps$/$1/");
    assertOne(check().problems(), "no rule names this broker's own certificate");
    settings.put("controller.quorum.voters", "1@127.0.0.1:9093");
    assertEquals(List.of(), check().problems());
  }

  @Test
  public void warnsOfAPasswordThatItsOwnListenerRejects() {
    settings.put(JAAS, LOGIN + "mistyped;");
    assertOne(check().warnings(), "rejects this broker's own user and password");
  }

  @Test
  public void suggestsTheListenerOfAMistypedPrefix() {
    settings.put("listener.name.client.plain.sasl.jaas.config", settings.remove(JAAS));
    assertOne(check().problems(), "Did you mean " + JAAS + "?");
  }

  @Test
  public void rejectsAnExpiredCertificateAtTheControllerPort() throws Exception {
    settings.keySet().removeIf(name -> name.startsWith("ssl."));
    settings.put("listener.security.protocol.map", "CLIENTS:SASL_PLAINTEXT,CONTROLLER:SSL");
    settings.putAll(
        TestCertificate.authority("CN=Authority")
            .issue(
                Instant.parse("2020-01-02T00:00:00Z"),
                TestCertificate.generate("secp256r1"),
                "CN=node",
                TestCertificate.names("127.0.0.1"))
            .settings());
    assertOne(check().problems(), "expired on 2020-01-02T00:00:00Z; renew it");
    settings.put("controller.quorum.voters", "1@127.0.0.1:9093");
    assertOne(check().warnings(), "expired on");
  }
}
