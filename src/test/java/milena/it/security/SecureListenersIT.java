package milena.it.security;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertNull;
import static org.junit.Assert.assertTrue;

import akka.actor.ActorSystem;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import akka.testkit.javadsl.TestKit;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import milena.it.client.KafkaJsIT;
import milena.it.fixture.Await;
import milena.it.fixture.Installed;
import milena.it.fixture.StockTool;
import milena.it.fixture.TestBroker;
import milena.node.MilenaNode;
import milena.streams.Brokers;
import milena.streams.ConsumerSettings;
import milena.streams.ProducerSettings;
import milena.streams.Subscriptions;
import milena.streams.javadsl.Consumer;
import milena.streams.javadsl.Producer;
import milena.testing.Slow;
import milena.testing.TestCertificate;
import milena.testing.TestKerberos;
import milena.testing.TestKeys;
import milena.testing.TokenServer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.provider.FileConfigProvider;
import org.apache.kafka.common.errors.SslAuthenticationException;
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

/**
 * Clients in Java, C and Python write and read through a listener for each way to secure one, as
 * ann by each mechanism. Nobody else may.
 */
@Category(Slow.class)
public class SecureListenersIT extends JUnitSuite {
  @ClassRule public static final TemporaryFolder FILES = new TemporaryFolder();

  private static final String MODULES = "org.apache.kafka.common.security.";
  private static final String ANN = " required username=\"ann\" password=\"apple\"";
  private static final ConfigResource BROKER = new ConfigResource(ConfigResource.Type.BROKER, "1");
  private static final String USERS = "listener.name.sasl_ssl.plain.sasl.jaas.config";
  private static HttpClient browser;
  private static final List<Login> LOGINS = new ArrayList<>(List.of(new Login("SSL", "")));

  private static TestKeys keys;
  private static Path trusted;
  private static TokenServer issuer;
  private static TestKerberos kerberos;
  private static MilenaNode node;

  /** A way to log in, which has a topic of its own for each client. */
  private record Login(String protocol, String mechanism) {
    String topic(String client) {
      return client + "-" + protocol + mechanism;
    }

    String address() {
      String[] addresses = node.bootstrapServers().split(",");
      return addresses[List.of("SSL", "SASL_PLAINTEXT", "SASL_SSL").indexOf(protocol)];
    }

    boolean isBy(String other) {
      return mechanism.equals(other);
    }
  }

  @BeforeClass
  public static void start() throws Exception {
    Path directory = FILES.getRoot().toPath();
    TestKeys own =
        TestKeys.make(directory.resolve("node"), "CN=node", "dns:localhost", "ip:127.0.0.1");
    keys = TestKeys.make(directory.resolve("ann"), "CN=ann");
    trusted = TestKeys.asJks(TestKeys.trust(directory.resolve("trusted"), own, keys));
    Files.writeString(directory.resolve("authority.pem"), own.certificateAsPem());
    Files.writeString(directory.resolve("ann.pem"), keys.certificateAsPem());
    Files.writeString(directory.resolve("ann.key"), keys.keyAsPem());
    issuer = new TokenServer();
    kerberos = new TestKerberos(FILES.newFolder().toPath());
    MilenaNode.Builder builder =
        MilenaNode.builder()
            .dataDir(directory.resolve("data"))
            .config(
                "listeners",
                "SSL://localhost:0,SASL_PLAINTEXT://localhost:0,SASL_SSL://localhost:0,"
                    + "CONTROLLER://127.0.0.1:0")
            .config("controller.listener.names", "CONTROLLER")
            .config(
                "listener.security.protocol.map",
                "CONTROLLER:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT,SASL_SSL:SASL_SSL")
            .config("inter.broker.listener.name", "SSL")
            .config("listener.name.ssl.ssl.client.auth", "required")
            .config("ssl.principal.mapping.rules", "RULE:^CN=(.*)$/$1/")
            .config(
                "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer")
            .config("super.users", "User:node;User:ann")
            .config(
                "milena.initial-scram-users",
                "SCRAM-SHA-256=[name=ann,password=apple];SCRAM-SHA-512=[name=ann,password=apple]")
            .config("sasl.oauthbearer.jwks.endpoint.url", issuer.keysUrl())
            .config("sasl.oauthbearer.expected.audience", TokenServer.AUDIENCE)
            .config("sasl.oauthbearer.expected.issuer", TokenServer.ISSUER)
            .config("sasl.kerberos.service.name", "kafka")
            .config("config.providers", "file")
            .config("config.providers.file.class", FileConfigProvider.class.getName())
            .config("config.providers.file.param.allowed.paths", directory.toString())
            .config("milena.http.listener", "127.0.0.1:0");
    Map<String, String> entries =
        Map.of(
            "PLAIN",
            MODULES + "plain.PlainLoginModule required user_ann=\"apple\";",
            "OAUTHBEARER",
            MODULES + "oauthbearer.OAuthBearerLoginModule required;",
            "GSSAPI",
            kerberos.jaas("kafka/localhost"));
    for (String protocol : List.of("SASL_PLAINTEXT", "SASL_SSL")) {
      for (String mechanism :
          List.of("PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", "OAUTHBEARER", "GSSAPI")) {
        LOGINS.add(new Login(protocol, mechanism));
      }
      entries.forEach(
          (mechanism, entry) ->
              builder.config(
                  "listener.name.%s.%s.sasl.jaas.config"
                      .formatted(protocol, mechanism)
                      .toLowerCase(Locale.ROOT),
                  entry));
    }
    builder.config(
        "sasl.enabled.mechanisms", "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512,OAUTHBEARER,GSSAPI");
    store("truststore", trusted).forEach(builder::config);
    store("keystore", TestKeys.asJks(own.file())).forEach(builder::config);
    node = builder.start();
    browser =
        HttpClient.newBuilder()
            .sslContext(TestCertificate.context(store("truststore", trusted)))
            .build();
  }

