package milena.node;

import static org.junit.Assert.assertEquals;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaMethodCall;
import com.tngtech.archunit.core.domain.JavaModifier;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import milena.common.config.BrokerConfig;
import milena.common.config.BrokerSettings;
import milena.common.config.ConfigLayers;
import milena.common.config.LogConfig;
import milena.common.config.Setting;
import milena.common.config.Setting.Support;
import milena.common.config.SettingsException;
import milena.common.config.ThrottleConfig;
import milena.common.config.TierConfig;
import milena.testing.ProductClasses;
import milena.testing.Slow;
import org.junit.BeforeClass;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/**
 * Holds the tables of settings to their word. A setting changes parts of the parsed configuration:
 * an honoured one a part that the product reads, an idle one none.
 */
@Category(Slow.class)
public class HonouredSettingsTest extends JUnitSuite {
  private static final Map<String, String> NODE =
      Map.of(
          "process.roles", "broker,controller",
          "node.id", "1",
          "listeners", "PLAINTEXT://:9092,OTHER://:9094,CONTROLLER://:9093,SPARE://:9095",
          "listener.security.protocol.map",
              "PLAINTEXT:PLAINTEXT,OTHER:PLAINTEXT,CONTROLLER:PLAINTEXT,SPARE:PLAINTEXT",
          "controller.listener.names", "CONTROLLER",
          "controller.quorum.voters", "1@localhost:9093",
          "log.dirs", "/a");

  private static final Map<String, Object> NODE_PARTS = parts(BrokerConfig.parse(NODE).config());

  private static final String TIER_PLUGIN = "remote.log.storage.manager.class.name";

  /** Another value that is good, where it can't be guessed; more settings may go with it. */
  private static final Map<String, Map<String, String>> EXAMPLES =
      Map.ofEntries(
          example("node.id", "2", "controller.quorum.voters", "2@localhost:9093"),
          example("process.roles", "controller", "listeners", "CONTROLLER://:9093"),
          example("broker.rack", "r"),
          example(LogConfig.ENCRYPTION_KEY, "shop-1"),
          example(TierConfig.ENABLE, "false", TierConfig.STORE, "/t"),
          example("milena.tier.s3.endpoint", "http://h", TierConfig.STORE, "s3://logs"),
          example("milena.tier.s3.region", "north", TierConfig.STORE, "s3://logs"),
          example("milena.tier.s3.path.style", "true", TierConfig.STORE, "s3://logs"),
          ofTierPlugin("remote.log.storage.manager.class.path", "/p"),
          ofTierPlugin("remote.log.storage.manager.impl.prefix", "own."),
          ofTierPlugin("remote.log.metadata.manager.class.name", "a.List"),
          ofTierPlugin("remote.log.metadata.manager.class.path", "/p"),
          ofTierPlugin("remote.log.metadata.manager.impl.prefix", "own."),
          ofTierPlugin("remote.log.metadata.manager.listener.name", "OTHER"),
          ofTierPlugin("remote.log.metadata.custom.metadata.max.bytes", "7"),
          example("listeners", NODE.get("listeners").replace("9092", "9192")),
          example("advertised.listeners", "PLAINTEXT://localhost:9092"),
          example(
              "listener.security.protocol.map",
              NODE.get("listener.security.protocol.map") + ",MORE:PLAINTEXT"),
          example("inter.broker.listener.name", "OTHER"),
          example("controller.listener.names", "CONTROLLER,SPARE"),
          example("controller.quorum.voters", "1@127.0.0.1:9093"),
          example("controller.quorum.bootstrap.servers", "localhost:9093"),
          example("log.dirs", "/b"),
          example("log.dir", "/b", "log.dirs", null),
          example("metadata.log.dir", "/m"),
          example("cordoned.log.dirs", "*"),
          example("log.cleanup.policy", "compact"),
          example("log.message.timestamp.type", "LogAppendTime"),
          example("compression.type", "gzip"),
          example("compression.gzip.level", "5", "compression.type", "gzip"),
          example("compression.lz4.level", "5", "compression.type", "lz4"),
          example("compression.zstd.level", "5", "compression.type", "zstd"),
          example("max.connections.per.ip.overrides", "h:1"),
          example("ssl.client.auth", "required"),
          example("sasl.oauthbearer.assertion.algorithm", "ES256"),
          example(
              "leader.imbalance.check.interval.seconds",
              "5",
              "auto.leader.rebalance.enable",
              "true"),
          example("group.coordinator.rebalance.protocols", "classic"),
          example("group.consumer.migration.policy", "disabled"),
          example("group.share.min.delivery.count.limit", "3"));

