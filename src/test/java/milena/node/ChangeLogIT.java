package milena.node;

import static org.junit.Assert.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import milena.kafka.api.changes.ChangeLog;
import milena.testing.LogLines;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.After;
import org.junit.AfterClass;
import org.junit.Assert;
import org.junit.BeforeClass;
import org.junit.ClassRule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** The lines that an administrator's client leaves in a node's log. */
public class ChangeLogIT extends JUnitSuite {
  @ClassRule public static final TemporaryFolder DATA = new TemporaryFolder();

  private static final String WHO = "User:ANONYMOUS at 127.0.0.1 (my-admin) ";

  private static MilenaNode node;
  private static Admin admin;

  private final LogLines log = new LogLines(ChangeLog.class);

  @BeforeClass
  public static void start() {
    node =
        MilenaNode.builder()
            .dataDir(DATA.getRoot().toPath())
            .config(
                "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer")
            .config("super.users", "User:ANONYMOUS")
            .start();
    admin =
        Admin.create(Map.of("bootstrap.servers", node.bootstrapServers(), "client.id", "my-admin"));
  }

  @AfterClass
  public static void stop() {
    admin.close();
    node.close();
  }

  @After
  public void closeLog() {
    log.close();
  }

  private void assertLogged(String... changes) {
    assertEquals(List.of(changes).stream().map(each -> WHO + each + ".").toList(), log.all());
  }

  @Test
  public void aTopicsLife() throws Exception {
    TopicPartition first = new TopicPartition("orders", 0);
    NewTopic topic = new NewTopic("orders", 1, (short) 1).configs(Map.of("retention.ms", "9000"));
    admin.createTopics(List.of(topic), new CreateTopicsOptions().validateOnly(true)).all().get();
    admin.createTopics(List.of(topic)).all().get();
    Assert.assertThrows(
        ExecutionException.class, () -> admin.createTopics(List.of(topic)).all().get());
    admin.createPartitions(Map.of("orders", NewPartitions.increaseTo(2))).all().get();
    admin.deleteRecords(Map.of(first, RecordsToDelete.beforeOffset(0))).all().get();
    admin
        .alterPartitionReassignments(
            Map.of(first, Optional.of(new NewPartitionReassignment(List.of(1)))))
        .all()
        .get();
    admin.deleteTopics(List.of("orders")).all().get();
    assertLogged(
        "created the topic orders (partitions: 1, replicas: 1) with retention.ms=9000",
        "raised the partitions of the topic orders to 2",
        "deleted the records of orders-0 before offset 0",
        "reassigned orders-0 to the brokers [1]",
        "deleted the topic orders");
  }

  @Test
  public void settingsWithoutSecrets() throws Exception {
    List<AlterConfigOp> changes =
        List.of(
            new AlterConfigOp(new ConfigEntry("log.retention.bytes", "5000000"), OpType.SET),
            new AlterConfigOp(
                new ConfigEntry("listener.name.x.ssl.key.password", "sesame"), OpType.SET),
            new AlterConfigOp(new ConfigEntry("plugin.key", "sesame"), OpType.SET),
            new AlterConfigOp(new ConfigEntry("log.segment.bytes", null), OpType.DELETE));
    admin
        .incrementalAlterConfigs(
            Map.of(new ConfigResource(ConfigResource.Type.BROKER, "1"), changes))
        .all()
        .get();
    admin
        .updateFeatures(
            Map.of(
                "share.version",
                new FeatureUpdate((short) 0, FeatureUpdate.UpgradeType.SAFE_DOWNGRADE)),
            new UpdateFeaturesOptions())
        .all()
        .get();
    assertLogged(
        "changed the settings of broker 1: log.retention.bytes=5000000,"
            + " listener.name.x.ssl.key.password=[hidden], plugin.key=[hidden], log.segment.bytes removed",
        "set the feature share.version to level 0");
  }

  @Test
  public void rulesUsersAndQuotas() throws Exception {
    AclBinding rule =
        new AclBinding(
            new ResourcePattern(ResourceType.TOPIC, "pay", PatternType.PREFIXED),
            new AccessControlEntry(
                "User:bob\nforged", "*", AclOperation.READ, AclPermissionType.ALLOW));
    ScramMechanism scram = ScramMechanism.SCRAM_SHA_256;
    admin.createAcls(List.of(rule)).all().get();
    admin.deleteAcls(List.of(rule.toFilter())).all().get();
    admin
        .alterUserScramCredentials(
            List.of(
                new UserScramCredentialUpsertion(
                    "bob", new ScramCredentialInfo(scram, 4096), "sesame")))
        .all()
        .get();
    admin
        .alterUserScramCredentials(List.of(new UserScramCredentialDeletion("bob", scram)))
        .all()
        .get();
    admin
        .alterClientQuotas(
            List.of(
                new ClientQuotaAlteration(
                    new ClientQuotaEntity(Map.of("user", "bob")),
                    List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 1e7)))))
        .all()
        .get();
    assertLogged(
        "added the ACL: allow User:bob\\nforged from any host to read the topic prefix pay",
        "deleted the ACL: allow User:bob\\nforged from any host to read the topic prefix pay",
        "set the password of the user bob",
        "deleted the password of the user bob",
        "changed the quotas of the user bob: producer_byte_rate=10000000");
  }

  @Test
  public void offsetsButNotAConsumersCommits() throws Exception {
    TopicPartition first = new TopicPartition("visits", 0);
    Map<TopicPartition, OffsetAndMetadata> offsets = Map.of(first, new OffsetAndMetadata(7));
    admin.createTopics(List.of(new NewTopic("visits", 1, (short) 1))).all().get();
    try (KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(
            Map.of("bootstrap.servers", node.bootstrapServers(), "group.id", "billing"),
            new StringDeserializer(),
            new StringDeserializer())) {
      consumer.commitSync(offsets);
    }
    admin.alterConsumerGroupOffsets("billing", offsets).all().get();
    admin.deleteConsumerGroupOffsets("billing", Set.of(first)).all().get();
    admin.alterConsumerGroupOffsets("billing", offsets).all().get();
    admin.deleteConsumerGroups(List.of("billing")).all().get();
    assertLogged(
        "created the topic visits (partitions: 1, replicas: 1)",
        "set the offsets of the group billing in visits-0 to 7",
        "deleted the offsets of the group billing in visits-0",
        "set the offsets of the group billing in visits-0 to 7",
        "deleted the group billing");
  }
}
