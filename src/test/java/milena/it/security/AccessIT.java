package milena.it.security;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import milena.it.fixture.Await;
import milena.it.fixture.BrokerRule;
import milena.it.fixture.StockTool;
import milena.it.fixture.ToolProcess;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.Assert;
import org.junit.ClassRule;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** A broker with an authorizer rejects the requests that its ACLs deny. */
public class AccessIT extends JUnitSuite {
  @ClassRule
  public static final BrokerRule kafka =
      BrokerRule.own(
          Map.of(
              "authorizer.class.name",
              "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
              "super.users",
              "User:admin",
              "allow.everyone.if.no.acl.found",
              "true"));

  private static final String ACLS = "org.apache.kafka.tools.AclCommand";

  private static StockTool acls(String... arguments) {
    String[] all = new String[arguments.length + 2];
    all[0] = "--bootstrap-server";
    all[1] = kafka.bootstrapServers();
    System.arraycopy(arguments, 0, all, 2, arguments.length);
    return StockTool.kafka(ACLS, all);
  }

  private static void deny(AclOperation operation, ResourceType type, String name)
      throws Exception {
    kafka
        .admin()
        .createAcls(
            List.of(
                new AclBinding(
                    new ResourcePattern(type, name, PatternType.LITERAL),
                    new AccessControlEntry(
                        "User:ANONYMOUS", "*", operation, AclPermissionType.DENY))))
        .all()
        .get();
  }

  @Test
  public void aclsCommandAddsListsAndRemoves() {
    acls("--add", "--allow-principal", "User:bob", "--operation", "Read", "--topic", "acl-topic")
        .printed("principal=User:bob, host=*, operation=READ, permissionType=ALLOW");
    acls(
            "--add",
            "--allow-principal",
            "User:bob",
            "--producer",
            "--topic",
            "acl-",
            "--resource-pattern-type",
            "prefixed")
        .succeeded();
    acls("--list", "--topic", "acl-topic", "--resource-pattern-type", "match")
        .printed("name=acl-topic, patternType=LITERAL", "name=acl-, patternType=PREFIXED");
    acls("--remove", "--force", "--topic", "acl-topic").succeeded();
    StockTool left = acls("--list", "--principal", "User:bob");
    left.printed("name=acl-, patternType=PREFIXED");
    assertTrue(left.output(), !left.output().contains("LITERAL"));
  }

  @Test
  public void ownCommandsDoTheSame() {
    milena("allow", "carol", "read", "describe-configs", "--topic", "own-*", "--group", "own-g")
        .printed("own-*", "User:carol", "describe-configs");
    milena("deny", "eve", "all", "--topic", "own-1", "--host", "10.0.0.7").succeeded();
    milena("list", "--topic", "own-1").printed("deny", "10.0.0.7", "own-*");
    milena("delete", "--user", "carol", "--topic", "own-*").printed("own-*");
    StockTool left = milena("list", "--user", "carol");
    left.printed("own-g");
    assertFalse(left.output(), left.output().contains("own-*"));
    assertEquals(2, milena("delete").exitCode());
  }

  @Test
  public void aDeniedRangeBeatsAPermissionForAll() throws Exception {
    String topic = kafka.topic("ranged", 1);
    milena("allow", "*", "all", "--topic", topic).succeeded();
    milena("deny", "*", "write", "--topic", topic, "--host", "10.0.0.0/8").succeeded();
    try (var producer = kafka.producer()) {
      ProducerRecord<String, String> record = new ProducerRecord<>(topic, "v");
      producer.send(record).get();
      milena("deny", "*", "write", "--topic", topic, "--host", "127.0.0.0/8").succeeded();
      assertFails(TopicAuthorizationException.class, producer.send(record));
      milena("delete", "--topic", topic, "--host", "127.0.0.0/8").printed("127.0.0.0/8");
      producer.send(record).get();
    }
    milena("list", "--topic", topic).printed("10.0.0.0/8");
  }

  @Test
  public void aMalformedRangeFailsAlone() throws Exception {
    ResourcePattern group = new ResourcePattern(ResourceType.GROUP, "ranged", PatternType.LITERAL);
    List<AclBinding> rules =
        Stream.of("10.0.0.0/33", "2001:db8::/32")
            .map(
                host ->
                    new AccessControlEntry(
                        "User:dan", host, AclOperation.READ, AclPermissionType.ALLOW))
            .map(entry -> new AclBinding(group, entry))
            .toList();
    var created = kafka.admin().createAcls(rules).values();
    assertFails(InvalidRequestException.class, created.get(rules.get(0)));
    created.get(rules.get(1)).get();
  }

  @Test
  public void aQuotaMustBeFinite() {
    ClientQuotaEntity user = new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, "dan"));
    var endless = new ClientQuotaAlteration.Op("request_percentage", Double.POSITIVE_INFINITY);
    assertFails(
        InvalidRequestException.class,
        kafka
            .admin()
            .alterClientQuotas(List.of(new ClientQuotaAlteration(user, List.of(endless))))
            .all());
  }

  private static void assertFails(Class<?> expected, Future<?> response) {
    assertEquals(
        expected,
        Assert.assertThrows(ExecutionException.class, response::get).getCause().getClass());
  }

  private static StockTool milena(String... arguments) {
    List<String> all = new ArrayList<>(List.of("acls", "-b", kafka.bootstrapServers()));
    all.addAll(List.of(arguments));
    return ToolProcess.milena("", all.toArray(String[]::new));
  }

  private static boolean isRejected(KafkaConsumer<?, ?> consumer) {
    try {
      consumer.poll(Duration.ofMillis(100));
      return false;
    } catch (TopicAuthorizationException e) {
      return true;
    }
  }

  @Test
  public void clientsLoseAccessWhileTheyWork() throws Exception {
    String topic = kafka.topic("denied", 1);
    try (var producer = kafka.producer();
        var consumer = kafka.consumer("group.id", topic, "auto.offset.reset", "earliest")) {
      producer.send(new ProducerRecord<>(topic, "k", "v")).get();
      consumer.subscribe(List.of(topic));
      Await.until("it is read", () -> consumer.poll(Duration.ofMillis(100)).count() == 1);

      deny(AclOperation.WRITE, ResourceType.TOPIC, topic);
      assertFails(
          TopicAuthorizationException.class, producer.send(new ProducerRecord<>(topic, "k", "v")));

      deny(AclOperation.READ, ResourceType.TOPIC, topic);
      Await.until("it is refused", () -> isRejected(consumer));

      deny(AclOperation.READ, ResourceType.GROUP, topic);
      Assert.assertThrows(GroupAuthorizationException.class, consumer::commitSync);
    }
  }
}
