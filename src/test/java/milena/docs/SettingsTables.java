package milena.docs;

import static milena.docs.Markdown.code;
import static org.junit.Assert.assertFalse;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import milena.common.config.BrokerSettings;
import milena.common.config.GroupDefaults;
import milena.common.config.LocalSettings;
import milena.common.config.Setting;
import milena.common.config.TopicSettings;
import org.apache.kafka.common.config.ConfigDef;

/** Generates the tables of docs/settings.md from the setting definitions and the HOCON defaults. */
final class SettingsTables {
  private static final Config DEFAULTS =
      ConfigFactory.parseResources("milena-defaults.conf").resolve();

  private SettingsTables() {}

  /** Returns the tables by the names of their markers in the page. */
  static Map<String, String> all() {
    Function<String, String> topicParent = name -> TopicSettings.brokerName(name).orElse(null);
    return Map.of(
        "milena", table(milena(), "Dynamic", SettingsTables::updateMode),
        "dispatchers", dispatchers(),
        "broker", table(broker(), "Dynamic", SettingsTables::updateMode),
        "topic", table(topic(), "Broker default", name -> code(topicParent.apply(name))),
        "group", table(group(), "Broker default", name -> code(GroupDefaults.brokerName(name))),
        "without effect", withoutEffect());
  }

  private static Stream<Setting> broker() {
    return BrokerSettings.all().stream().filter(each -> !each.name().startsWith("milena."));
  }

  private static Stream<Setting> topic() {
    return TopicSettings.all().stream()
        .map(TopicSettings.Entry::setting)
        .sorted(Comparator.comparing(Setting::name));
  }

  private static Stream<Setting> group() {
    return GroupDefaults.all().stream();
  }

  private static String table(
      Stream<Setting> settings, String column, Function<String, String> cellByName) {
    return Markdown.table(
        List.of("Name", "Type", "Default", column, "Description"),
        settings
            .filter(each -> each.support() == Setting.Support.HONOURED)
            .map(each -> row(each, cellByName.apply(each.name()), each.doc())));
  }

  private static String withoutEffect() {
    Stream<Stream<List<String>>> rows =
        Stream.of(
            idle(broker()).map(each -> row(each, updateMode(each.name()), each.note())),
            idle(topic()).map(each -> row(each, "per-topic", each.note())),
            idle(group()).map(each -> row(each, "per-group", each.note())));
    return Markdown.table(
        List.of("Name", "Type", "Default", "Dynamic", "Why it has no effect"),
        rows.flatMap(each -> each));
  }

  private static Stream<Setting> idle(Stream<Setting> settings) {
    return settings.filter(each -> each.support() != Setting.Support.HONOURED);
  }

  private static List<String> row(Setting setting, String cell, String description) {
    String defaultValue = setting.isRequired() ? "required" : defaultCell(setting.defaultText());
    return List.of(code(setting.name()), type(setting), defaultValue, cell, description);
  }

  private static String defaultCell(String text) {
    if (text == null) {
      return "none";
    }
    return text.isEmpty() ? "empty" : code(text.replace(",", ", "));
  }

  private static String type(Setting setting) {
    String type = setting.type().name().toLowerCase(Locale.ROOT);
    ConfigDef.Validator valid = setting.validator();
    boolean isPrintable =
        valid instanceof ConfigDef.Range || valid instanceof ConfigDef.ValidString;
    return isPrintable ? type + " " + valid.toString().replace("[, ", "[empty, ") : type;
  }

  private static String updateMode(String name) {
    Setting setting = BrokerSettings.find(name);
    return setting == null || !setting.isDynamic()
        ? "no"
        : setting.scope().name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  private static Stream<Setting> milena() {
    return Stream.concat(BrokerSettings.all().stream(), LocalSettings.all().stream())
        .filter(each -> each.name().startsWith("milena."))
        .sorted(Comparator.comparing(Setting::name));
  }

  private static String dispatchers() {
    return Markdown.table(
        List.of("Dispatcher", "Size setting", "Default", "Description"),
        DEFAULTS.getObject("milena").keySet().stream()
            .filter(name -> name.endsWith("-dispatcher"))
            .filter(
                name -> !DEFAULTS.getString("milena." + name + ".type").equals("PinnedDispatcher"))
            .sorted()
            .map(name -> dispatcherRow("milena." + name)));
  }

  private static List<String> dispatcherRow(String name) {
    Config dispatcher = DEFAULTS.getConfig(name);
    String size =
        dispatcher.hasPath("thread-pool-executor")
            ? "thread-pool-executor.fixed-pool-size"
            : "fork-join-executor.parallelism-max";
    return List.of(code(name), code(size), code(dispatcher.getString(size)), comment(name));
  }

  private static String comment(String name) {
    List<String> lines = DEFAULTS.getValue(name).origin().comments();
    assertFalse(name + " needs a comment in milena-defaults.conf", lines.isEmpty());
    return String.join("", lines).strip();
  }
}
