package milena.it.security;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import milena.it.fixture.Await;
import milena.it.fixture.StockTool;
import milena.testing.Slow;
import milena.testing.TestKerberos;
import milena.testing.TokenServer;
import milena.testkit.MilenaCluster;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.UnsupportedByAuthenticationException;
import org.apache.kafka.common.security.token.delegation.DelegationToken;
import org.apache.kafka.common.serialization.IntegerDeserializer;
import org.apache.kafka.common.serialization.IntegerSerializer;
import org.junit.AfterClass;
import org.junit.Assert;
import org.junit.BeforeClass;
import org.junit.ClassRule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** Stock clients that log in with tokens or tickets instead of passwords. */
@Category(Slow.class)
public class TokensIT extends JUnitSuite {
  private static final String PLAIN =
      "org.apache.kafka.common.security.plain.PlainLoginModule required";
  private static final String OAUTH =
      "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required";

  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
  private static final String ANN = " username=\"ann\" password=\"apple\";";

  @ClassRule public static final TemporaryFolder FILES = new TemporaryFolder();

  private static TokenServer issuer;
  private static TestKerberos kerberos;
  private static MilenaCluster cluster;

  @BeforeClass
  public static void start() throws Exception {
    issuer = new TokenServer();
    kerberos = new TestKerberos(FILES.newFolder().toPath());
    String listener = "listener.name.plaintext.";
    cluster =
        MilenaCluster.builder()
            .nodes(1)
            .config(
                "listener.security.protocol.map", "PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT")
            .config("sasl.enabled.mechanisms", "PLAIN,OAUTHBEARER,SCRAM-SHA-512,GSSAPI")
            .config("sasl.mechanism.inter.broker.protocol", "PLAIN")
            .config(
                listener + "plain.sasl.jaas.config",
                PLAIN + " username=\"broker\" password=\"inside\" user_ann=\"apple\";")
            .config(listener + "oauthbearer.sasl.jaas.config", OAUTH + ";")
            .config(listener + "gssapi.sasl.jaas.config", kerberos.jaas("kafka/localhost"))
            .config("sasl.kerberos.service.name", "kafka")
            .config("delegation.token.secret.key", "secret")
            .config("connections.max.reauth.ms", "2000")
            .config("sasl.oauthbearer.jwks.endpoint.url", issuer.keysUrl())
            .config("sasl.oauthbearer.expected.audience", TokenServer.AUDIENCE)
            .config("sasl.oauthbearer.expected.issuer", TokenServer.ISSUER)
            .start();
  }

  @AfterClass
  public static void stop() throws Exception {
    if (cluster != null) {
      cluster.close();
    }
    issuer.close();
    kerberos.close();
  }

  /**
   * The settings of a client that logs in this way; {@code others} are names and values in turn.
   */
  private static Properties client(String mechanism, String jaas, String... others) {
    Properties settings = new Properties();
    settings.putAll(
        Map.of(
            "bootstrap.servers",
            cluster.bootstrapServers(),
            "security.protocol",
            "SASL_PLAINTEXT",
            "sasl.mechanism",
            mechanism,
            "sasl.jaas.config",
            jaas));
    for (int i = 0; i < others.length; i += 2) {
      settings.put(others[i], others[i + 1]);
    }
    return settings;
  }

  private static Properties withLoginService() {
    return client(
        "OAUTHBEARER",
        OAUTH + " clientId=\"ann\" clientSecret=\"apple\";",
        "sasl.login.callback.handler.class",
        "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler",
        "sasl.oauthbearer.token.endpoint.url",
        issuer.tokenUrl());
  }

  private static Properties withTicket() {
    return client("GSSAPI", kerberos.jaas("ann"), "sasl.kerberos.service.name", "kafka");
  }

  private static Properties with(DelegationToken token) {
    return client(
        "SCRAM-SHA-512",
        "org.apache.kafka.common.security.scram.ScramLoginModule required tokenauth=\"true\""
            + " username=\"%s\" password=\"%s\";"
                .formatted(token.tokenInfo().tokenId(), token.hmacAsBase64String()));
  }

  @Test
  public void everyLoginIsRenewedBeforeItExpires() throws Exception {
    List<Properties> logins = new ArrayList<>(List.of(withLoginService(), withTicket()));
    try (Admin ann = Admin.create(client("PLAIN", PLAIN + ANN))) {
      DelegationToken token = ann.createDelegationToken().delegationToken().get();
      logins.add(with(token));
      for (Properties login : logins) {
        try (Admin admin = Admin.create(login)) {
          Await.until(
              login.get("sasl.mechanism") + " is used again",
              () -> {
                admin.listTopics().names().get();
                return renewals(admin.metrics()) > 0;
              });
        }
      }
      ann.expireDelegationToken(token.hmac()).expiryTimestamp().get();
    }
  }

