package milena.node;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import milena.it.registry.RegistryCalls;
import milena.testing.TestCertificate;
import milena.testing.TokenServer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * A cluster of one broker that restarts on the same data with any security settings. Its records,
 * and the names that an intruder can't guess, contain {@link #SECRET}.
 */
final class PlantedCluster implements AutoCloseable {
  static final String SECRET = "planted";
  static final String GUESSED_TOPIC = "orders";
  static final String GUESSED_GROUP = "billing";
  static final String PASSWORD = "pear";
  static final int BROKER_ID = 1;

  /** A super user, and a user without ACLs. */
  static final String ROOT = "root";

  static final String NOBODY = "nobody";

  private static final String MODULES = "org.apache.kafka.common.security.";

  /** How the clients' listener is secured. */
  enum Listener {
    PLAINTEXT("PLAINTEXT", "", false),
    TLS("SSL", "", false),
    CERTIFICATES("SSL", "", true),
    PLAIN("SASL_PLAINTEXT", "PLAIN", false),
    SCRAM_OVER_TLS("SASL_SSL", "SCRAM-SHA-512", false),
    TOKENS_OVER_TLS("SASL_SSL", "OAUTHBEARER", false),
    PLAIN_AND_CERTIFICATES("SASL_SSL", "PLAIN", true);

    final String protocol;
    final String mechanism;
    final boolean needsCertificate;

    Listener(String protocol, String mechanism, boolean needsCertificate) {
      this.protocol = protocol;
      this.mechanism = mechanism;
      this.needsCertificate = needsCertificate;
    }

    boolean usesTls() {
      return protocol.endsWith("SSL");
    }

    boolean authenticates() {
      return needsCertificate || !mechanism.isEmpty();
    }
  }

  /**
   * @param betweenBrokers the protocol of a further listener, which is the first in the settings
   */
  record Security(
      Listener clients, boolean hasAuthorizer, String betweenBrokers, String betweenNodes) {
    static final Security NONE = new Security(Listener.PLAINTEXT, false, "PLAINTEXT", "PLAINTEXT");
  }

  final TestCertificate authority = TestCertificate.authority("CN=authority");
  private final TestCertificate own =
      authority.issue("CN=node", TestCertificate.names("localhost", "127.0.0.1"));
  private final Path directory;
  private final boolean hasOwnController;
  private final TokenServer issuer;
  private final int controllerPort = FreePorts.some(1).get(0);
  private final List<MilenaNode> nodes = new ArrayList<>();

  /**
   * @param hasOwnController whether the controller is another node than the broker
   */
  PlantedCluster(Path directory, boolean hasOwnController, TokenServer issuer) throws Exception {
    this.directory = directory;
    this.hasOwnController = hasOwnController;
    this.issuer = issuer;
    restart(new Security(Listener.PLAINTEXT, true, "PLAINTEXT", "PLAINTEXT"), true);
    plant();
  }