  @AfterClass
  public static void stop() throws Exception {
    if (node != null) {
      node.close();
    }
    issuer.close();
    kerberos.close();
  }

  // Java.

  @Test
  public void javaClientsLogIn() throws Exception {
    for (Login login : LOGINS) {
      String topic = login.topic("java");
      assertEquals(topic, writeAndRead(java(login), topic));
    }
  }

  @Test
  public void streamsLogIn() throws Exception {
    ActorSystem system = ActorSystem.create("program");
    try {
      for (Login login : LOGINS) {
        String topic = login.topic("streams");
        assertEquals(topic, stream(login.address(), java(login), topic, system));
      }
      Login login = LOGINS.get(0);
      Map<String, Object> distrustful = java(login);
      distrustful.keySet().removeIf(name -> name.startsWith("ssl.truststore"));
      Throwable failure =
          Assert.assertThrows(
              ExecutionException.class, () -> stream(login.address(), distrustful, "any", system));
      assertEquals(SslAuthenticationException.class, failure.getCause().getClass());
    } finally {
      TestKit.shutdownActorSystem(system);
    }
  }

  private static String stream(
      String address, Map<String, Object> client, String topic, ActorSystem system)
      throws Exception {
    try (Brokers brokers = Brokers.connect(address, client)) {
      return Source.single(new ProducerRecord<String, String>(topic, topic))
          .runWith(
              Producer.plainSink(
                  ProducerSettings.create(brokers, new StringSerializer(), new StringSerializer())),
              system)
          .thenCompose(
              written ->
                  Consumer.plainSource(
                          ConsumerSettings.create(
                              brokers, new StringDeserializer(), new StringDeserializer()),
                          Subscriptions.assignmentWithOffset(new TopicPartition(topic, 0), 0))
                      .runWith(Sink.head(), system))
          .toCompletableFuture()
          .get(Await.LIMIT.toSeconds(), TimeUnit.SECONDS)
          .value();
    }
  }

  private static Map<String, Object> java(Login login) throws Exception {
    Map<String, Object> client = new HashMap<>(store("truststore", trusted));
    client.put("bootstrap.servers", login.address());
    client.put("security.protocol", login.protocol());
    if (login.isBy("")) {
      client.putAll(store("keystore", TestKeys.asJks(keys.file())));
      return client;
    }
    client.put("sasl.mechanism", login.mechanism());
    client.put(
        "sasl.jaas.config",
        switch (login.mechanism()) {
          case "PLAIN" -> MODULES + "plain.PlainLoginModule" + ANN + ";";
          case "OAUTHBEARER" ->
              MODULES
                  + "oauthbearer.OAuthBearerLoginModule required clientId=\"ann\""
                  + " clientSecret=\"apple\";";
          case "GSSAPI" -> kerberos.jaas("ann");
          default -> MODULES + "scram.ScramLoginModule" + ANN + ";";
        });
    client.put("sasl.kerberos.service.name", "kafka");
    if (login.isBy("OAUTHBEARER")) {
      client.put("sasl.oauthbearer.token.endpoint.url", issuer.tokenUrl());
      client.put(
          "sasl.login.callback.handler.class",
          MODULES + "oauthbearer.OAuthBearerLoginCallbackHandler");
    }
    return client;
  }

