package milena.it.mirror;

import static milena.it.mirror.MirrorCommandsIT.assertFails;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import milena.broker.raft.RaftSettings;
import milena.encryption.runtime.TestKeys;
import milena.it.fixture.Await;
import milena.it.fixture.StockTool;
import milena.it.fixture.ToolProcess;
import milena.kafka.api.changes.ChangeLog;
import milena.testing.LogLines;
import milena.testing.Slow;
import milena.testkit.MilenaCluster;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Utils;
import org.junit.BeforeClass;
import org.junit.ClassRule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;
import org.slf4j.Logger;

/** Credentials and ACLs on both sides of a mirror. */
@Category(Slow.class)
public class MirrorSecurityIT extends JUnitSuite {
  @ClassRule public static final MirrorClusters clusters = new MirrorClusters();

  private static final String SECRET = "tangerine-";

  private static MilenaCluster source;
  private static MilenaCluster destination;
  private static Path data;

  @BeforeClass
  public static void startClusters() throws Exception {

    String keys =
        Files.write(clusters.newFile().toPath(), List.of("cards = " + TestKeys.base64(2)))
            .toString();
    source =
        clusters.milena(
            secured()
                .config("milena.encryption.key-file", keys)
                .tls()
                .topic("orders", 1, Map.of("cleanup.policy", "compact")));
    data = clusters.newFolder().toPath();
    destination =
        clusters.milena(secured().config("milena.encryption.key-file", keys).directory(data));
  }

  private static MilenaCluster.Builder secured() {
    return MilenaCluster.builder()
        .nodes(1)
        .sasl("root", SECRET + "root")
        .sasl("ann", SECRET + "ann")
        .sasl("bob", SECRET + "bob")
        .config("sasl.enabled.mechanisms", "PLAIN,SCRAM-SHA-256")
        .config("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer")
        .config("super.users", "User:root");
  }

  @Test
  public void readPermissionSufficesAndChangedCredentialsNeedNoRestart() throws Exception {
    allow(source, acl("ann", AclOperation.READ, ResourceType.TOPIC, "orders"));
    try (LogLines log = new LogLines(Logger.ROOT_LOGGER_NAME)) {
      changePassword("ann", SECRET + "first");
      run(destination, "root", "mirror start old --no-acls --topics orders").succeeded();
      assertCopied("first");
      awaitOutput("mirror describe old", "cannot read the settings of orders");
      String verified = run(destination, "root", "mirror verify old").output();
      assertTrue(verified, verified.contains("cannot compare users"));

      changePassword("ann", SECRET + "second");
      source.stopNode(source.controllerId());
      source.startNode(source.nodeIds().get(0));
      assertCopied("second");

      assertEquals(1, log.containing("started the mirror source old").size());
      assertEquals(List.of(), log.containing(SECRET));
    }
    String metadata = metadataLog();
    assertTrue(metadata.contains("mirror/old/"));
    assertFalse(metadata.contains(SECRET));
  }

