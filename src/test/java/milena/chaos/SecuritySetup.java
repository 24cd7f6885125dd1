package milena.chaos;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import javax.net.ssl.SSLContext;
import milena.chaos.process.Place;
import milena.chaos.process.ProcessCluster;
import milena.node.FreePorts;
import milena.testing.TestCertificate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.security.scram.ScramLoginModule;

/**
 * Puts TLS between the nodes, and adds SASL_SSL and HTTP listeners for a user with ACLs and a
 * quota. The plaintext listener stays open.
 */
final class SecuritySetup {
  /** The user may access the topics, subjects and groups whose names start with its own. */
  static final String USER = "orders";

  static final String PASSWORD = "chaos";

  private final TestCertificate authority = TestCertificate.authority("CN=Authority");
  private final Path truststore;
  private final List<String> brokers = new ArrayList<>();
  private final List<String> registryUrls = new ArrayList<>();

  /** Configures the nodes, which must not have started. */
  SecuritySetup(ProcessCluster cluster, Place place, Path home)
      throws GeneralSecurityException, IOException {
    truststore =
        Files.writeString(home.resolve("authority.pem"), TestCertificate.pem(authority.chain()));
    for (int id : cluster.ids()) {
      String host = place.host(id);
      TestCertificate key = authority.issue("CN=node", TestCertificate.names(host));
      Path keystore = home.resolve("node-" + id + ".pem");
      Files.writeString(keystore, key.keyAsPem() + TestCertificate.pem(key.chain()));
      cluster.configure(id, settings -> secure(settings, host, keystore));
    }
  }

  private void secure(Map<String, String> settings, String host, Path keystore) {
    List<String> addresses = FreePorts.some(3).stream().map(port -> host + ":" + port).toList();
    brokers.add(addresses.get(0));
    registryUrls.add("https://" + addresses.get(1));
    settings.merge("listeners", ",SECURE://" + addresses.get(0), String::concat);
    settings.put("milena.rest.listener", addresses.get(1));
    settings.put("milena.http.listener", addresses.get(2));
    settings.put(
        "listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,SECURE:SASL_SSL,CONTROLLER:SSL");
    settings.put("inter.broker.listener.name", "SECURE");
    settings.put("ssl.keystore.type", "PEM");
    settings.put("ssl.keystore.location", keystore.toString());
    settings.putAll(trustSettings());
    settings.put("sasl.enabled.mechanisms", "PLAIN,SCRAM-SHA-256");
    settings.put("sasl.mechanism.inter.broker.protocol", "PLAIN");
    settings.put(
        "listener.name.secure.plain.sasl.jaas.config",
        login(PlainLoginModule.class, "broker") + " user_broker=" + PASSWORD + ";");
    settings.put("connections.max.reauth.ms", "60000");
    settings.put(
        "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
    settings.put("super.users", "User:broker;User:ANONYMOUS;User:CN=node");
  }

  private Map<String, String> trustSettings() {
    return Map.of("ssl.truststore.type", "PEM", "ssl.truststore.location", truststore.toString());
  }

  private static String login(Class<?> module, String user) {
    return "%s required username=%s password=%s".formatted(module.getName(), user, PASSWORD);
  }

  void createUser(Admin admin) throws ExecutionException, InterruptedException {
    var entry =
        new AccessControlEntry("User:" + USER, "*", AclOperation.ALL, AclPermissionType.ALLOW);
    for (ResourceType type : List.of(ResourceType.TOPIC, ResourceType.GROUP)) {
      var pattern = new ResourcePattern(type, USER, PatternType.PREFIXED);
      admin.createAcls(List.of(new AclBinding(pattern, entry))).all().get();
    }
    var quota =
        new ClientQuotaAlteration(
            new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, USER)),
            List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 4096.0)));
    admin.alterClientQuotas(List.of(quota)).all().get();
    var credential =
        new UserScramCredentialUpsertion(
            USER, new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096), PASSWORD);
    admin.alterUserScramCredentials(List.of(credential)).all().get();
  }

  Map<String, Object> clientSettings() {
    Map<String, Object> settings = new HashMap<>(trustSettings());
    settings.put("bootstrap.servers", brokers);
    settings.put("reconnect.backoff.max.ms", 500);
    settings.put("security.protocol", "SASL_SSL");
    settings.put("sasl.mechanism", "SCRAM-SHA-256");
    settings.put("sasl.jaas.config", login(ScramLoginModule.class, USER) + ";");
    return settings;
  }

  List<String> registryUrls() {
    return registryUrls;
  }

  SSLContext clientContext() throws GeneralSecurityException, IOException {
    return TestCertificate.trusting(truststore);
  }
}
