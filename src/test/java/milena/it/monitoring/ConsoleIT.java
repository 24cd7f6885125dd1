package milena.it.monitoring;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import milena.it.fixture.Browser;
import milena.it.fixture.Installed;
import milena.node.MilenaNode;
import milena.testing.Slow;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.AfterClass;
import org.junit.BeforeClass;
import org.junit.ClassRule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** The web console in a real browser, on a node whose users log in. */
@Category(Slow.class)
public class ConsoleIT extends JUnitSuite {
  @ClassRule public static final TemporaryFolder FILES = new TemporaryFolder();

  private static final String PLAIN =
      "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"%1$s\""
          + " password=\"%2$s\"%3$s;";

  private static final String SEND = "[data-key='Send a record'] summary";

  private static MilenaNode node;
  private static Browser browser;

  @BeforeClass
  public static void start() throws Exception {
    Installed.require("chromium", "--version");
    node =
        MilenaNode.builder()
            .dataDir(FILES.newFolder("data").toPath())
            .config("milena.http.listener", "127.0.0.1:0")
            .config("milena.http.write", "true")
            .config("milena.initial-scram-users", "SCRAM-SHA-512=[name=ann,password=apple]")
            .config(
                "listener.security.protocol.map", "PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT")
            .config("sasl.enabled.mechanisms", "PLAIN,SCRAM-SHA-512")
            .config("sasl.mechanism.inter.broker.protocol", "PLAIN")
            .config(
                "listener.name.plaintext.plain.sasl.jaas.config",
                PLAIN.formatted("admin", "secret", " user_admin=\"secret\""))
            .config(
                "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer")
            .config("super.users", "User:admin;User:ANONYMOUS")
            .start();
    browser = new Browser(FILES.newFolder("browser").toPath());
  }

  @AfterClass
  public static void stop() throws Exception {
    if (browser != null) {
      browser.close();
    }
    if (node != null) {
      node.close();
    }
  }

  private static String address(String page) {
    return "http://127.0.0.1:" + node.httpAddress().orElseThrow().getPort() + "/" + page;
  }

  private static void logIn(String user, String password) throws Exception {
    browser.type("input[name=user]", user);
    browser.type("input[name=password]", password);
    browser.click("form button");
  }

  private static Admin admin() {
    return Admin.create(
        Map.of(
            "bootstrap.servers",
            node.bootstrapServers(),
            "security.protocol",
            "SASL_PLAINTEXT",
            "sasl.mechanism",
            "PLAIN",
            "sasl.jaas.config",
            PLAIN.formatted("admin", "secret", "")));
  }

