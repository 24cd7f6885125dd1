package milena.it.security;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.Map;
import milena.common.TaggedField;
import milena.it.fixture.Await;
import milena.it.fixture.StockTool;
import milena.it.fixture.ToolProcess;
import milena.node.MilenaNode;
import milena.testing.WireClient;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.AfterClass;
import org.junit.BeforeClass;
import org.junit.ClassRule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** The console and the command line, for a user who may only know that a topic exists. */
public class ForbiddenGroupIT extends JUnitSuite {
  @ClassRule public static final TemporaryFolder FILES = new TemporaryFolder();

  private static final HttpClient HTTP = HttpClient.newHttpClient();
  private static MilenaNode node;

  @BeforeClass
  public static void start() throws Exception {
    node =
        MilenaNode.builder()
            .dataDir(FILES.newFolder("data").toPath())
            .config("milena.http.listener", "127.0.0.1:0")
            .config("milena.http.write", "true")
            .config(
                "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer")
            .config("allow.everyone.if.no.acl.found", "true")
            .start();
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", node.bootstrapServers()))) {
      admin.createTopics(List.of(new NewTopic("orders", 1, (short) 1))).all().get();
      var positions = Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(0));
      admin.alterConsumerGroupOffsets("open", positions).all().get();
      admin.alterConsumerGroupOffsets("secret", positions).all().get();
      List<AclBinding> rules =
          List.of(
              rule(ResourceType.TOPIC, "orders", AclPermissionType.ALLOW),
              rule(ResourceType.GROUP, "secret", AclPermissionType.DENY));
      admin.createAcls(rules).all().get();
    }
    Await.until("the rules apply", () -> status("group?name=secret", null) != 200);
  }

  @AfterClass
  public static void stop() {
    node.close();
  }

  private static AclBinding rule(ResourceType type, String name, AclPermissionType permission) {
    return new AclBinding(
        new ResourcePattern(type, name, PatternType.LITERAL),
        new AccessControlEntry("User:ANONYMOUS", "*", AclOperation.DESCRIBE, permission));
  }

  private static int status(String query, String body) throws Exception {
    String origin = "http://127.0.0.1:" + node.httpAddress().orElseThrow().getPort();
    var request = HttpRequest.newBuilder(URI.create(origin + "/api/" + query));
    if (body != null) {
      request.header("Origin", origin).POST(BodyPublishers.ofString(body));
    }
    return HTTP.send(request.build(), BodyHandlers.discarding()).statusCode();
  }

  private static StockTool describe(String group) {
    return ToolProcess.milena("", "groups", "describe", group, "-b", node.bootstrapServers());
  }

  @Test
  public void theConsoleSaysThatAPermissionIsMissing() throws Exception {
    String moves = "{\"moves\":[{\"topic\":\"orders\",\"partition\":0,\"to\":0}]}";
    assertEquals(200, status("group?name=open", null));
    assertEquals(404, status("group?name=none", null));
    assertEquals(403, status("group?name=secret", null));
    assertEquals(403, status("group/plan?name=secret", "{\"to\":\"earliest\"}"));
    assertEquals(403, status("group/reset?name=open", moves));
    assertEquals(403, status("topic/settings?name=orders", null));
    assertEquals(403, status("topic/settings?name=orders", "{\"retention.ms\":7}"));
    assertEquals(403, status("topic/records?name=orders", "{\"value\":\"x\"}"));
  }

  @Test
  public void onlyAUserWhoMayDescribeAGroupGetsItsRebalances() throws Exception {
    int port = Integer.parseInt(node.bootstrapServers().split(":")[1]);
    try (WireClient client = new WireClient(new InetSocketAddress("127.0.0.1", port))) {
      for (String group : List.of("open", "secret")) {
        var request =
            TaggedField.REBALANCES.put(new DescribeGroupsRequestData().setGroups(List.of(group)));
        DescribeGroupsResponseData response =
            client.call(DescribeGroupsResponseData.class, request, 5);
        assertEquals(group.equals("open"), TaggedField.REBALANCES.isIn(response.groups().get(0)));
      }
    }
  }

  @Test
  public void theCommandSaysSoToo() {
    describe("open").printed("Empty, 0 members");
    StockTool rejected = describe("secret");
    assertEquals(1, rejected.exitCode());
    assertTrue(
        rejected.errors(), rejected.errors().contains("Not authorized to access group: secret"));
  }
}