  private void plant() throws Exception {
    try (Admin admin = admin();
        var producer =
            new KafkaProducer<>(
                Map.of("bootstrap.servers", clients(), "client.id", SECRET + "-client"),
                new StringSerializer(),
                new StringSerializer())) {
      for (String topic : List.of(GUESSED_TOPIC, SECRET + "-topic")) {
        admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1))).all().get();
        producer.send(new ProducerRecord<>(topic, SECRET + "-key", SECRET + "-value")).get();
        var offsets = Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(0));
        for (String group : List.of(GUESSED_GROUP, SECRET + "-group")) {
          admin.alterConsumerGroupOffsets(group, offsets).all().get();
        }
        String schema = "{\"type\":\"fixed\",\"size\":1,\"name\":\"" + SECRET + "\"}";
        registry().register(topic + "-value", Map.of("schema", schema));
      }
      var scram = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 4096);
      for (String user : List.of(ROOT, NOBODY, SECRET + "-user")) {
        var upsertion = new UserScramCredentialUpsertion(user, scram, PASSWORD);
        admin.alterUserScramCredentials(List.of(upsertion)).all().get();
      }
      var acl =
          new AclBinding(
              new ResourcePattern(ResourceType.TOPIC, GUESSED_TOPIC, PatternType.LITERAL),
              new AccessControlEntry(
                  "User:" + SECRET + "-user", "*", AclOperation.READ, AclPermissionType.ALLOW));
      admin.createAcls(List.of(acl)).all().get();
    }
  }

  /** Restarts without security, and returns all that a request could have changed. */
  Map<String, Object> contents() throws Exception {
    restart(Security.NONE);
    Map<String, Object> contents = new TreeMap<>();
    try (Admin admin = admin()) {
      for (String topic : admin.listTopics().names().get()) {
        TopicPartition first = new TopicPartition(topic, 0);
        for (OffsetSpec end : List.of(OffsetSpec.earliest(), OffsetSpec.latest())) {
          contents.put(
              topic + " " + end.getClass().getSimpleName(),
              admin.listOffsets(Map.of(first, end)).partitionResult(first).get().offset());
        }
        contents.put(topic, changedSettings(admin, ConfigResource.Type.TOPIC, topic));
      }
      contents.put("broker", changedSettings(admin, ConfigResource.Type.BROKER, "" + BROKER_ID));
      contents.put(
          GUESSED_GROUP,
          admin.listConsumerGroupOffsets(GUESSED_GROUP).partitionsToOffsetAndMetadata().get());
    }
    return contents;
  }

  private static List<String> changedSettings(Admin admin, ConfigResource.Type type, String name)
      throws ExecutionException, InterruptedException {
    ConfigResource resource = new ConfigResource(type, name);
    return admin.describeConfigs(List.of(resource)).all().get().get(resource).entries().stream()
        .filter(each -> each.source().name().startsWith("DYNAMIC"))
        .map(each -> each.name() + "=" + each.value())
        .toList();
  }

  private RegistryCalls registry() {
    return new RegistryCalls(broker().schemaRegistryUrl());
  }

  private Admin admin() {
    return Admin.create(Map.of("bootstrap.servers", clients()));
  }

  private String clients() {
    return broker().bootstrapServers("CLIENTS");
  }

  /** The reasons why the broker would not start with these settings. */
  List<String> problems(Security security) throws GeneralSecurityException {
    return builder(BROKER_ID, security, false).check().problems();
  }

  void restart(Security security) throws GeneralSecurityException {
    // Kafka needs that super user for a PLAINTEXT controller listener, so many files have it.
    restart(security, security.clients().authenticates());
  }

  private void restart(Security security, boolean trustsAnonymous) throws GeneralSecurityException {
    close();
    MilenaNode.Builder broker = builder(BROKER_ID, security, trustsAnonymous);
    Optional<CompletableFuture<MilenaNode>> controller = Optional.empty();
    if (hasOwnController) {
      controller = Optional.of(CompletableFuture.supplyAsync(builder(2, security, false)::start));
    }
    try {
      nodes.add(broker.start());
    } finally {
      controller.ifPresent(each -> nodes.add(each.join()));
    }
  }

  private MilenaNode.Builder builder(int id, Security security, boolean trustsAnonymous)
      throws GeneralSecurityException {
    boolean isBroker = id == BROKER_ID;
    boolean isController = !isBroker || !hasOwnController;
    List<String> listeners = new ArrayList<>();
    Map<String, String> settings = new HashMap<>(own.settings());
    if (isBroker) {
      listeners.add("BROKERS://127.0.0.1:0,CLIENTS://127.0.0.1:0");
      settings.putAll(ofBroker(security.clients()));
    }
    if (isController) {
      listeners.add("CONTROLLER://127.0.0.1:" + controllerPort);
    }
    settings.put("node.id", "" + id);
    settings.put(
        "process.roles", isBroker ? isController ? "broker,controller" : "broker" : "controller");
    settings.put("listeners", String.join(",", listeners));
    settings.put("controller.listener.names", "CONTROLLER");
    settings.put(
        "controller.quorum.voters",
        (hasOwnController ? 2 : BROKER_ID) + "@127.0.0.1:" + controllerPort);
    settings.put(
        "listener.security.protocol.map",
        "BROKERS:%s,CLIENTS:%s,CONTROLLER:%s"
            .formatted(
                security.betweenBrokers(), security.clients().protocol, security.betweenNodes()));
    settings.put("sasl.mechanism.controller.protocol", "PLAIN");
    settings.put("listener.name.controller.sasl.enabled.mechanisms", "PLAIN");
    settings.put(
        "listener.name.controller.plain.sasl.jaas.config",
        MODULES + "plain.PlainLoginModule required username=node password=fig user_node=fig;");
    settings.put("milena.http.listener", "127.0.0.1:0");
    if (security.hasAuthorizer()) {
      settings.put(
          "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
      settings.put(
          "super.users",
          "User:root;User:CN=root;User:CN=node" + (trustsAnonymous ? ";User:ANONYMOUS" : ""));
    }
    MilenaNode.Builder builder = MilenaNode.builder().dataDir(directory.resolve("node-" + id));
    settings.forEach(builder::config);
    return builder;
  }

  private Map<String, String> ofBroker(Listener clients) {
    String prefix = "listener.name.clients.";
    Map<String, String> settings = new HashMap<>();
    settings.put("inter.broker.listener.name", "BROKERS");
    settings.put("offsets.topic.num.partitions", "1");
    settings.put("offsets.topic.replication.factor", "1");
    settings.put("milena.remote.port", "0");
    settings.put("milena.http.write", "true");
    settings.put("milena.rest.listener", "127.0.0.1:0");
    settings.put(prefix + "ssl.client.auth", clients.needsCertificate ? "required" : "none");
    if (!clients.mechanism.isEmpty()) {
      settings.put(prefix + "sasl.enabled.mechanisms", clients.mechanism);
    }
    settings.put(
        prefix + "plain.sasl.jaas.config",
        MODULES + "plain.PlainLoginModule required user_root=pear user_nobody=pear;");
    settings.put(
        prefix + "oauthbearer.sasl.jaas.config",
        MODULES + "oauthbearer.OAuthBearerLoginModule required;");
    settings.put("sasl.oauthbearer.jwks.endpoint.url", issuer.keysUrl());
    settings.put("sasl.oauthbearer.expected.audience", TokenServer.AUDIENCE);
    settings.put("sasl.oauthbearer.expected.issuer", TokenServer.ISSUER);
    return settings;
  }

  MilenaNode broker() {
    return nodes.get(0);
  }

  List<MilenaNode> nodes() {
    return nodes;
  }

  /** The ports that speak Kafka's protocol or Akka's, apart from the inter-broker listener. */
  List<InetSocketAddress> binaryPorts() {
    List<String> addresses = new ArrayList<>(List.of(clients()));
    nodes.forEach(node -> addresses.add(node.memberAddress()));
    return addresses.stream()
        .map(each -> Integer.parseInt(each.substring(each.lastIndexOf(':') + 1)))
        .map(port -> new InetSocketAddress("127.0.0.1", port))
        .toList();
  }

  @Override
  public void close() {
    nodes.forEach(MilenaNode::close);
    nodes.clear();
  }
}