  /** One must say what node.id says, the others have one value that is served: PLAINTEXT. */
  private static final Set<String> NO_CHOICE =
      Set.of("broker.id", "security.inter.broker.protocol", "listener.security.protocol.map");

  /** Plugins and a few checks look these up by name: see their tests. */
  private static final Set<String> BY_NAME =
      Set.of(
          "create.topic.policy.class.name",
          "alter.config.policy.class.name",
          "client.quota.callback.class",
          "replica.selector.class",
          "metric.reporters",
          "group.consumer.assignors",
          "group.share.assignors",
          "group.streams.assignors",
          "group.streams.topology.description.plugin.class",
          TIER_PLUGIN,
          "authorizer.class.name",
          "super.users",
          "milena.remote.firewalled",
          "allow.everyone.if.no.acl.found");

  /** Settings that each listener can have for itself. */
  private static final Pattern SECURITY =
      Pattern.compile(
          "(ssl|sasl)\\..*|security.providers|principal.builder.class"
              + "|connections.max.reauth.ms|connection.failed.authentication.delay.ms"
              + "|delegation.token.secret.key");

  private static final String SETTINGS = "milena.common.config";

  /** The parts that something outside the configuration reads, as Record.part. */
  private static final Set<String> READ = new HashSet<>();

  /** Those that are read of the settings in force, and so again after a change. */
  private static final Set<String> FOLLOWED = new HashSet<>();

  /** The records that are handed on whole from there. */
  private static final Set<String> HANDED_ON = new HashSet<>();

  @BeforeClass
  public static void findWhatIsRead() {
    JavaClasses product = ProductClasses.get();
    handOn(LogConfig.class);
    Set<JavaCodeUnit> following = new HashSet<>();
    for (JavaClass each : product) {
      if (!each.getPackageName().equals(SETTINGS)) {
        for (JavaCodeUnit unit : each.getCodeUnits()) {
          Set<String> parts = partsReadBy(unit);
          READ.addAll(parts);
          if (parts.contains("EffectiveSettings.broker")) {
            follow(unit, following);
          }
        }
      }
    }
  }

  /** Code that has the settings in force, and code that it hands them to. */
  private static void follow(JavaCodeUnit unit, Set<JavaCodeUnit> following) {
    if (!following.add(unit)) {
      return;
    }
    FOLLOWED.addAll(partsReadBy(unit));
    for (JavaMethodCall call : unit.getMethodCallsFromSelf()) {
      for (JavaClass type : call.getTarget().getRawParameterTypes()) {
        if (type.isEquivalentTo(BrokerConfig.class)) {
          call.getTarget().resolveMember().ifPresent(handed -> follow(handed, following));
        } else if (type.getPackageName().equals(SETTINGS)) {
          handOn(type.reflect());
        }
      }
    }
  }

  /** A record takes its groups with it. */
  private static void handOn(Class<?> type) {
    if (type.isRecord() && HANDED_ON.add(type.getSimpleName())) {
      Stream.of(type.getRecordComponents()).forEach(group -> handOn(group.getType()));
    }
  }