  private static String writeAndRead(Map<String, Object> client, String topic) throws Exception {
    TopicPartition place = new TopicPartition(topic, 0);
    try (KafkaProducer<String, String> producer =
            new KafkaProducer<>(client, new StringSerializer(), new StringSerializer());
        KafkaConsumer<String, String> consumer =
            new KafkaConsumer<>(client, new StringDeserializer(), new StringDeserializer())) {
      producer.send(new ProducerRecord<>(topic, topic)).get();
      consumer.assign(List.of(place));
      consumer.seekToBeginning(List.of(place));
      return consumer.poll(Duration.ofMinutes(1)).iterator().next().value();
    }
  }

  private static Map<String, String> store(String kind, Path file) {
    return Map.of(
        "ssl." + kind + ".type",
        "JKS",
        "ssl." + kind + ".location",
        file.toString(),
        "ssl." + kind + ".password",
        TestKeys.PASSWORD);
  }

  // Passwords in a file.

  /** The console asks the same listener for its users. */
  @Test
  public void aPasswordInAFileChangesWithIt() throws Exception {
    Path passwords = FILES.newFile().toPath();
    Files.writeString(passwords, "bob=banana");
    try (Admin ann = Admin.create(java(new Login("SASL_PLAINTEXT", "SCRAM-SHA-512")))) {
      addBob(ann, passwords + ":bob");
      Await.until("bob is a user", () -> logIn("banana").isPresent());
      String session = logIn("banana").orElseThrow();
      assertTrue(isLoggedIn(session));

      Files.writeString(passwords, "bob=cherry");
      addBob(ann, passwords + ":bob");
      assertFalse(isLoggedIn(session));
      assertEquals(Optional.empty(), logIn("banana"));
      assertTrue(logIn("cherry").isPresent());

      ConfigEntry shown = ann.describeConfigs(List.of(BROKER)).all().get().get(BROKER).get(USERS);
      assertNull(shown.value());
      Throwable rejection =
          Assert.assertThrows(ExecutionException.class, () -> addBob(ann, "/etc/hostname:bob"));
      String reason = USERS + " refers to ${file:/etc/hostname:bob}, which is not there";
      assertTrue(rejection.getMessage(), rejection.getMessage().contains(reason));
    }
  }

  private static void addBob(Admin admin, String place) throws Exception {
    String users =
        MODULES
            + "plain.PlainLoginModule required user_ann=\"apple\" user_bob=\"${file:"
            + place
            + "}\";";
    admin
        .incrementalAlterConfigs(
            Map.of(
                BROKER,
                List.of(
                    new AlterConfigOp(new ConfigEntry(USERS, users), AlterConfigOp.OpType.SET))))
        .all()
        .get();
  }

  /** Gives bob's cookie for the console if the password is right. */
  private static Optional<String> logIn(String password) throws Exception {
    String origin = "https://localhost:" + node.httpAddress().orElseThrow().getPort();
    return browser
        .send(
            HttpRequest.newBuilder(URI.create(origin + "/api/login"))
                .header("Origin", origin)
                .POST(
                    BodyPublishers.ofString(
                        "{\"user\":\"bob\",\"password\":\"%s\"}".formatted(password)))
                .build(),
            BodyHandlers.discarding())
        .headers()
        .firstValue("Set-Cookie");
  }

  private static boolean isLoggedIn(String cookie) throws Exception {
    String origin = "https://localhost:" + node.httpAddress().orElseThrow().getPort();
    return browser
        .send(
            HttpRequest.newBuilder(URI.create(origin + "/api/session"))
                .header("Cookie", cookie.split(";")[0])
                .build(),
            BodyHandlers.ofString())
        .body()
        .contains("\"bob\"");
  }

  // Other languages.