  @Test
  public void aProducerWritesOnInOrderWhileItLogsInAgain() throws Exception {
    Properties ann = client("PLAIN", PLAIN + ANN);
    TopicPartition numbers = new TopicPartition("numbers", 0);
    int sent = 0;
    try (KafkaProducer<Integer, Integer> producer =
        new KafkaProducer<>(ann, new IntegerSerializer(), new IntegerSerializer())) {
      while (renewals(producer.metrics()) == 0) {
        producer.send(new ProducerRecord<>(numbers.topic(), sent++));
        LockSupport.parkNanos(PAUSE_NANOS);
      }
    }
    List<Integer> read = new ArrayList<>();
    try (KafkaConsumer<Integer, Integer> consumer =
        new KafkaConsumer<>(ann, new IntegerDeserializer(), new IntegerDeserializer())) {
      consumer.assign(List.of(numbers));
      consumer.seekToBeginning(List.of(numbers));
      while (read.size() < sent) {
        consumer.poll(Duration.ofMinutes(1)).forEach(record -> read.add(record.value()));
      }
    }
    assertEquals(IntStream.range(0, sent).boxed().toList(), read);
  }

  private static double renewals(Map<MetricName, ? extends Metric> metrics) {
    return metrics.values().stream()
        .filter(metric -> metric.metricName().name().equals("successful-reauthentication-total"))
        .mapToDouble(metric -> (double) metric.metricValue())
        .sum();
  }

  @Test
  public void aClientUsesATokenOfItsLoginService() throws Exception {
    try (Admin admin = Admin.create(withLoginService())) {
      admin.createTopics(List.of(new NewTopic("oauth", 1, (short) 1))).all().get();
      assertTrue(admin.listTopics().names().get().contains("oauth"));
    }
  }

  @Test
  public void aTicketOfKerberosNamesItsClient() throws Exception {
    try (Admin admin = Admin.create(withTicket())) {
      DelegationToken token = admin.createDelegationToken().delegationToken().get();
      assertEquals("User:ann", token.tokenInfo().ownerAsString());
      admin.expireDelegationToken(token.hmac()).expiryTimestamp().get();
    }
  }

  /** Runs {@code kafka-delegation-tokens} as ann. */
  private static StockTool tool(String... arguments) throws IOException {
    Path config = FILES.newFile().toPath();
    try (Writer out = Files.newBufferedWriter(config)) {
      client("PLAIN", PLAIN + ANN).store(out, null);
    }
    List<String> all = new ArrayList<>(List.of("--bootstrap-server", cluster.bootstrapServers()));
    all.addAll(List.of("--command-config", config.toString()));
    all.addAll(List.of(arguments));
    return StockTool.kafka(
        "org.apache.kafka.tools.DelegationTokenCommand", all.toArray(String[]::new));
  }

  @Test
  public void aDelegationTokenLogsInUntilItsOwnerEndsIt() throws Exception {
    tool("--create", "--max-life-time-period", "-1", "--renewer-principal", "User:bob")
        .printed("User:ann", "User:bob");
    try (Admin ann = Admin.create(client("PLAIN", PLAIN + ANN))) {
      DelegationToken token = ann.describeDelegationToken().delegationTokens().get().get(0);
      String password = token.hmacAsBase64String();
      tool("--describe", "--owner-principal", "User:ann").printed(password);
      try (Admin program = Admin.create(with(token))) {
        program.listTopics().names().get();
        ExecutionException rejection =
            Assert.assertThrows(
                ExecutionException.class,
                () -> program.createDelegationToken().delegationToken().get());
        assertEquals(UnsupportedByAuthenticationException.class, rejection.getCause().getClass());
      }
      tool("--renew", "--renew-time-period", "-1", "--hmac", password).printed("renew");
      tool("--expire", "--expiry-time-period", "-1", "--hmac", password).printed("expire");
      assertEquals(List.of(), ann.describeDelegationToken().delegationTokens().get());
      try (Admin program = Admin.create(with(token))) {
        ExecutionException rejection =
            Assert.assertThrows(ExecutionException.class, () -> program.listTopics().names().get());
        assertEquals(SaslAuthenticationException.class, rejection.getCause().getClass());
      }
    }
  }
}