  /** What a method uses of records; what these say of several parts counts for each of them. */
  private static Set<String> partsReadBy(JavaCodeUnit unit) {
    Set<String> parts = new HashSet<>();
    for (JavaAccess<?> access : unit.getAccessesFromSelf()) {
      parts.add(part(access));
      if (access instanceof JavaMethodCall call
          && call.getTargetOwner().getPackageName().equals(SETTINGS)
          && call.getTargetOwner().isRecord()) {
        call.getTarget()
            .resolveMember()
            .filter(method -> !method.getModifiers().contains(JavaModifier.STATIC))
            .filter(method -> !method.equals(unit))
            .ifPresent(method -> parts.addAll(partsReadBy(method)));
      }
    }
    unit.getMethodReferencesFromSelf().forEach(reference -> parts.add(part(reference)));
    return parts;
  }

  private static String part(JavaAccess<?> access) {
    return access.getTargetOwner().getSimpleName() + "." + access.getTarget().getName();
  }

  private static Map.Entry<String, Map<String, String>> example(
      String name, String value, String... others) {
    Map<String, String> settings = new HashMap<>();
    settings.put(name, value);
    for (int i = 0; i < others.length; i += 2) {
      settings.put(others[i], others[i + 1]);
    }
    return Map.entry(name, settings);
  }

  private static Map.Entry<String, Map<String, String>> ofTierPlugin(String name, String value) {
    return example(name, value, TierConfig.ENABLE, "true", TIER_PLUGIN, "a.Store", "own.x", "1");
  }

  @Test
  public void eachHonouredSettingIsRead() {
    List<String> wrong = new ArrayList<>();
    for (Setting setting : settings(Support.HONOURED)) {
      if (!BY_NAME.contains(setting.name())
          && changedBy(setting).stream().noneMatch(READ::contains)) {
        wrong.add(setting.name());
      }
    }
    assertEquals("honoured, but read by nothing", List.of(), wrong);
  }

  @Test
  public void noIdleSettingIsRead() {
    List<String> wrong = new ArrayList<>();
    for (Setting setting : settings(Support.IDLE)) {
      if (changedBy(setting).stream().anyMatch(READ::contains)) {
        wrong.add(setting.name());
      }
    }
    assertEquals("said to be without effect, but read", List.of(), wrong);
  }

  @Test
  public void eachDynamicSettingIsFollowedWhileANodeRuns() {
    List<String> wrong = new ArrayList<>();
    for (Setting setting : settings(Support.HONOURED)) {
      if (setting.isDynamic()
          && changedBy(setting).stream()
              .noneMatch(part -> FOLLOWED.contains(part) || HANDED_ON.contains(recordOf(part)))) {
        wrong.add(setting.name());
      }
    }
    assertEquals("can be changed at run time, but are read at the start alone", List.of(), wrong);
  }

  /** Under a listener's prefix a setting counts for that listener, or is warned of. */
  @Test
  public void settingsOfOneListenerCountOrAreWarnedOf() {
    Set<String> count = new TreeSet<>();
    for (Setting setting : settings(Support.HONOURED)) {
      String name = "listener.name.plaintext." + setting.name();
      for (String value : values(setting)) {
        try {
          BrokerConfig.Parsed parsed = BrokerConfig.parse(with(Map.of(name, value)));
          if (!parts(parsed.config()).equals(NODE_PARTS)) {
            count.add(setting.name());
          } else if (parsed.warnings().isEmpty()) {
            count.add(name + " is silent");
          }
          break;
        } catch (SettingsException e) {
          // Not a good value: the next.
        }
      }
    }
    Set<String> expected = new TreeSet<>();
    for (String each : List.of("max.connections", "max.connection.creation.rate")) {
      if (BrokerSettings.find(each).support() == Support.HONOURED) {
        expected.add(each);
      }
    }
    for (Setting setting : settings(Support.HONOURED)) {
      if (SECURITY.matcher(setting.name()).matches() && !EXAMPLES.containsKey(setting.name())) {
        expected.add(setting.name());
      }
    }
    assertEquals(expected, count);
  }

