package milena.node.network;

import static milena.node.network.TlsSetup.BROKER;
import static milena.node.network.TlsSetup.CLIENT;
import static milena.node.network.TlsSetup.CONTROLLER;
import static milena.node.network.TlsSetup.OTHER_BROKER;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import milena.common.config.BrokerConfig;
import milena.common.config.QuorumConfig.Address;
import milena.common.config.SettingsException;
import milena.kafka.authentication.SecureListener;
import milena.kafka.authentication.TrialHandshake;
import milena.kafka.server.NodeConnections.Peer;
import milena.node.network.TlsSetup.Choice;
import milena.testing.Extended;
import milena.testing.SeedRule;
import milena.testing.Slow;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.network.ConnectionMode;
import org.apache.kafka.common.security.ssl.SslFactory;
import org.junit.After;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/**
 * Compares each kind of listener with Kafka's own TLS classes, over generated set-ups. Handshakes
 * run in memory. {@code -Dtls.setups} sets the number of random combinations.
 */
@Category(Slow.class)
public class TlsMatrixTest extends JUnitSuite {
  private static final String REJECTED = "rejected";
  private static final Pattern ADVICE = Pattern.compile("[Aa]dd (.*?) to super.users");
  private static final ConfigDef KAFKA =
      new ConfigDef()
          .withClientSslSupport()
          .define("ssl.client.auth", ConfigDef.Type.STRING, "none", ConfigDef.Importance.LOW, "");

  @Rule public final TemporaryFolder files = new TemporaryFolder();
  @Rule public final SeedRule seeds = new SeedRule();

  private final Properties systemProperties = (Properties) System.getProperties().clone();
  private final List<String> differences = new ArrayList<>();
  private final List<AutoCloseable> open = new ArrayList<>();
  private TlsSetup setup;

  @After
  public void restoreTheDefaultTruststore() {
    System.setProperties(systemProperties);
  }

  @Test
  public void eachOptionWorksAsInKafka() throws Exception {
    for (Choice choice : EnumSet.complementOf(EnumSet.of(Choice.CLIENT_AUTH))) {
      for (String option : choice.options.subList(1, choice.options.size())) {
        // Without client certificates, the native library serves, and Kafka accepts more.
        boolean formsCluster = compare(Map.of(choice, option, Choice.CLIENT_AUTH, "none"));
        if (!formsCluster && !option.equals("DSA")) { // some JDKs disable DSA
          differences.add("Kafka rejects " + option + ", so it tests nothing");
        }
        if (choice != Choice.NAMES && choice != Choice.SETTING && choice != Choice.CHAIN) {
          compare(Map.of(choice, option));
        }
      }
    }
    assertTrue(String.join("\n", differences), differences.isEmpty());
  }

  @Test
  @Category(Extended.Parity.class)
  public void combinationsWorkAsInKafka() throws Exception {
    Random random = seeds.random();
    for (int i = 0; i < Integer.getInteger("tls.setups", 15); i++) {
      Map<Choice, String> choices = new EnumMap<>(Choice.class);
      for (Choice each : Choice.values()) {
        choices.put(each, each.options.get(random.nextInt(each.options.size())));
      }
      compare(choices);
    }
    assertTrue(String.join("\n", differences), differences.isEmpty());
  }

  /** Returns whether Kafka's brokers can connect to their controller. */
  private boolean compare(Map<Choice, String> choices) throws Exception {
    setup = new TlsSetup(choices, files.getRoot().toPath());
    List<Runnable> listeners =
        new ArrayList<>(List.of(this::clientListener, this::interBrokerListener));
    boolean formsCluster =
        Stream.of(BROKER, OTHER_BROKER)
            .noneMatch(id -> inKafka(id, CONTROLLER, false).equals(REJECTED));
    if (formsCluster) {
      listeners.add(this::controllerListener);
    }
    for (Runnable listener : listeners) {
      try {
        listener.run();
      } catch (AssertionError | RuntimeException e) {
        differences.add(choices + ": " + e);
      }
    }
    while (!open.isEmpty()) {
      open.remove(0).close();
    }
    return formsCluster;
  }

  private void clientListener() {
    assertEquals(
        "client listener",
        inKafka(CLIENT, BROKER, false),
        principal(() -> kafkaClient(CLIENT, BROKER), () -> server(listener(BROKER, false))));
  }

  private void interBrokerListener() {
    String expected = inKafka(OTHER_BROKER, BROKER, true);
    assertEquals(
        "inter-broker listener",
        expected,
        principal(
            () ->
                listener(OTHER_BROKER, true)
                    .client()
                    .engine(setup.host(BROKER), 9092)
                    .orElseThrow(),
            () -> server(listener(BROKER, true))));
    if (expected.startsWith("CN=") && setup.is(Choice.PROTOCOL, "SSL")) {
      assertEquals(
          "own principal",
          expected,
          listener(OTHER_BROKER, true).ownPrincipal().orElseThrow().getName());
    }
  }

