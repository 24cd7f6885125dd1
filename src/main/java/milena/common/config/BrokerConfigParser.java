package milena.common.config;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import milena.common.Cordon;
import milena.common.config.BrokerConfig.Role;
import milena.common.config.ListenersConfig.Listener;
import org.apache.kafka.common.config.ConfigException;

/** Parses settings and collects all errors before it reports them. */
final class BrokerConfigParser {
  private final ConfigLayers layers;
  private final List<String> problems = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();
  private final Set<Setting> idle = new TreeSet<>(Comparator.comparing(Setting::name));

  /** Whether all values could be parsed, so that they can be compared. */
  private boolean isReadable = true;

  private BrokerConfigParser(ConfigLayers layers) {
    this.layers = layers;
  }

  /** Parses the settings at a node's start. */
  static BrokerConfig.Parsed start(Map<String, String> given) {
    Map<String, String> named = new TreeMap<>();
    given.forEach((name, value) -> named.put(name.trim(), value.trim()));
    boolean hasOlderId = named.containsKey("broker.id");
    copyNodeId(named);
    if (!named.getOrDefault(TierConfig.STORE, "").isEmpty()) {
      named.putIfAbsent(TierConfig.ENABLE, "true");
    }
    BrokerConfigParser parser = new BrokerConfigParser(ConfigLayers.of(named));
    if (hasOlderId) {
      parser.warnings.add("broker.id is deprecated: use node.id instead");
    }
    named.forEach(parser::requireSound);
    parser.requireAll();
    if (parser.isReadable && !parser.problems.isEmpty()) {
      parser.problems.addAll(conflicts(parser.layers));
    }
    parser.failOnProblems();
    return parser.parse(List.of());
  }

  /** Parses the settings of a running node, ignoring invalid dynamic ones. */
  static BrokerConfig.Parsed running(ConfigLayers layers) {
    DynamicSettings dynamic = DynamicSettings.of(layers);
    return new BrokerConfigParser(dynamic.layers()).parse(dynamic.ignored());
  }

  /** Conflicts between settings that are valid by themselves. */
  static List<String> conflicts(ConfigLayers layers) {
    try {
      new BrokerConfigParser(layers).together();
      return List.of();
    } catch (SettingsException e) {
      return e.problems();
    }
  }

  private BrokerConfig.Parsed parse(List<BrokerConfig.Ignored> ignored) {
    BrokerConfig config = together();
    layers.given().forEach((name, value) -> warnIfIneffective(name, value, config.listeners()));
    layers.ofCluster().forEach((name, value) -> warnIfIneffective(name, value, config.listeners()));
    layers.ofBroker().forEach((name, value) -> warnIfIneffective(name, value, config.listeners()));
    for (BrokerConfig.Ignored each : ignored) {
      String why = each.why().replaceFirst("^" + Pattern.quote(each.name() + ": "), "");
      warnings.add(each.name() + " was changed at run time and is ignored: " + why);
    }
    return new BrokerConfig.Parsed(
        config, warnings.stream().distinct().sorted().toList(), List.copyOf(idle), ignored);
  }

  private BrokerConfig together() {
    Set<Role> roles =
        layers.list("process.roles").stream()
            .map(role -> Role.valueOf(role.toUpperCase(Locale.ROOT)))
            .collect(Collectors.toCollection(TreeSet::new));
    int nodeId = layers.integer("node.id");
    ListenersConfig listeners = new ListenersParser(layers, roles, problems).parse();
    QuorumConfig quorum = QuorumConfig.parse(layers, nodeId, roles, problems);
    Map<String, ListenerSecurity> security = new HashMap<>();
    for (Listener each : listeners.bound()) {
      security.put(each.name(), ListenerSecurity.of(layers, each.name(), each.protocol()));
    }
    listeners.controllers().stream()
        .findFirst()
        .ifPresent(
            name ->
                security.put(
                    name,
                    ListenerSecurity.ofNodes(
                        layers,
                        name,
                        listeners.controllerProtocol(),
                        roles.contains(Role.CONTROLLER))));
    TierConfig tier = TierConfig.parse(layers, problems);
    BrokerConfig.Directories directories = directories();
    SettingsChecks.check(layers, problems, warnings);
    SecurityChecks.check(layers, listeners, security, problems, warnings);
    failOnProblems();
    if (roles.contains(Role.BROKER) && !listeners.isAdvertised(listeners.interBroker())) {
      warnings.add(
          "advertised.listeners: without "
              + listeners.interBroker()
              + ", the inter-broker listener, other brokers can't replicate from this one");
    }
    return new BrokerConfig(
        nodeId,
        roles,
        listeners,
        security,
        quorum,
        directories,
        NetworkConfig.of(layers, listeners),
        BrokerConfig.Topics.of(layers),
        BrokerConfig.Upkeep.of(layers),
        GroupsConfig.of(layers),
        BrokerConfig.Transactions.of(layers),
        tier,
        layers);
  }