  @Test
  public void usersLogInSeeAndChangeWhatTheirRulesAllow() throws Exception {
    browser.open(address(""));
    logIn("admin", "wrong");
    browser.awaitText("The user or the password is wrong.");
    for (int i = 0; i < 4; i++) {
      browser.value(
          "fetch('api/login', {method: 'POST', body: JSON.stringify({user: 'admin', password: 'no'})})");
    }
    logIn("ann", "long".repeat(1000));
    browser.awaitText("The user or the password is too long");
    logIn("admin", "secret");
    browser.awaitText("There is no topic yet.");
    browser.awaitText("its password for the console or the metrics is wrong");
    browser.screenshot("empty-cluster");

    String button =
        "JSON.stringify(document.querySelector('.panel summary').getBoundingClientRect())";
    String click = "document.querySelector('.panel summary').click()";
    assertTrue(
        "the button stays in place",
        browser.value("%s === (%s, %1$s)".formatted(button, click)).asBoolean());
    browser.type("input[name=name]", "orders");
    browser.type("input[name=partitions]", "2");
    browser.click("form[data-do=create] button");
    browser.awaitText("This topic is empty.");
    browser.screenshot("empty-topic");

    browser.click(SEND);
    browser.type("form[data-do=send] input[name=key]", "first");
    browser.type("form[data-do=send] textarea", "<b id=bold>new</b>");
    browser.click("form[data-do=send] button");
    browser.awaitText("<b id=bold>new</b>");
    assertTrue(browser.value("document.getElementById('bold')").isNull());
    browser.type("input[name=text]", "nowhere");
    browser.awaitText("Nothing found in 1 record.");
    browser.type("input[name=text]", "BOLD");
    browser.awaitText("<b id=bold>new</b>");

    try (Admin admin = admin()) {
      Map<TopicPartition, OffsetAndMetadata> positions = new HashMap<>();
      positions.put(new TopicPartition("orders", 0), new OffsetAndMetadata(0));
      positions.put(new TopicPartition("orders", 1), new OffsetAndMetadata(0));
      admin.alterConsumerGroupOffsets("billing", positions).all().get();
      browser.open(address("#group?name=billing"));
      browser.awaitText("The group has no members, and 1 record waits.");
      browser.open(address("#start"));
      browser.await("/Time lag\\s+\\d+ m?s billing/.test(document.body.innerText)");
      browser.open(address("#group?name=billing"));
      browser.click(".panel summary");
      browser.choose("select[name=to]", "latest");
      browser.click("form[data-do=plan] button");
      browser.awaitText("+1");
      assertEquals(0, committed(admin));
      browser.click("[data-do=execute]");
      browser.awaitText("The group has read everything.");
      assertEquals(1, committed(admin));

      String strange = "<img id=image src=x>" + "long".repeat(1000);
      admin.alterConsumerGroupOffsets(strange, positions).all().get();
      browser.open(address("#groups"));
      browser.awaitText("<img id=image src=x>");
      browser.click("a[href*=long]");
      browser.awaitText("The group has no members, and 1 record waits.");
      assertTrue(browser.value("document.getElementById('image')").isNull());

      AclBinding rule =
          new AclBinding(
              new ResourcePattern(ResourceType.TOPIC, "invoices", PatternType.LITERAL),
              new AccessControlEntry("User:bob", "*", AclOperation.READ, AclPermissionType.ALLOW));
      admin.createAcls(List.of(rule)).all().get();
      browser.open(address("#access"));
      browser.awaitText("topic invoices");
    }

    browser.open(address("#topic?name=orders"));
    browser.awaitText("Send a record");
    browser.click(SEND);
    String json = "{\"numbers\":[" + "1,".repeat(100) + "12345678901234567890],\"a\":\"<b>\"}";
    browser.type("form[data-do=send] textarea", json);
    browser.click("form[data-do=send] button");
    browser.awaitText("{\"numbers\"");
    browser.click(".record summary");
    browser.awaitText("12345678901234567890\n  ],\n  \"a\": \"<b>\"\n}");
    assertEquals(
        "\"<b>\"", browser.value("document.querySelector('pre .string').innerText").asText());
    assertTrue(
        "the last line is shown",
        browser
            .value(
                "[...document.querySelectorAll('pre')].every((e) => e.scrollHeight <= e.clientHeight)")
            .asBoolean());
    browser.click("[data-do=copy][data-part=value]");
    browser.await("document.getElementById('note').innerText === 'Copied.'");

    confirmsSettingsThatDeleteRecords();

    String happened =
        """
        import('./diagnosis.js').then(({ remember, events }) => {
          const member = (id) =>
            ({ id, client: id, host: 'here', partitions: [{ topic: 'orders', partition: 0 }] });
          const group = { name: 'shared', type: 'share', state: 'Stable' };
          remember({ ...group, nowMs: 1, members: [member('a')] });
          remember({ ...group, nowMs: 2, members: [member('a'), member('b')] });
          return events('shared').map(({ text }) => text).join(' ');
        })""";
    assertEquals("nobody took a partition", "b at here joined.", browser.value(happened).asText());

    browser.click("nav a");
    browser.awaitText("Show internal topics"); // the previous page has such a field, too
    browser.type("input[name=q]", "nowhere");
    browser.awaitText("No topic has this in its name.");
    browser.click("nav a");
    browser.awaitText("orders");
    assertEquals("", browser.value("document.querySelector('input[name=q]').value").asText());

    browser.resize(390, 844);
    for (String page :
        List.of(
            "start",
            "topics",
            "topic?name=orders",
            "topic?name=orders&tab=partitions",
            "topic?name=orders&tab=settings",
            "groups",
            "group?name=billing",
            "brokers",
            "access")) {
      browser.open(address("#" + page));
      browser.await("document.querySelector('main > .title')");
      assertFalse(
          page + " scrolls sideways",
          browser.value("document.documentElement.scrollWidth > innerWidth").asBoolean());
    }

    browser.click("[data-do=logout]");
    logIn("ann", "apple");
    browser.open(address("#topics"));
    browser.awaitText("There is no topic yet.");
    browser.open(address("#topic?name=orders"));
    browser.awaitText("The topic orders doesn't exist, or you may not see it.");

    // The next page finds the session gone, as after a restart of the node.
    browser.value("fetch('api/logout', {method: 'POST'}).then(() => (location.hash = '#topics'))");
    logIn("ann", "apple");
    browser.awaitText("There is no topic yet.");

    node.stop();
    browser.awaitText("This node doesn’t respond.");
    browser.click("nav a[href='#groups']");
    browser.await("document.querySelector('nav [aria-current]')?.innerText === 'Groups'");
    assertEquals(List.of(), browser.complaints());
  }

  private static void confirmsSettingsThatDeleteRecords() throws Exception {
    String field = "form[data-name='retention.ms'] input";
    String save = "form[data-name='retention.ms'] button";
    String stored =
        """
        fetch('api/topic/settings?name=orders').then((response) => response.json())
          .then(({ settings }) => settings.find(({ name }) => name === 'retention.ms').value)""";
    browser.open(address("#topic?name=orders&tab=settings&q=retention.ms"));
    browser.type(field, "7");
    browser.click(save);
    browser.await(
        "document.querySelector('dialog')?.innerText.includes('up to 2 records of orders')");
    assertEquals("Cancel", browser.value("document.activeElement.innerText").asText());
    browser.click("dialog :focus");
    browser.await("document.querySelector(\"" + field + "\").value === '604800000'");
    assertEquals("604800000", browser.value(stored).asText());

    browser.type(field, "7");
    browser.click(save);
    browser.click("dialog .danger");
    browser.awaitText("set here");
    assertEquals("7", browser.value(stored).asText());
  }

  private static long committed(Admin admin) throws Exception {
    return admin
        .listConsumerGroupOffsets("billing")
        .partitionsToOffsetAndMetadata()
        .get()
        .values()
        .stream()
        .mapToLong(OffsetAndMetadata::offset)
        .sum();
  }
}