  /** Nodes connect in all directions, with no other change than the entries that they advise. */
  private void controllerListener() {
    List<Integer> ids = List.of(CONTROLLER, BROKER, OTHER_BROKER);
    String superUsers =
        setup.is(Choice.NAMES, "shared") && !setup.is(Choice.EXTENSIONS, "by role")
            ? ""
            : ids.stream()
                .map(id -> node(id, "").ownRemedy())
                .flatMap(warning -> ADVICE.matcher(warning).results())
                .map(advice -> advice.group(1).translateEscapes())
                .collect(Collectors.joining(";"));
    Map<Integer, NodeSecurity> nodes = new HashMap<>();
    ids.forEach(id -> nodes.put(id, node(id, superUsers)));
    for (int from : ids) {
      int to = from % ids.size() + 1;
      SSLEngine client = nodes.get(from).client().engine(setup.host(to), 9093).orElseThrow();
      SSLEngine server = server(nodes.get(to).listener());
      Optional<String> failure = TrialHandshake.between(client, server).failure();
      if (setup.is(Choice.PROTOCOL, "SSL")) {
        failure =
            failure
                .or(
                    () ->
                        nodes
                            .get(from)
                            .rejection(client.getSession(), new Address(setup.host(to), 9093)))
                .or(() -> nodes.get(to).rejection(peer(server)));
      }
      assertEquals("node " + from + " to " + to, Optional.empty(), failure);
    }
    NodeSecurity controller = nodes.get(CONTROLLER);
    SSLEngine server = server(controller.listener());
    assertTrue(
        "a client joins as a node",
        principal(() -> kafkaClient(CLIENT, CONTROLLER), () -> server).equals(REJECTED)
            || controller.rejection(peer(server)).isPresent());
  }

  private static Peer peer(SSLEngine server) {
    return new Peer(null, server.getSession(), InetAddress.getLoopbackAddress());
  }

  private static String principal(Supplier<SSLEngine> client, Supplier<SSLEngine> server) {
    try {
      TrialHandshake result = TrialHandshake.between(client.get(), server.get());
      return result.failure().isPresent() ? REJECTED : result.clientSubject().orElse("ANONYMOUS");
    } catch (KafkaException | SettingsException atStartup) {
      return REJECTED;
    }
  }

  private String inKafka(int from, int to, boolean betweenBrokers) {
    return principal(
        () -> {
          if (betweenBrokers) {
            kafka(from, ConnectionMode.SERVER, true); // the connecting broker must start, too
          }
          return kafkaClient(from, to);
        },
        () -> kafka(to, ConnectionMode.SERVER, betweenBrokers).createSslEngine("127.0.0.1", 1));
  }

  private SSLEngine kafkaClient(int from, int to) {
    return kafka(from, ConnectionMode.CLIENT, false).createSslEngine(setup.host(to), 9092);
  }

  private SslFactory kafka(int id, ConnectionMode mode, boolean betweenBrokers) {
    boolean ignoresClientAuth =
        setup.is(Choice.PROTOCOL, "SASL_SSL") && setup.is(Choice.SCOPE, "node");
    SslFactory factory = new SslFactory(mode, ignoresClientAuth ? "none" : null, betweenBrokers);
    factory.configure(KAFKA.parse(setup.settings(id)));
    return factory;
  }

  private static SSLEngine server(SecureListener listener) {
    return listener.engine("127.0.0.1", 1).orElseThrow();
  }

  private SecureListener listener(int id, boolean betweenBrokers) {
    SecureListener listener =
        new SecureListener(
            config(id, "").security().get("DATA"), betweenBrokers, new CompletableFuture<>());
    open.add(listener);
    return listener;
  }

  private NodeSecurity node(int id, String superUsers) {
    BrokerConfig config = config(id, superUsers);
    NodeSecurity node =
        new NodeSecurity(config, config.quorum().voters(), new CompletableFuture<>());
    open.add(node);
    return node;
  }

  private BrokerConfig config(int id, String superUsers) {
    Map<String, String> given = new HashMap<>();
    given.put("node.id", "" + id);
    given.put("process.roles", id == CONTROLLER ? "controller" : "broker");
    given.put("listeners", id == CONTROLLER ? "CONTROLLER://:9093" : "DATA://:9092");
    given.put("controller.listener.names", "CONTROLLER");
    given.put("inter.broker.listener.name", "DATA");
    given.put("controller.quorum.voters", "1@" + new Address(setup.host(CONTROLLER), 9093));
    given.put(
        "listener.security.protocol.map",
        "DATA:%s,CONTROLLER:%<s".formatted(setup.get(Choice.PROTOCOL)));
    given.put("super.users", superUsers);
    given.put("sasl.enabled.mechanisms", "PLAIN");
    given.put("sasl.mechanism.inter.broker.protocol", "PLAIN");
    given.put("sasl.mechanism.controller.protocol", "PLAIN");
    for (String listener : List.of("listener.name.data.", "listener.name.controller.")) {
      String prefix = setup.is(Choice.SCOPE, "listener") ? listener : "";
      setup.settings(id).forEach((name, value) -> given.put(prefix + name, value));
      given.put(
          listener + "plain.sasl.jaas.config",
          "org.apache.kafka.common.security.plain.PlainLoginModule required username=a password=b;");
    }
    return BrokerConfig.parse(given).config();
  }
}