  private static List<Setting> settings(Support support) {
    return BrokerSettings.all().stream()
        .filter(each -> each.support() == support && !NO_CHOICE.contains(each.name()))
        .toList();
  }

  /** The parts of the configuration that another value of the setting changes. */
  private static Set<String> changedBy(Setting setting) {
    Map<String, String> example = EXAMPLES.get(setting.name());
    Map<String, String> others = new HashMap<>(example == null ? Map.of() : example);
    others.remove(setting.name());
    boolean named = NODE.containsKey(setting.name());
    Map<String, String> base = with(others);
    if (!named) {
      base.remove(setting.name());
    }
    for (String value : example == null ? values(setting) : List.of(example.get(setting.name()))) {
      try {
        Map<String, String> changed = new HashMap<>(base);
        changed.put(setting.name(), value);
        Map<String, Object> after = parts(BrokerConfig.parse(changed).config());
        Map<String, Object> before =
            example == null || named ? NODE_PARTS : parts(BrokerConfig.parse(base).config());
        Set<String> parts = new TreeSet<>(after.keySet());
        parts.removeIf(part -> Objects.equals(after.get(part), before.get(part)));
        if (!parts.isEmpty()) {
          return parts;
        }
      } catch (SettingsException e) {
        // Not a good value: the next.
      }
    }
    return Set.of();
  }

  private static List<String> values(Setting setting) {
    return switch (setting.type()) {
      case BOOLEAN -> List.of("true", "false");
      case INT, LONG, SHORT ->
          Stream.of(1L, 2L, 7L, 30L, 700L, 7000L, 70_000L, 7_000_000L, 700_000_000L)
              .map(Object::toString)
              .toList();
      case DOUBLE -> List.of("0.3", "3.0");
      default -> List.of("x", "1");
    };
  }

  private static Map<String, String> with(Map<String, String> changes) {
    Map<String, String> settings = new HashMap<>(NODE);
    settings.putAll(changes);
    settings.values().removeIf(Objects::isNull);
    return settings;
  }

  /** All that the product is given, by record and part. */
  private static Map<String, Object> parts(BrokerConfig config) {
    Map<String, Object> parts = new TreeMap<>();
    take(config, parts);
    take(LogConfig.of(Map.of(), config.layers()), parts);
    take(ThrottleConfig.of(config.layers()), parts);
    Stream.<Record>of(
            config.replication(),
            config.liveness(),
            config.offsetsTopic(),
            config.shareState(),
            config.balancer(),
            config.tokens())
        .forEach(group -> take(group, parts));
    parts.put("BrokerConfig.degradesBrokers", config.degradesBrokers());
    parts.put("BrokerConfig.rack", config.rack());
    parts.put("BrokerConfig.leaderBalance", config.leaderBalance());
    return parts;
  }

  private static void take(Record record, Map<String, Object> parts) {
    for (RecordComponent component : record.getClass().getRecordComponents()) {
      try {
        Object value = component.getAccessor().invoke(record);
        if (value instanceof ConfigLayers) {
          continue;
        }
        if (value instanceof Record inner) {
          take(inner, parts);
        } else if (value instanceof Map<?, ?> byName
            && !byName.isEmpty()
            && byName.values().stream().allMatch(Record.class::isInstance)) {
          new TreeMap<>(byName).values().forEach(inner -> take((Record) inner, parts));
        } else {
          String part = record.getClass().getSimpleName() + "." + component.getName();
          // Some records are there twice.
          parts.merge(part, value, (one, other) -> one + " and " + other);
        }
      } catch (ReflectiveOperationException e) {
        throw new AssertionError(e);
      }
    }
  }

  private static String recordOf(String part) {
    return part.substring(0, part.indexOf('.'));
  }
}
