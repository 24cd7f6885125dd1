package milena.it.encryption;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static milena.common.config.LogConfig.ENCRYPTION_KEY;
import static milena.encryption.runtime.KeySettings.KEY_FILE;
import static milena.encryption.runtime.KeySettings.UNWRAP;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.AppenderBase;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import milena.encryption.runtime.TestKeys;
import milena.it.fixture.Await;
import milena.it.fixture.Read;
import milena.it.fixture.Rejection;
import milena.it.fixture.StockTool;
import milena.it.fixture.ToolProcess;
import milena.node.MilenaNode;
import milena.node.Warnings;
import milena.testing.Slow;
import milena.testkit.MilenaCluster;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.Before;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;
import org.slf4j.LoggerFactory;

/** Keys as an operator meets them: in files, behind a KMS, in the tools, and when they are gone. */
@Category(Slow.class)
public class KeysIT extends JUnitSuite {
  private static final String CARD = "card 4111-1111-1111-1111";
  private static final HttpClient HTTP = HttpClient.newHttpClient();

  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  private Path root;

  @Before
  public void findDirectory() {
    root = folder.getRoot().toPath();
  }

  @Test
  public void aKeyFromItsMakingToItsErasure() throws Exception {
    Path first = root.resolve("keys-1");
    Path second = root.resolve("keys-2");
    milena("keys", "new", "other", "--key-file", second).printed("not wrapped");
    Files.copy(second, first);
    milena("keys", "new", "shop-1", "--key-file", first).printed("Added the key shop-1");
    assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(first)));
    assertTrue(milena("keys", "new", "shop-1", "--key-file", first).errors().contains("already"));
    Path link = Files.createSymbolicLink(root.resolve("link"), root.resolve("unmounted/keys"));
    assertTrue(
        milena("keys", "new", "a", "--key-file", link).errors().contains("can't be written"));
    try (MilenaCluster cluster =
            MilenaCluster.builder()
                .nodes(2)
                .config(1, KEY_FILE, first.toString())
                .config(2, KEY_FILE, second.toString())
                .config(1, ENCRYPTION_KEY, "other")
                .config("milena.http.listener", "127.0.0.1:0")
                .directory(root.resolve("cluster"))
                .start();
        Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()));
        Warnings warnings = new Warnings("milena")) {
      String servers = cluster.bootstrapServers();
      List<NewTopic> cards =
          List.of(new NewTopic("cards", 1, (short) 2).configs(Map.of(ENCRYPTION_KEY, "shop-1")));
      String rejection =
          Rejection.of(
                  InvalidConfigurationException.class,
                  admin.createTopics(cards, new CreateTopicsOptions().validateOnly(true)).all())
              .getMessage();
      assertTrue(rejection, rejection.contains("brokers: 2."));

      String onlyOther = Files.readString(second);
      Files.writeString(second, Files.readString(first));
      Await.until(
          "both have the key",
          () ->
              !admin
                  .createTopics(cards)
                  .all()
                  .toCompletionStage()
                  .handle((done, failure) -> failure != null)
                  .toCompletableFuture()
                  .get());
      write(servers, "cards");
      assertTrue(get(cluster.node(1), "/api/topic?name=cards").contains("\"shop-1\""));

      String both = Files.readString(first);
      Files.writeString(first, "");
      Files.writeString(second, onlyOther);
      Await.until(
          "both say so",
          () ->
              !warnings.containing("it has no keys").isEmpty()
                  && !warnings.containing("unencrypted, but").isEmpty()
                  && !warnings.containing("Broker 2 keeps it in memory").isEmpty());
      assertEquals(0, missingKeys(cluster.node(1)));
      assertEquals(0, missingKeys(cluster.node(2)));
      assertTrue(get(cluster.node(2), "/health/ready").startsWith("200"));
      String health = milena("cluster", "health", "-b", servers).output();
      assertTrue(health, health.contains("is no longer in " + second));
      assertTrue(health, health.contains("unencrypted, but broker 1 with the key other"));
      Files.writeString(second, both);
      write(servers, "cards");
      assertEquals(List.of(CARD, CARD), read(servers, "cards"));
      assertEquals(1, warnings.containing("it has no keys").size());

      Files.writeString(first, both);
      milena("keys", "erase", "shop-1", "--key-file", first).printed("Erased the key shop-1");
      milena("keys", "erase", "shop-1", "--key-file", second).succeeded();
      Await.until("both have erased it", () -> warnings.containing("is erased on").size() == 2);
      assertEquals(List.of(), read(servers, "cards"));
      milena("log", "keys", root.resolve("cluster"), "--key-file", first)
          .printed("cards", "shop-1 (erased)");
    }
  }

  @Test
  public void aBackupIsEncryptedAndItsClusterStartsWithoutTheKms() throws Exception {
    Path keys = Files.writeString(root.resolve("keys"), "shop-1 = " + TestKeys.base64(1));
    Path backup = root.resolve("backup");
    Path old = config("old", KEY_FILE + "=" + keys, ENCRYPTION_KEY + "=shop-1");
    try (MilenaNode node = MilenaNode.builder().configFile(old).start()) {
      String servers = node.bootstrapServers();
      write(servers, "cards");
      StockTool rejected = milena("backup", backup, "-b", servers);
      assertEquals(1, rejected.exitCode());
      assertTrue(rejected.errors(), rejected.errors().contains("their copy would not be: cards."));
      assertFalse(Files.exists(backup));
      milena("backup", backup, "-b", servers, "--plaintext").printed("Copied 1 new");
      String exposure =
          milena(
                  "restore",
                  backup,
                  "--config",
                  config("exposed", KEY_FILE + "=" + keys, ENCRYPTION_KEY + "=shop-1"))
              .errors();
      assertTrue(exposure, exposure.contains("are unencrypted: cards."));
      assertFalse(hasCard(root.resolve("exposed")));
      assertTrue(hasCard(backup));
      StockTool encrypted =
          milena("backup", backup, "-b", servers, "--key", "shop-1", "--key-file", keys);
      encrypted.printed("Copied 1 new");
      assertEquals("", encrypted.errors());
      milena("backup", backup, "-b", servers, "--key", "shop-1", "--config", old)
          .printed("Copied 0 new");
      String rejection = milena("backup", backup, "-b", servers, "--plaintext").errors();
      assertTrue(rejection, rejection.contains("has an encrypted copy"));
    }
    assertFalse(hasCard(backup) || hasCard(root.resolve("old")));
    String id = TestKeys.key(1).id().toString();
    milena("log", "verify", backup).printed("all valid");
    milena("log", "keys", backup).printed("cards", id);
    milena("log", "show", backup, "--records").printed("key_id " + id, "name a --key-file");
    milena("log", "show", backup, "--records", "--key-file", keys).printed(CARD);
    restoreBehindKms(backup);
  }

  /** The KMS is a script that works while a file exists, and repeats its input when it fails. */
  private void restoreBehindKms(Path backup) throws Exception {
    String wrapped = "wrapped-and-secret";
    Path response = root.resolve("answer");
    Path kms =
        Files.writeString(
            root.resolve("kms"), "cat %s || { tee /dev/stderr; exit 3; }".formatted(response));
    Path keys = Files.writeString(root.resolve("wrapped"), "shop-1 = wrapped " + wrapped);
    Path config = config("new", KEY_FILE + "=" + keys, UNWRAP + "=exec:sh " + kms);
    milena("restore", backup, "--config", config).printed("need a key file");
    try (WholeLog log = new WholeLog();
        MilenaNode node = MilenaNode.builder().configFile(config).start();
        Admin admin = Admin.create(Map.of("bootstrap.servers", node.bootstrapServers()))) {
      write(node.bootstrapServers(), "plain");
      Await.until("the log has the reason", () -> log.text.toString().contains("exit code 3"));
      String ready = get(node, "/health/ready");
      assertTrue(ready, ready.startsWith("503") && ready.contains("shop-1: the command failed"));
      assertEquals(1, missingKeys(node));

      Files.writeString(response, TestKeys.base64(1));
      Await.until("it is ready", () -> get(node, "/health/ready").startsWith("200"));
      Files.delete(response);
      assertEquals(List.of(CARD), read(node.bootstrapServers(), "cards"));
      assertEquals(0, missingKeys(node));

      ConfigResource broker = new ConfigResource(ConfigResource.Type.BROKER, "1");
      String shown =
          ready
              + get(node, "/metrics")
              + admin.describeConfigs(List.of(broker)).all().get()
              + log.text;
      assertFalse(shown.contains(wrapped) || shown.contains(TestKeys.base64(1)));
    }
  }

  /** All that Milena's classes log, down to TRACE. */
  private static final class WholeLog extends AppenderBase<ILoggingEvent> implements AutoCloseable {
    private final Logger logger = (Logger) LoggerFactory.getLogger("milena");
    private final Level before = logger.getLevel();
    private final StringBuffer text = new StringBuffer();

    WholeLog() {
      start();
      logger.addAppender(this);
      logger.setLevel(Level.TRACE);
    }

    @Override
    protected void append(ILoggingEvent event) {
      text.append(event.getFormattedMessage());
      text.append(ThrowableProxyUtil.asString(event.getThrowableProxy()));
    }

    @Override
    public void close() {
      logger.setLevel(before);
      logger.detachAppender(this);
    }
  }

  private Path config(String name, String... more) throws IOException {
    Stream<String> node =
        Stream.of(
            "process.roles=broker,controller",
            "node.id=1",
            "listeners=PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
            "controller.listener.names=CONTROLLER",
            "controller.quorum.voters=1@127.0.0.1:0",
            "milena.http.listener=127.0.0.1:0",
            "log.dirs=" + root.resolve(name));
    return Files.write(
        root.resolve(name + ".properties"), Stream.concat(node, Stream.of(more)).toList());
  }

  static StockTool milena(Object... arguments) {
    return ToolProcess.milena("", Stream.of(arguments).map(String::valueOf).toArray(String[]::new));
  }

  static void write(String servers, String topic) throws Exception {
    Map<String, Object> settings = Map.of("bootstrap.servers", servers);
    try (var producer =
        new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
      producer.send(new ProducerRecord<>(topic, CARD)).get();
    }
  }

  static List<String> read(String servers, String topic) {
    Map<String, Object> settings = Map.of("bootstrap.servers", servers, "fetch.max.wait.ms", 20);
    try (var consumer =
        new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      return Read.values(Read.all(consumer, Read.partitions(topic, 1)));
    }
  }

  /** The status and the body. */
  static String get(MilenaNode node, String path) throws Exception {
    URI address =
        URI.create("http://127.0.0.1:" + node.httpAddress().orElseThrow().getPort() + path);
    HttpResponse<String> response =
        HTTP.send(HttpRequest.newBuilder(address).build(), HttpResponse.BodyHandlers.ofString());
    return response.statusCode() + " " + response.body();
  }

  private static int missingKeys(MilenaNode node) throws Exception {
    String name = "milena_encryption_keys_missing ";
    String line =
        get(node, "/metrics").lines().filter(each -> each.startsWith(name)).findAny().orElseThrow();
    return (int) Double.parseDouble(line.substring(name.length()));
  }

  private static boolean hasCard(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        // Compression leaves the beginning of a first record as it is.
        if (Files.readString(file, ISO_8859_1).contains("card 41")) {
          return true;
        }
      }
    }
    return false;
  }
}