  private void failOnProblems() {
    if (!problems.isEmpty()) {
      throw new SettingsException(problems);
    }
  }

  /** Copies node.id and its older name broker.id to each other. */
  private static void copyNodeId(Map<String, String> given) {
    String older = given.get("broker.id");
    String newer = given.get("node.id");
    if (newer == null && older != null) {
      given.put("node.id", older);
    } else if (older == null && newer != null) {
      given.put("broker.id", newer);
    }
  }

  private void requireSound(String name, String value) {
    Setting setting = BrokerSettings.find(name);
    if (setting != null) {
      isReadable &= ConfigLayers.parses(setting, value);
      setting
          .problem(name, value)
          .ifPresent(text -> problems.add(text.startsWith(name) ? text : name + ": " + text));
    }
  }

  private void requireAll() {
    for (Setting setting : BrokerSettings.all()) {
      if (setting.isRequired() && !layers.given().containsKey(setting.name())) {
        isReadable = false;
        problems.add(setting.name() + " is not given: " + setting.doc());
      }
    }
  }

  /** Whether a setting names a class from outside Apache Kafka. */
  private boolean hasPlugins() {
    return layers.given().entrySet().stream()
        .filter(each -> each.getKey().matches(".*\\.class(\\.name)?|metric\\.reporters"))
        .anyMatch(each -> !each.getValue().trim().matches("|(org\\.apache\\.)?kafka\\..*"));
  }

  /** Adds a warning if the setting has no effect or an unexpected one. */
  private void warnIfIneffective(String name, String value, ListenersConfig listeners) {
    Setting setting = BrokerSettings.find(name);
    if (setting == null) {
      if (!ConfigProviders.configures(name) && !TierStoreParser.isOfPlugin(name, layers)) {
        String warning = SimilarNames.unknown(name);
        warnings.add(
            hasPlugins() ? warning.replace(" and ignored", "; only plugins get it") : warning);
      }
    } else if (setting.support() == Setting.Support.IDLE) {
      if (!setting.isDefault(value)) {
        idle.add(setting);
      }
    } else if (!setting.name().equals(name)) {
      if (!BrokerSettings.isPerListener(setting.name())) {
        warnings.add(
            name
                + " has no effect: "
                + setting.name()
                + " applies to the whole node, not to one"
                + " listener");
      } else if (Stream.concat(
              listeners.bound().stream().map(Listener::name), listeners.controllers().stream())
          .noneMatch(each -> name.startsWith(BrokerSettings.ofListener(each, "")))) {
        warnings.add(
            SimilarNames.strayPrefix(
                name, listeners.bound().stream().map(ListenersConfig.Listener::name).toList()));
      }
    }
  }

  private Path path(String directory) {
    try {
      return Path.of(directory).toAbsolutePath().normalize();
    } catch (InvalidPathException e) {
      problems.add("A log directory has an impossible name: " + e.getReason() + ".");
      return Path.of("");
    }
  }

  private BrokerConfig.Directories directories() {
    List<String> named = layers.list("log.dirs");
    Set<Path> logs = new LinkedHashSet<>();
    for (String directory : named.isEmpty() ? layers.list("log.dir") : named) {
      logs.add(path(directory));
    }
    Optional<String> metadata = layers.optional("metadata.log.dir");
    return new BrokerConfig.Directories(
        List.copyOf(logs),
        metadata.map(this::path).orElseGet(() -> logs.iterator().next()),
        cordoned(logs));
  }

  /**
   * A dynamic value may name a directory that has been removed from log.dirs since. Its other
   * entries still apply.
   */
  private List<Path> cordoned(Set<Path> logs) {
    Cordon cordon = Cordon.of(layers.text(Cordon.SETTING));
    boolean isDynamic = layers.ofBroker().containsKey(Cordon.SETTING);
    cordon.problem(logs).ifPresent(isDynamic ? warnings::add : problems::add);
    return logs.stream().filter(cordon::covers).toList();
  }

  /**
   * Parses numbers by host, as in max.connections.per.ip.overrides.
   *
   * @throws ConfigException when the text isn't a comma-separated list of host:count
   */
  static Map<String, Integer> counts(String text) {
    Map<String, Integer> counts = new HashMap<>();
    for (String pair : text.split(",")) {
      if (pair.isBlank()) {
        continue;
      }
      int colon = pair.lastIndexOf(':');
      try {
        counts.put(
            pair.substring(0, colon).trim(), Integer.parseInt(pair.substring(colon + 1).trim()));
      } catch (IndexOutOfBoundsException | NumberFormatException e) {
        throw new ConfigException("'" + pair.trim() + "' is not host:count");
      }
    }
    return Map.copyOf(counts);
  }
}
