package milena.cli.client;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows and changes the settings of topics, brokers and groups. */
@Command(
    name = "configs",
    description = "Shows and changes the settings of topics, brokers and groups.",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    usageHelpAutoWidth = true,
    synopsisSubcommandLabel = "(show | set | unset)",
    footer = {
      "",
      "Examples:",
      "  milena configs show topic orders --all",
      "  milena configs set topic orders retention.ms=3600000 cleanup.policy=compact",
      "  milena configs set broker default log.cleaner.threads=2",
      "  milena configs unset topic orders retention.ms"
    },
    subcommands = {
      ConfigsCommand.Show.class,
      ConfigsCommand.SetThem.class,
      ConfigsCommand.Unset.class
    })
public final class ConfigsCommand extends ClusterCommandGroup {
  /** The types of resource that have settings. */
  enum Kind {
    topic(ConfigResource.Type.TOPIC),
    broker(ConfigResource.Type.BROKER),
    group(ConfigResource.Type.GROUP);

    private final ConfigResource.Type type;

    Kind(ConfigResource.Type type) {
      this.type = type;
    }
  }

  /** Base of the subcommands: parses the resource. */
  abstract static class OfResource extends ClientCommand {
    @Parameters(index = "0", paramLabel = "KIND", description = "One of: ${COMPLETION-CANDIDATES}.")
    private Kind kind;

    @Parameters(
        index = "1",
        paramLabel = "NAME",
        description = "A topic's or group's name, a broker's id, or 'default' for all brokers.")
    private String name;

    /**
     * @throws CommandFailure when the resource is a broker that is down
     */
    ConfigResource resource(Admin admin) throws ExecutionException, InterruptedException {
      if (kind == Kind.broker && name.equals("default")) {
        return new ConfigResource(ConfigResource.Type.BROKER, "");
      }
      if (kind == Kind.broker) {
        BrokerChecks.requireUp(admin, Numbers.nonNegative(name, "broker id"));
      }
      return new ConfigResource(kind.type, name);
    }

    String what() {
      return kind + " " + name;
    }
  }

  @Command(name = "show", description = "Shows the settings that differ from their defaults.")
  static final class Show extends OfResource {
    @Option(names = "--all", description = "Show all settings in force, defaults included.")
    private boolean all;

    @Override
    int run() throws Exception {
      try (Admin admin = admin()) {
        ConfigResource resource = resource(admin);
        Config config =
            TopicsCommand.known(
                resource.name(), admin.describeConfigs(List.of(resource)).values().get(resource));
        Rows rows = new Rows("name", "value", "source");
        config.entries().stream()
            .filter(e -> all || isSet(resource, e))
            .sorted((a, b) -> a.name().compareTo(b.name()))
            .forEach(
                e ->
                    rows.add(
                        e.name(),
                        e.isSensitive() ? "(secret)" : e.value(),
                        e.source().name().toLowerCase(Locale.ROOT).replace('_', ' ')));
        if (rows.isEmpty() && !json) {
          say("Nothing is set for " + what() + "; --all shows the defaults.");
        } else {
          show(rows);
        }
        return 0;
      }
    }
  }

  @Command(name = "set", description = "Changes settings.")
  static final class SetThem extends OfResource {
    @Parameters(
        index = "2..*",
        arity = "1..*",
        paramLabel = "NAME=VALUE",
        description = "New values.")
    private Map<String, String> settings = new LinkedHashMap<>();

    @Override
    int run() throws Exception {
      try (Admin admin = admin()) {
        alter(admin, resource(admin), settings, List.of());
        tell("Set " + settings.keySet() + " of " + what() + ".", Map.of("set", settings));
        return 0;
      }
    }
  }

  @Command(name = "unset", description = "Resets settings to their defaults.")
  static final class Unset extends OfResource {
    @Parameters(index = "2..*", arity = "1..*", paramLabel = "NAME", description = "Setting names.")
    private List<String> settings;

    @Override
    int run() throws Exception {
      try (Admin admin = admin()) {
        ConfigResource resource = resource(admin);
        Config before =
            TopicsCommand.known(
                resource.name(), admin.describeConfigs(List.of(resource)).values().get(resource));
        alter(admin, resource, Map.of(), settings);
        List<String> unset =
            settings.stream()
                .filter(name -> before.get(name) != null && isSet(resource, before.get(name)))
                .toList();
        tell(
            unset.isEmpty()
                ? settings + " of " + what() + " wasn't set."
                : "Unset " + unset + " of " + what() + ".",
            Map.of("unset", unset));
        return 0;
      }
    }
  }

  static void alter(
      Admin admin, ConfigResource resource, Map<String, String> set, Collection<String> unset)
      throws ExecutionException, InterruptedException {
    List<AlterConfigOp> changes = new ArrayList<>();
    set.forEach(
        (name, value) ->
            changes.add(new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET)));
    unset.forEach(
        name ->
            changes.add(new AlterConfigOp(new ConfigEntry(name, ""), AlterConfigOp.OpType.DELETE)));
    TopicsCommand.known(
        resource.name(), admin.incrementalAlterConfigs(Map.of(resource, changes)).all());
  }

  /** The settings that were changed on each resource, by name. */
  static Map<ConfigResource, Map<String, String>> overridden(
      Admin admin, Collection<ConfigResource> resources)
      throws ExecutionException, InterruptedException {
    Map<ConfigResource, Map<String, String>> all = new HashMap<>();
    if (!resources.isEmpty()) {
      admin
          .describeConfigs(resources)
          .all()
          .get()
          .forEach(
              (resource, config) -> {
                Map<String, String> set = new TreeMap<>();
                config.entries().stream()
                    .filter(e -> isSet(resource, e))
                    .forEach(e -> set.put(e.name(), e.isSensitive() ? "(secret)" : e.value()));
                all.put(resource, set);
              });
    }
    return all;
  }

  /**
   * Whether the setting was changed at run time; for a broker, changes for all brokers count as
   * well.
   */
  private static boolean isSet(ConfigResource resource, ConfigEntry entry) {
    return switch (entry.source()) {
      case DYNAMIC_TOPIC_CONFIG -> resource.type() == ConfigResource.Type.TOPIC;
      case DYNAMIC_GROUP_CONFIG -> resource.type() == ConfigResource.Type.GROUP;
      case DYNAMIC_BROKER_CONFIG, DYNAMIC_DEFAULT_BROKER_CONFIG ->
          resource.type() == ConfigResource.Type.BROKER;
      default -> false;
    };
  }
}
