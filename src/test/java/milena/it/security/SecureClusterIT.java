package milena.it.security;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import milena.it.fixture.Await;
import milena.it.fixture.Installed;
import milena.it.fixture.StockTool;
import milena.testing.Slow;
import milena.testing.TestKeys;
import milena.testkit.MilenaCluster;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.AfterClass;
import org.junit.Assert;
import org.junit.BeforeClass;
import org.junit.ClassRule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** Stock clients of a cluster whose brokers, too, talk to one another over SASL_SSL. */
@Category(Slow.class)
public class SecureClusterIT extends JUnitSuite {
  @ClassRule public static final TemporaryFolder FILES = new TemporaryFolder();

  private static final String MODULE =
      "org.apache.kafka.common.security.plain.PlainLoginModule required";

  private static TestKeys keys;
  private static Path trusted;
  private static MilenaCluster cluster;

  @BeforeClass
  public static void start() {
    Path directory = FILES.getRoot().toPath();
    keys = TestKeys.make(directory.resolve("broker.p12"), "CN=broker", "ip:127.0.0.1");
    trusted = TestKeys.trust(directory.resolve("trusted.p12"), keys);
    cluster = cluster("User:broker;User:ann").start();
  }

  private static MilenaCluster.Builder cluster(String superUsers) {
    return MilenaCluster.builder()
        .nodes(2)
        .config("min.insync.replicas", "2")
        .config("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer")
        .config("super.users", superUsers)
        .config("listener.security.protocol.map", "PLAINTEXT:SASL_SSL,CONTROLLER:SSL")
        .config("ssl.keystore.type", "PKCS12")
        .config("ssl.keystore.location", keys.file().toString())
        .config("ssl.keystore.password", TestKeys.PASSWORD)
        .config("ssl.truststore.type", "PKCS12")
        .config("ssl.truststore.location", trusted.toString())
        .config("ssl.truststore.password", TestKeys.PASSWORD)
        .config("sasl.enabled.mechanisms", "PLAIN,SCRAM-SHA-512")
        .config("sasl.mechanism.inter.broker.protocol", "PLAIN")
        .config(
            "listener.name.plaintext.plain.sasl.jaas.config",
            MODULE
                + " username=\"broker\" password=\"inside\" user_broker=\"inside\""
                + " user_ann=\"apple\";");
  }

  @AfterClass
  public static void stop() {
    if (cluster != null) {
      cluster.close();
    }
  }

  private static Properties client(String password) {
    Properties settings = new Properties();
    settings.putAll(
        Map.of(
            "bootstrap.servers",
            cluster.bootstrapServers(),
            "security.protocol",
            "SASL_SSL",
            "sasl.mechanism",
            "PLAIN",
            "sasl.jaas.config",
            MODULE + " username=\"ann\" password=\"" + password + "\";",
            "ssl.truststore.type",
            "PKCS12",
            "ssl.truststore.location",
            trusted.toString(),
            "ssl.truststore.password",
            TestKeys.PASSWORD));
    return settings;
  }

  @Test
  public void javaClientsWriteAndReadReplicatedRecords() throws Exception {
    try (Admin admin = Admin.create(client("apple"))) {
      admin.createTopics(List.of(new NewTopic("java", 1, (short) 2))).all().get();
    }
    String large = "x".repeat(500_000);
    try (KafkaProducer<String, String> producer =
        new KafkaProducer<>(client("apple"), new StringSerializer(), new StringSerializer())) {
      producer.send(new ProducerRecord<>("java", "small")).get();
      producer.send(new ProducerRecord<>("java", large)).get();
    }
    Properties reader = client("apple");
    reader.putAll(Map.of("group.id", "readers", "auto.offset.reset", "earliest"));
    try (KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(reader, new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of("java"));
      List<String> values = new ArrayList<>();
      Await.until(
          "both records have come",
          () -> {
            consumer.poll(Duration.ofMillis(100)).forEach(each -> values.add(each.value()));
            return values.size() == 2;
          });
      assertEquals(List.of("small", large), values);
    }
  }

  @Test
  public void aNewUserAuthenticatesAndMayDoWhatAnAclAllows() throws Exception {
    Properties bob = client("apple");
    bob.put("sasl.mechanism", "SCRAM-SHA-512");
    bob.put(
        "sasl.jaas.config",
        "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"bob\""
            + " password=\"banana\";");
    try (Admin admin = Admin.create(client("apple"))) {
      admin.createTopics(List.of(new NewTopic("bobs", 1, (short) 2))).all().get();
      admin
          .alterUserScramCredentials(
              List.of(
                  new UserScramCredentialUpsertion(
                      "bob",
                      new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 4096),
                      "banana")))
          .all()
          .get();
      try (KafkaProducer<String, String> producer =
          new KafkaProducer<>(bob, new StringSerializer(), new StringSerializer())) {
        ProducerRecord<String, String> record = new ProducerRecord<>("bobs", "hello");
        Throwable failure =
            Assert.assertThrows(ExecutionException.class, () -> producer.send(record).get());
        assertEquals(TopicAuthorizationException.class, failure.getCause().getClass());
        admin
            .createAcls(
                List.of(
                    new AclBinding(
                        new ResourcePattern(ResourceType.TOPIC, "bobs", PatternType.LITERAL),
                        new AccessControlEntry(
                            "User:bob", "*", AclOperation.WRITE, AclPermissionType.ALLOW))))
            .all()
            .get();
        Await.until(
            "the rule is in force",
            () -> {
              try {
                return producer.send(record).get().offset() >= 0;
              } catch (ExecutionException e) {
                return false;
              }
            });
      }
    }
  }

  @Test
  public void brokersThatMayNotReplicateDoNotStart() {
    Throwable failure =
        Assert.assertThrows(RuntimeException.class, () -> cluster("User:ann").start().close());
    String expected =
        "replicates through the listener PLAINTEXT as User:broker, which super.users doesn't name";
    assertTrue(failure.toString(), failure.getMessage().contains(expected));
  }

  @Test
  public void aWrongPasswordEndsAClientAtOnce() {
    try (Admin admin = Admin.create(client("pear"))) {
      Throwable failure =
          Assert.assertThrows(
              ExecutionException.class, () -> admin.describeCluster().nodes().get());
      assertEquals(SaslAuthenticationException.class, failure.getCause().getClass());
    }
  }

  @Test
  public void kcatWritesAndReads() throws Exception {
    Installed.require("kcat", "-V");
    Path authority = FILES.newFile().toPath();
    Files.writeString(authority, keys.certificateAsPem());
    List<String> options =
        List.of(
            "-b",
            cluster.bootstrapServers(),
            "-t",
            "kcat",
            "-X",
            "security.protocol=SASL_SSL",
            "-X",
            "sasl.mechanism=PLAIN",
            "-X",
            "sasl.username=ann",
            "-X",
            "sasl.password=apple",
            "-X",
            "ssl.ca.location=" + authority);
    List<String> write = new ArrayList<>(List.of("kcat", "-P"));
    write.addAll(options);
    StockTool.run("one\ntwo\n", write).succeeded();
    List<String> read = new ArrayList<>(List.of("kcat", "-C", "-o", "beginning", "-e", "-q"));
    read.addAll(options);
    assertTrue(StockTool.run("", read).lines().containsAll(List.of("one", "two")));
  }
}