  /**
   * librdkafka, by its Python client. Before version 2.6.1, which Debian doesn't have yet, it can't
   * log in to any Kafka with SCRAM: it sends a wrong nonce.
   */
  @Test
  public void clientsInCLogIn() throws Exception {
    Installed.requireModule("confluent_kafka", "python3-confluent-kafka");
    String kerberosModule = "libsasl2-modules-gssapi-mit";
    Installed.requireFor(kerberosModule, "dpkg", "-s", kerberosModule);
    python(
        "librdkafka",
        login -> !login.mechanism().startsWith("SCRAM"),
        login -> {
          Map<String, Object> client = new HashMap<>();
          client.put("bootstrap.servers", login.address());
          client.put("security.protocol", login.protocol());
          client.put("ssl.ca.location", file("authority.pem"));
          if (login.isBy("")) {
            client.put("ssl.certificate.location", file("ann.pem"));
            client.put("ssl.key.location", file("ann.key"));
          } else {
            client.put("sasl.mechanism", login.mechanism());
            client.put("sasl.username", "ann");
            client.put("sasl.password", "apple");
            client.put("sasl.kerberos.min.time.before.relogin", 0); // else it wants kinit
          }
          return client;
        });
  }

  @Test
  public void clientsInPythonLogIn() throws Exception {
    Installed.requireModule("kafka", "python3-kafka");
    Installed.requireModule("gssapi", "python3-gssapi");
    python(
        "kafka-python",
        login -> true,
        login -> {
          Map<String, Object> client = new HashMap<>();
          client.put("bootstrap_servers", login.address());
          client.put("security_protocol", login.protocol());
          client.put("ssl_cafile", file("authority.pem"));
          if (login.isBy("")) {
            client.put("ssl_certfile", file("ann.pem"));
            client.put("ssl_keyfile", file("ann.key"));
          } else {
            client.put("sasl_mechanism", login.mechanism());
            client.put("sasl_plain_username", "ann");
            client.put("sasl_plain_password", "apple");
            client.put("sasl_kerberos_service_name", "kafka");
          }
          return client;
        });
  }

  private static void python(
      String library, Predicate<Login> knows, Function<Login, Map<String, Object>> settings)
      throws Exception {
    List<String> command = new ArrayList<>(List.of("env"));
    command.addAll(kerberos.environment());
    String script = TestBroker.PROJECT.resolve("src/test/python/logins.py").toString();
    command.addAll(List.of(Installed.PYTHON, script, library));
    logIn(library, knows, settings, command);
  }

  /** kafkajs, which knows no Kerberos. */
  @Test
  public void clientsInJavaScriptLogIn() throws Exception {
    KafkaJsIT.kafkaJsIsInstalled();
    logIn(
        "kafkajs",
        login -> !login.isBy("GSSAPI"),
        login -> {
          Map<String, Object> client = new HashMap<>();
          client.put("brokers", List.of(login.address()));
          if (!login.protocol().equals("SASL_PLAINTEXT")) {
            client.put(
                "ssl",
                Map.of(
                    "ca", read("authority.pem"), "cert", read("ann.pem"), "key", read("ann.key")));
          }
          if (!login.isBy("")) {
            client.put(
                "sasl",
                Map.of("mechanism", login.mechanism(), "username", "ann", "password", "apple"));
          }
          return client;
        },
        List.of(
            "env",
            "NODE_PATH=" + KafkaJsIT.MODULES.resolve("node_modules"),
            "node",
            TestBroker.PROJECT.resolve("src/test/node/logins.js").toString()));
  }

  private static String file(String name) {
    return FILES.getRoot().toPath().resolve(name).toString();
  }

  private static String read(String name) {
    try {
      return Files.readString(Path.of(file(name)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Runs a script that logs in by each of the settings.
   *
   * @param knows which logins the client library has
   */
  private static void logIn(
      String library,
      Predicate<Login> knows,
      Function<Login, Map<String, Object>> settings,
      List<String> script)
      throws Exception {
    List<String> topics = new ArrayList<>();
    List<Map<String, Object>> clients = new ArrayList<>();
    for (Login login : LOGINS.stream().filter(knows).toList()) {
      Map<String, Object> client = settings.apply(login);
      client.put("topic", login.topic(library));
      if (login.isBy("OAUTHBEARER")) {
        client.put("token_url", issuer.tokenUrl());
      }
      topics.add(login.topic(library));
      clients.add(client);
    }
    StockTool done = StockTool.run(new ObjectMapper().writeValueAsString(clients), script);
    assertEquals(topics, done.lines());
  }
}
