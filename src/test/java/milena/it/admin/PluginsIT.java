package milena.it.admin;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.tools.ToolProvider;
import milena.it.fixture.Await;
import milena.it.fixture.BrokerRule;
import milena.it.fixture.Read;
import milena.it.fixture.TestBroker;
import milena.node.FreePorts;
import milena.testing.Slow;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** Milena loads plugins that depend on the libraries and classes of Kafka's broker. */
@Category(Slow.class)
public class PluginsIT extends JUnitSuite {
  /** Kafka's authorizer is not on the class path of tests, so the test compiles this. */
  private static final String AUTHORIZER =
      """
      import java.util.List;
      import org.apache.kafka.common.requests.RequestContext;
      import org.apache.kafka.server.authorizer.*;

      public class Own extends org.apache.kafka.metadata.authorizer.StandardAuthorizer {
        public List<AuthorizationResult> authorize(
            AuthorizableRequestContext context, List<Action> actions) {
          return super.authorize((RequestContext) context, actions);
        }
      }
      """;

  private static final AclBinding DENIAL =
      new AclBinding(
          new ResourcePattern(ResourceType.TOPIC, "t", PatternType.LITERAL),
          new AccessControlEntry("User:*", "*", AclOperation.ALL, AclPermissionType.DENY));

  @Rule public final TemporaryFolder classes = new TemporaryFolder();

  @Test
  public void strimzisQuotasAndASubclassOfKafkasAuthorizerWork() throws Exception {
    Path target = TestBroker.PROJECT.resolve("target");
    compileAuthorizer(target);
    // The plugin demands an address, but doesn't dial it while it checks no disks.
    Map<String, String> settings =
        Map.of(
            "authorizer.class.name", "Own",
            "allow.everyone.if.no.acl.found", "true",
            "client.quota.callback.class", "io.strimzi.kafka.quotas.StaticQuotaCallback",
            "client.quota.callback.static.produce", "100000",
            "client.quota.callback.static.kafka.admin.bootstrap.servers",
                "127.0.0.1:" + FreePorts.some(1).get(0),
            "client.quota.callback.static.storage.check.interval", "PT0S");
    String jars =
        classes.getRoot() + ":" + target.resolve("test-plugins/kafka-quotas-plugin-0.4.0.jar");
    try (TestBroker broker =
            TestBroker.start(TestBroker.Kind.MILENA, settings, Map.of("CLASSPATH", jars));
        Admin admin = Admin.create(BrokerRule.config(broker.bootstrapServers()))) {
      var config = BrokerRule.config(broker.bootstrapServers(), "auto.offset.reset", "earliest");
      try (var producer =
              new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
          var consumer =
              new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
        producer.send(new ProducerRecord<>("t", "v")).get();
        consumer.assign(List.of(new TopicPartition("t", 0)));
        assertEquals("v", Read.exactly(1, consumer).get(0).value());
      }

      admin.createAcls(List.of(DENIAL)).all().get();
      Await.until("the rule counts", () -> !isVisible(admin));
      broker.stop();
      broker.start();
      assertFalse(isVisible(admin));
      assertEquals(
          Set.of(DENIAL), Set.copyOf(admin.describeAcls(AclBindingFilter.ANY).values().get()));
      admin.deleteAcls(List.of(DENIAL.toFilter())).all().get();
      Await.until("the rule is gone", () -> isVisible(admin));
    }
  }

  private static boolean isVisible(Admin admin) throws Exception {
    return admin.listTopics().names().get().contains("t");
  }

  private void compileAuthorizer(Path target) throws Exception {
    Path source = Files.writeString(classes.getRoot().toPath().resolve("Own.java"), AUTHORIZER);
    String libraries;
    try (var jars = Files.walk(target.resolve("lib"))) {
      libraries =
          String.join(
              ":",
              jars.filter(jar -> jar.getFileName().toString().startsWith("kafka-"))
                  .map(Path::toString)
                  .toList());
    }
    assertEquals(
        0,
        ToolProvider.getSystemJavaCompiler()
            .run(null, null, null, "-proc:none", "-cp", libraries, source.toString()));
  }
}
