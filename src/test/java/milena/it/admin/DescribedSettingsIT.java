package milena.it.admin;

import static org.junit.Assert.assertEquals;

import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import milena.node.MilenaNode;
import milena.testing.Slow;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.ConfigResource.Type;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/**
 * DescribeConfigs answers as Apache Kafka 4.4.0 does, for every setting of a broker, a topic and a
 * group: presence, value, type, source and synonyms. {@link #main} has printed Kafka's answers.
 */
@Category(Slow.class)
public class DescribedSettingsIT extends JUnitSuite {
  /** The file of both brokers, but for their ports and directories. */
  private static final String FILE =
      """
      node.id=1
      process.roles=broker,controller
      controller.listener.names=CONTROLLER
      log.retention.hours=2
      log.roll.ms=86400000
      log.flush.scheduler.interval.ms=60000
      log.cleanup.policy=compact, delete
      num.partitions=3
      message.max.bytes=2000000
      group.consumer.session.timeout.ms=50000
      listener.name.plaintext.max.connections=500
      ssl.key.password=secret
      allow.everyone.if.no.acl.found=true
      unstable.api.versions.enable=false
      my.own=1
      """;

  private static final Set<String> LOCAL =
      Set.of("listeners", "log.dirs", "controller.quorum.voters");

  /** The differences that docs/reference/compatibility.md lists. */
  private static final Set<String> INTENDED =
      Set.of(
          "broker.heartbeat.interval.ms",
          "config.providers",
          "metric.reporters",
          "min.insync.replicas");

  /** A single node inside a program sets these for itself. */
  private static final Pattern OF_EMBEDDED =
      Pattern.compile(
          "group.initial.rebalance.delay.ms|.*(topic|log).(replication.factor|min.isr)");

  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  /** Prints the answers of a new broker, given its address. */
  public static void main(String[] arguments) throws Exception {
    responses(arguments[0]).forEach(System.out::println);
  }

  @Test
  public void settingsAreDescribedAsByKafka() throws Exception {
    MilenaNode.Builder builder =
        MilenaNode.builder()
            .config("listeners", "PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0")
            .config("controller.quorum.voters", "1@127.0.0.1:0")
            .dataDir(folder.getRoot().toPath());
    FILE.lines().map(line -> line.split("=")).forEach(pair -> builder.config(pair[0], pair[1]));
    try (MilenaNode node = builder.start();
        InputStream file = getClass().getResourceAsStream("kafka-4.4.0-described.txt")) {
      List<String> kafka = new String(file.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
      List<String> own = responses(node.bootstrapServers());
      Set<String> differences = new TreeSet<>();
      kafka.stream().filter(l -> !own.contains(l)).forEach(l -> differences.add(l + " in Kafka"));
      own.stream().filter(l -> !kafka.contains(l)).forEach(l -> differences.add(l + " here"));
      differences.removeIf(line -> OF_EMBEDDED.matcher(line.split(" ")[1]).matches());
      differences.removeIf(line -> INTENDED.contains(line.split(" ")[1]));
      assertEquals(Set.of(), differences);
    }
  }

  private static List<String> responses(String bootstrap) throws Exception {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrap))) {
      admin
          .createTopics(
              List.of(new NewTopic("plain", 1, (short) 1), new NewTopic("own", 1, (short) 1)))
          .all()
          .get();
      set(
          admin,
          Type.BROKER,
          "",
          "log.retention.bytes=1000",
          "log.segment.bytes=2000000",
          "my.other=1");
      set(admin, Type.BROKER, "1", "log.segment.bytes=3000000", "max.connections=900");
      set(
          admin,
          Type.TOPIC,
          "own",
          "retention.ms=01000",
          "segment.bytes=4000000",
          "cleanup.policy=delete, compact");
      set(
          admin,
          Type.GROUP,
          "own",
          "consumer.session.timeout.ms=055000",
          "share.isolation.level=read_committed");
      List<String> lines = new ArrayList<>();
      describe(admin, Type.BROKER, "", lines);
      describe(admin, Type.BROKER, "1", lines);
      for (String name : List.of("plain", "own")) {
        describe(admin, Type.TOPIC, name, lines);
        describe(admin, Type.GROUP, name, lines);
      }
      return lines.stream().sorted().toList();
    }
  }

  private static void set(Admin admin, Type type, String name, String... pairs) throws Exception {
    ConfigResource resource = new ConfigResource(type, name);
    for (String pair : pairs) {
      ConfigEntry entry = new ConfigEntry(pair.split("=")[0], pair.split("=")[1]);
      var change = new AlterConfigOp(entry, AlterConfigOp.OpType.SET);
      admin.incrementalAlterConfigs(Map.of(resource, List.of(change))).all().get();
    }
  }

  private static void describe(Admin admin, Type type, String name, List<String> lines)
      throws Exception {
    ConfigResource resource = new ConfigResource(type, name);
    var options = new DescribeConfigsOptions().includeSynonyms(true);
    Config config = admin.describeConfigs(List.of(resource), options).all().get().get(resource);
    for (ConfigEntry entry : config.entries()) {
      lines.add(
          "%s/%s %s %s%s%s %s [%s]"
              .formatted(
                  type,
                  name,
                  entry.name(),
                  entry.type(),
                  entry.isReadOnly() ? " read-only" : "",
                  entry.isSensitive() ? " sensitive" : "",
                  sourced(entry.name(), entry.value(), entry.source()),
                  entry.synonyms().stream()
                      .map(each -> each.name() + sourced(each.name(), each.value(), each.source()))
                      .collect(Collectors.joining(", "))));
    }
  }

  private static String sourced(String name, String value, ConfigEntry.ConfigSource source) {
    return "=" + (LOCAL.contains(name) ? "*" : value) + " " + source.name().replace("_CONFIG", "");
  }
}
