package milena.common.config;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import milena.testing.Fuzzer;
import milena.testing.SeedRule;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.ConfigResource.Type;
import org.junit.Rule;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Damaged settings are refused with a reason, in a node's file and at run time. */
public class SettingsFuzzTest extends JUnitSuite {
  private static final Map<String, String> FILE =
      Map.of(
          "process.roles", "broker,controller",
          "node.id", "1",
          "listeners", "PLAINTEXT://127.0.0.1:9092,CONTROLLER://[::1]:9093",
          "advertised.listeners", "PLAINTEXT://127.0.0.1:9092",
          "listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT",
          "controller.listener.names", "CONTROLLER",
          "controller.quorum.voters", "1@[::1]:9093",
          "log.dirs", "/data/a,/data/b");

  @Rule public final SeedRule seeds = new SeedRule();

  /** Settings with a syntax of their own. */
  @Test
  public void aNodesFile() {
    Map<String, String> rich = new HashMap<>(FILE);
    rich.put("controller.quorum.bootstrap.servers", "127.0.0.1:9093,[::1]:9094");
    rich.put("ssl.principal.mapping.rules", "RULE:^CN=(.*?),.*$/$1/L,DEFAULT");
    rich.put("super.users", "User:a;User:b");
    fuzzFile("controller.listener.names", ".CONTROLLER.a", 10);
    rich.forEach((name, value) -> fuzzFile(name, value, 100));
    BrokerSettings.all().stream()
        .filter(setting -> setting.defaultText() != null)
        .filter(setting -> setting.support() == Setting.Support.HONOURED)
        .forEach(setting -> fuzzFile(setting.name(), setting.defaultText(), 8));
  }

  private void fuzzFile(String name, String value, int rounds) {
    new Fuzzer(new Random(seeds.seed() + name.hashCode()), rounds, SettingsException.class)
        .text(
            List.of(value),
            text -> {
              Map<String, String> file = new HashMap<>(FILE);
              file.put(name, text);
              BrokerConfig.parse(file);
            });
  }

  @Test
  public void changesAtRunTime() {
    List<String> topic = new ArrayList<>(List.of("leader.replication.throttled.replicas=0:1,1:2"));
    TopicSettings.all().forEach(entry -> topic.add(line(entry.setting())));
    List<String> group = new ArrayList<>(List.of("share.auto.offset.reset=by_duration:P1DT2H3M"));
    GroupDefaults.all().forEach(setting -> group.add(line(setting)));
    fuzz(Type.TOPIC, topic);
    fuzz(Type.GROUP, group);
    fuzz(
        Type.CLIENT_METRICS,
        List.of(
            "match=client_id=a.*,client_source_port=\\d{4}", "interval.ms=1000", "metrics=a.,b"));
    fuzz(
        Type.BROKER,
        BrokerSettings.all().stream()
            .filter(Setting::isDynamic)
            .map(SettingsFuzzTest::line)
            .toList());
  }

  private static String line(Setting setting) {
    return setting.name() + "=" + setting.defaultText();
  }

  private void fuzz(Type type, List<String> lines) {
    SettingsRules rules = new SettingsRules(BrokerConfig.parse(FILE).config());
    for (String line : lines) {
      String[] pair = line.split("=", 2);
      new Fuzzer(new Random(seeds.seed() + line.hashCode()), 1_000 / lines.size())
          .text(
              List.of(pair[1]),
              value ->
                  rules.validate(
                      new ConfigResource(type, "1"), Map.of(pair[0], value), none -> Map.of()));
    }
  }
}
