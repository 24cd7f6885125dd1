package milena.it.registry;

import static org.junit.Assert.assertEquals;

import java.net.http.HttpClient;
import java.util.List;
import java.util.Map;
import milena.it.fixture.Await;
import milena.kafka.api.changes.ChangeLog;
import milena.testing.LogLines;
import milena.testing.Slow;
import milena.testing.TestCertificate;
import milena.testing.TokenServer;
import milena.testkit.DisposableBroker;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.AfterClass;
import org.junit.BeforeClass;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/** The schema registry has the TLS, users and ACLs of the Kafka port. */
@Category(Slow.class)
public class RegistrySecurityIT extends JUnitSuite {
  private static final String AUTHORIZER =
      "org.apache.kafka.metadata.authorizer.StandardAuthorizer";

  private static TokenServer issuer;
  private static DisposableBroker broker;
  private static RegistryCalls anonymous;

  @BeforeClass
  public static void start() throws Exception {
    issuer = new TokenServer();
    broker =
        DisposableBroker.with()
            .schemas()
            .tls()
            .sasl("root", "se:cret")
            .sasl("bob", "pear")
            .config("authorizer.class.name", AUTHORIZER)
            .config("super.users", "User:root")
            .config("sasl.enabled.mechanisms", "PLAIN,SCRAM-SHA-512,OAUTHBEARER")
            .config(
                "listener.name.sasl_ssl.scram-sha-512.sasl.jaas.config",
                "org.apache.kafka.common.security.scram.ScramLoginModule required;")
            .config(
                "listener.name.sasl_ssl.oauthbearer.sasl.jaas.config",
                "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required;")
            .config("sasl.oauthbearer.jwks.endpoint.url", issuer.keysUrl())
            .config("sasl.oauthbearer.expected.audience", TokenServer.AUDIENCE)
            .config("sasl.oauthbearer.expected.issuer", TokenServer.ISSUER)
            .config("milena.initial-scram-users", "SCRAM-SHA-512=[name=ann,password=apple]")
            .start();
    anonymous = connect(broker.clientProperties());
    anonymous
        .as((String) broker.clientProperties().get("basic.auth.user.info"))
        .checkAll(
            """
        POST /subjects/unit/versions {"schema":"\\"int\\""} => has {"id":1}
        POST /subjects/item/versions {"schema":"\\"int\\"","references":[{"name":"u","subject":"unit","version":1}]} => has {"id":2}
        POST /subjects/orders-value/versions {"schema":"\\"int\\"","references":[{"name":"i","subject":"item","version":1}]} => has {"id":3}
        POST /subjects/hidden-value/versions {"schema":"\\"int\\""} => has {"id":1}
        POST /subjects/hidden-key/versions {"schema":"\\"long\\""} => has {"id":4}
        PUT /config/orders-key {"alias":"hidden-key"} => has {}
        """);
    try (Admin admin = Admin.create(broker.clientProperties())) {
      admin
          .createAcls(
              List.of(
                  allow("ann", AclOperation.READ, "orders"),
                  allow("bob", AclOperation.WRITE, "bills"),
                  allow("bob", AclOperation.ALTER_CONFIGS, "bills")))
          .all()
          .get();
      Await.until(
          "the broker has the ACLs",
          () -> admin.describeAcls(AclBindingFilter.ANY).values().get().size() == 3);
    }
  }

  @AfterClass
  public static void stop() {
    broker.close();
    issuer.close();
  }