  /** Sets a SCRAM password at the source, and in the file of the source "old". */
  private static void changePassword(String user, String password) throws Exception {
    Map<String, Object> settings = settings(source, "root");
    try (Admin admin = Admin.create(settings)) {
      var mechanism = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096);
      admin
          .alterUserScramCredentials(
              List.of(new UserScramCredentialUpsertion(user, mechanism, password)))
          .all()
          .get();
      Await.until(
          "the user exists",
          () -> admin.describeUserScramCredentials().users().get().contains(user));
    }
    settings.put("sasl.mechanism", "SCRAM-SHA-256");
    settings.put("sasl.jaas.config", jaas(ScramLoginModule.class, user, password));
    clusters.defineSource("old", settings);
  }

  private static String jaas(Class<?> module, String user, String password) {
    return "%s required username=\"%s\" password=\"%s\";"
        .formatted(module.getName(), user, password);
  }

  private static String metadataLog() throws IOException {
    StringBuilder text = new StringBuilder();
    try (Stream<Path> found =
            Files.find(data, 3, (path, attributes) -> path.endsWith(RaftSettings.DIRECTORY));
        Stream<Path> files = Files.walk(found.findFirst().orElseThrow())) {
      for (Path file :
          files.filter(each -> each.getFileName().toString().startsWith("log_")).toList()) {
        text.append(Files.readString(file, StandardCharsets.ISO_8859_1));
      }
    }
    return text.toString();
  }

  @Test
  public void startExplainsWrongSettingsWithoutRevealingThem() throws Exception {
    Map<String, Object> unparsable = settings(source, "ann");
    unparsable.put("sasl.jaas.config", "Module required " + SECRET + "ann;");
    Map<String, Map<String, Object>> byAdvice =
        Map.of(
            "security.protocol",
            Map.of("bootstrap.servers", source.bootstrapServers()),
            "uthentication failed",
            settings(source, "nobody"),
            "sasl.jaas.config",
            unparsable);
    for (var each : byAdvice.entrySet()) {
      clusters.defineSource("wrong", each.getValue());
      StockTool start = run(destination, "root", "mirror start wrong --topics .*");
      assertFails(1, each.getKey(), start);
      assertFalse(start.errors(), start.errors().contains(SECRET));
    }
  }

  @Test
  public void aclsFollowAndChangesAreAuthorizedAndLogged() throws Exception {
    AclBinding removed = acl("carl", AclOperation.READ, ResourceType.GROUP, "removed");
    allow(source, removed);
    clusters.defineSource("acls", settings(source, "root"));
    String start = "mirror start acls --topics none --acls";
    assertFails(1, "authorization failed", run(destination, "ann", "mirror describe"));
    allow(destination, acl("ann", AclOperation.DESCRIBE, ResourceType.CLUSTER, "kafka-cluster"));
    run(destination, "ann", "mirror describe").succeeded();
    try (LogLines log = new LogLines(ChangeLog.class)) {
      assertFails(1, "authorization failed", run(destination, "ann", start));
      run(destination, "root", start).succeeded();
      assertEquals(1, log.containing("started the mirror source acls").size());
    }
    awaitOutput("acls list", "removed");
    revoke(removed);
    allow(source, acl("carl", AclOperation.READ, ResourceType.GROUP, "added"));
    awaitOutput("acls list", "added");
    assertFalse(run(destination, "root", "acls list").succeeded().contains("removed"));

    String withoutAcls = start.replace(" --acls", " --no-acls");
    run(destination, "root", withoutAcls).printed("ACLs are no longer copied");
    run(destination, "root", start).succeeded();
    run(destination, "root", withoutAcls).succeeded();
    allow(destination, acl("carl", AclOperation.READ, ResourceType.GROUP, "local"));
    assertFails(1, "name=local", run(destination, "root", start));
    run(destination, "root", start + " --yes").succeeded();
    Await.until(
        "the ACL is gone",
        () -> !run(destination, "root", "acls list").succeeded().contains("local"));

    List<AclBinding> many =
        IntStream.range(0, 20)
            .mapToObj(i -> acl("carl", AclOperation.READ, ResourceType.GROUP, "many" + i))
            .toList();
    for (AclBinding each : many) {
      allow(source, each);
    }
    awaitOutput("acls list", "many19");
    try (Admin admin = Admin.create(settings(source, "root"))) {
      admin.deleteAcls(many.stream().map(AclBinding::toFilter).toList()).all().get();
    }
    Await.until(
        "the ACLs are gone",
        () -> !run(destination, "root", "acls list").succeeded().contains("many"));
  }

  @Test
  public void aPromotedStandbyHasTheDenialsOfItsSource() throws Exception {
    MilenaCluster primary = clusters.milena(secured().topic("ledger", 1));
    MilenaCluster standby = clusters.milena(secured());
    run(primary, "root", "produce ledger entry").succeeded();
    clusters.defineSource("primary", settings(primary, "root"));
    try (MilenaCluster open = clusters.milena(MilenaCluster.builder().nodes(1))) {
      assertFails(
          1, "has no authorizer", run(open, "root", "mirror start primary --topics ledger"));
    }
    run(standby, "root", "acls allow carl read --topic own").succeeded();
    assertFails(1, "Add --acls", run(standby, "root", "mirror start primary --topics ledger"));
    run(primary, "root", "acls allow * read --topic ledger").succeeded();
    run(primary, "root", "acls deny bob all --topic ledger").succeeded();
    String start = "mirror start primary --topics ledger";
    clusters.defineSource("primary", settings(primary, "ann"));
    assertFails(1, "may not read them", run(standby, "root", start));
    clusters.defineSource("primary", settings(primary, "root"));
    run(standby, "root", "acls delete --topic own").succeeded();

    run(standby, "root", start).printed("The source's ACLs are copied");
    Await.until(
        "it is verified", () -> run(standby, "root", "mirror verify primary").exitCode() == 0);

    // A new topic waits for its denials, and a source that hides them doesn't count as down.
    run(primary, "root", "acls allow ann read --topic *").succeeded();
    run(primary, "root", "acls allow ann describe --cluster").succeeded();
    clusters.defineSource("primary", settings(primary, "ann"));
    run(standby, "root", start + ".*").succeeded();
    run(primary, "root", "acls delete --cluster").succeeded();
    Await.until(
        "health warns",
        () -> run(standby, "root", "cluster health").output().contains("mirrors no new topic"));
    run(primary, "root", "topics create ledger-new").succeeded();
    Await.until(
        "the new topic is missed",
        () -> run(standby, "root", "mirror verify primary").output().contains("ledger-new"));
    assertFails(
        1, "can't be compared", run(standby, "root", "mirror promote primary --all --force"));
    assertFalse(run(standby, "root", "topics list").output().contains("ledger-new"));
    run(primary, "root", "acls allow ann describe --cluster").succeeded();
    Await.until(
        "the new topic is mirrored",
        () -> run(standby, "root", "topics list").output().contains("ledger-new"));
    clusters.defineSource("primary", settings(primary, "root"));

    // The ACLs of the cluster resource are never copied.
    run(primary, "root", "acls deny bob create --cluster").succeeded();
    assertEquals(1, run(standby, "root", "mirror verify primary").exitCode());
    run(standby, "root", "mirror verify primary --yes").printed("exist only at the source");
    String promote = "mirror promote primary --all";
    assertFails(1, "exist only at the source", run(standby, "root", promote + " --timeout 6s"));
    assertFails(1, "exist only at the source", run(standby, "root", promote + " --force"));

    // An adoption alone doesn't resume the copying of ACLs.
    run(standby, "root", promote + " --force --yes").succeeded();
    run(standby, "root", "mirror adopt primary --topics ledger").succeeded();
    primary.stopNode(primary.controllerId());
    assertFails(1, "can't be compared", run(standby, "root", promote + " --force"));
    primary.startStoppedNodes();
    run(standby, "root", start).printed("The source's ACLs are copied");
    primary.killNode(primary.controllerId());
    assertFails(1, "can't be compared", run(standby, "root", promote + " --force"));
    run(standby, "root", promote + " --force --yes").succeeded();
    run(standby, "ann", "consume ledger").printed("entry");
    assertEquals(1, run(standby, "bob", "consume ledger").exitCode());
    standby.close();
  }

  private static void assertCopied(String value) throws Exception {
    try (var producer =
        new KafkaProducer<>(
            settings(source, "root"), new StringSerializer(), new StringSerializer())) {
      producer.send(new ProducerRecord<>("orders", value, value)).get();
    }
    awaitOutput("consume orders", value);
  }

  private static void awaitOutput(String command, String text) {
    Await.until(
        command + " prints " + text,
        () -> run(destination, "root", command).output().contains(text));
  }

  private static StockTool run(MilenaCluster cluster, String user, String command)
      throws IOException {
    Path file = clusters.newFile().toPath();
    try (Writer writer = Files.newBufferedWriter(file)) {
      Utils.mkObjectProperties(settings(cluster, user)).store(writer, null);
    }
    List<String> words = new ArrayList<>(List.of(command.split(" ")));
    words.addAll(List.of("-b", cluster.bootstrapServers(), "--client-config", file.toString()));
    return ToolProcess.milena("", words.toArray(String[]::new));
  }

  private static Map<String, Object> settings(MilenaCluster cluster, String user) {
    Map<String, Object> settings = cluster.clientProperties();
    settings.put("sasl.jaas.config", jaas(PlainLoginModule.class, user, SECRET + user));
    return settings;
  }

  private static AclBinding acl(
      String user, AclOperation operation, ResourceType type, String name) {
    return new AclBinding(
        new ResourcePattern(type, name, PatternType.LITERAL),
        new AccessControlEntry("User:" + user, "*", operation, AclPermissionType.ALLOW));
  }

  private static void allow(MilenaCluster cluster, AclBinding acl) throws Exception {
    try (Admin admin = Admin.create(settings(cluster, "root"))) {
      admin.createAcls(List.of(acl)).all().get();
      Await.until(
          "the ACL is in force",
          () -> !admin.describeAcls(acl.toFilter()).values().get().isEmpty());
    }
  }

  private static void revoke(AclBinding acl) throws Exception {
    try (Admin admin = Admin.create(settings(source, "root"))) {
      admin.deleteAcls(List.of(acl.toFilter())).all().get();
    }
  }

  @Test
  public void aPromotionWaitsWhileTheSourceMayKeepMoreThanTheMirror() throws Exception {
    try (Admin admin = Admin.create(settings(source, "root"))) {
      admin.createTopics(List.of(new NewTopic("audit", 1, (short) 1))).all().get();
    }
    AclBinding describe = acl("ann", AclOperation.DESCRIBE_CONFIGS, ResourceType.TOPIC, "audit");
    allow(source, describe);
    allow(source, acl("ann", AclOperation.READ, ResourceType.TOPIC, "audit"));
    allow(source, acl("carl", AclOperation.CREATE, ResourceType.CLUSTER, "kafka-cluster"));
    clusters.defineSource("cluster", settings(source, "root"));
    run(destination, "root", "mirror start cluster --no-acls --topics none").succeeded();
    awaitOutput("mirror verify cluster", "ACLs that --acls does not copy exist only at the source");
    clusters.defineSource("audit", settings(source, "ann"));
    run(destination, "root", "mirror start audit --no-acls --topics audit").succeeded();
    awaitOutput("cluster health", "'audit': the source may hide selected groups");
    run(destination, "root", "mirror start audit --no-acls --topics audit --groups=").succeeded();
    awaitOutput("mirror verify audit", "has all selected records");

    revoke(describe);

    awaitOutput("mirror verify audit", "the source may keep");
    assertFails(
        1,
        "the source may keep",
        run(destination, "root", "mirror promote audit --all --timeout 8s"));
  }

  @Test
  public void aHiddenTopicNeedsConsentWhateverThePatternsAre() throws Exception {
    try (Admin admin = Admin.create(settings(source, "root"))) {
      admin.createTopics(List.of(new NewTopic("eu-shop-prod", 1, (short) 1))).all().get();
    }
    allow(source, prefixed("eu-", AclPermissionType.ALLOW));
    allow(source, acl("bob", AclOperation.DESCRIBE, ResourceType.CLUSTER, "kafka-cluster"));
    clusters.defineSource("eu", settings(source, "bob"));
    String start = "mirror start eu --no-acls --topics eu-.*-prod --groups=";
    run(destination, "root", start).succeeded();
    awaitOutput("mirror verify eu", "has all selected records");

    allow(source, prefixed("eu-pay", AclPermissionType.DENY));
    awaitOutput("mirror verify eu", "denies DESCRIBE on eu-pay*");
    assertEquals(1, run(destination, "root", "mirror verify eu").exitCode());
    String narrowed = "mirror verify eu --topics eu-shop-prod|eu-pay-prod";
    assertEquals(1, run(destination, "root", narrowed).exitCode());

    allow(source, prefixed("eu-shop", AclPermissionType.DENY));
    run(destination, "root", start + " --except eu-(pay|shop).*").succeeded();
    assertFails(
        1,
        "has deleted or hides eu-shop-prod",
        run(destination, "root", "mirror promote eu --all --timeout 3s"));
    run(destination, "root", "mirror promote eu --all --yes").succeeded();
  }

  private static AclBinding prefixed(String topics, AclPermissionType permission) {
    return new AclBinding(
        new ResourcePattern(ResourceType.TOPIC, topics, PatternType.PREFIXED),
        new AccessControlEntry("User:bob", "*", AclOperation.ALL, permission));
  }

  @Test
  public void anEncryptedTopicWaitsWhileTheSourceHidesItsKey() throws Exception {
    run(source, "root", "topics create cards --config milena.encryption.key=cards").succeeded();
    allow(source, acl("ann", AclOperation.READ, ResourceType.TOPIC, "cards"));
    clusters.defineSource("cards", settings(source, "ann"));
    run(destination, "root", "mirror start cards --no-acls --topics cards --groups=").succeeded();

    awaitOutput("mirror describe cards", "encrypted at the source");
    assertFalse(run(destination, "root", "topics list").succeeded().contains("cards"));
    assertEquals(1, run(destination, "root", "mirror verify cards").exitCode());

    allow(source, acl("ann", AclOperation.DESCRIBE_CONFIGS, ResourceType.TOPIC, "cards"));
    awaitOutput("configs show topic cards", "milena.encryption.key");
    awaitOutput("mirror verify cards", "has all selected records");
  }
}