  @Test
  public void aConsumerReadsItsSchemasUntilItsPasswordChanges() throws Exception {
    RegistryCalls ann = anonymous.as("ann:apple");
    ann.checkAll(
        """
        GET /subjects => ["item","orders-value","unit"]
        GET /schemas?subjectPrefix=hidden => []
        GET /schemas/ids/3 => has {"subject":"orders-value"}
        GET /subjects/unit/versions/1 => has {"id":1}
        GET /schemas/ids/1?subject=hidden-value => has {"subject":"unit"}
        GET /schemas/ids/1/subjects => ["unit"]
        GET /schemas/ids/4 => error 40301
        GET /subjects/hidden-key/versions => error 40301
        GET /subjects/missing/versions => error 40301
        GET /subjects/orders-key/versions/1 => error 40301
        GET /config/hidden-key => error 40301
        POST /subjects/hidden-key {"schema":"\\"long\\""} => error 40301
        POST /subjects/orders-value/versions {"schema":"\\"long\\""} => error 40301 WRITE on the topic 'orders'
        PUT /config/orders-value {"compatibility":"NONE"} => error 40301
        """);
    try (Admin admin = Admin.create(broker.clientProperties())) {
      var info = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 4096);
      admin
          .alterUserScramCredentials(List.of(new UserScramCredentialUpsertion("ann", info, "plum")))
          .all()
          .get();
    }
    Await.until(
        "the new password works", () -> anonymous.as("ann:plum").send("GET /").statusCode() == 200);
    ann.check("GET /schemas/ids/3", "error 401");
  }

  @Test
  public void aProducerChangesOnlyItsSubjectsAndIsLogged() throws Exception {
    try (LogLines log = new LogLines(ChangeLog.class)) {
      anonymous
          .as("bob:pear")
          .checkAll(
              """
          POST /subjects/bills-value/versions {"schema":"\\"float\\""} => has {"id":5}
          POST /subjects/bills-value/versions {"schema":"\\"float\\""} => has {"id":5}
          POST /subjects/bills-key/versions {"schema":"\\"int\\"","references":[{"name":"h","subject":"hidden-key","version":1}]} => error 40301
          DELETE /subjects/bills-value => error 40301
          PUT /config/bills-value {"compatibility":"NONE"} => has {}
          PUT /config/bills-value {"alias":"hidden-key"} => error 40301 on the cluster
          PUT /mode/bills-key {"mode":"import"} => error 40301 on the cluster
          PUT /config {"compatibility":"NONE"} => error 40301 on the cluster
          """);
      assertEquals(2, log.containing("User:bob at 127.0.0.1").size());
      assertEquals(
          1,
          log.containing("registered the schema 5 as version 1 of the subject bills-value").size());
    }
  }

  @Test
  public void requestsNeedAPasswordOrAToken() throws Exception {
    anonymous.check("GET /subjects", "error 401");
    anonymous.as("root:wrong").check("GET /subjects", "error 401");
    anonymous.as(":").check("GET /subjects", "error 401");
    for (String header :
        List.of("Basic", "Basic !", "Bearer", "Bearer x", "Bearer " + issuer.token("root", -600))) {
      anonymous.with("Authorization", header).check("GET /subjects", "error 401");
    }
    anonymous
        .with("Authorization", "Bearer " + issuer.token("ann", 600))
        .check("GET /schemas/ids/1/subjects", "[\"unit\"]");
  }

  @Test
  public void aClientCertificateNamesTheUser() throws Exception {
    try (DisposableBroker mutual =
        DisposableBroker.with()
            .schemas()
            .tls()
            .config("ssl.client.auth", "requested")
            .config("milena.rest.secured-as", "ssl")
            .config("authorizer.class.name", AUTHORIZER)
            .config("super.users", "User:CN=localhost")
            .start()) {
      Map<String, Object> properties = mutual.clientProperties();
      connect(properties).check("GET /subjects/x/versions", "error 40401");
      properties.keySet().removeIf(name -> name.contains("keystore"));
      connect(properties).check("GET /subjects/x/versions", "error 40301 User:ANONYMOUS");
    }
  }

  private static RegistryCalls connect(Map<String, Object> properties) {
    return new RegistryCalls(
        HttpClient.newBuilder().sslContext(TestCertificate.context(properties)).build(),
        (String) properties.get("schema.registry.url"),
        Map.of());
  }

  private static AclBinding allow(String user, AclOperation operation, String topic) {
    return new AclBinding(
        new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL),
        new AccessControlEntry("User:" + user, "*", operation, AclPermissionType.ALLOW));
  }
}
