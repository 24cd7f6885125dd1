package milena.common.config;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Range;
import org.apache.kafka.common.config.ConfigDef.Type;
import org.apache.kafka.common.config.ConfigDef.ValidList;
import org.apache.kafka.common.config.ConfigDef.ValidString;
import org.apache.kafka.common.config.ConfigDef.Validator;
import org.apache.kafka.common.config.ConfigException;

/**
 * Describes a setting's name, type, default and validation. The tables define each in one line:
 * {@code integer("num.partitions", 1).atLeast(1).doc("...")}.
 *
 * @param defaultValue {@link ConfigDef#NO_DEFAULT_VALUE} if a value is required; null for none
 * @param validator null if all values of the type are valid
 * @param note the reason for {@link Support#IDLE}; else ""
 * @param hidden left out of descriptions unless it was set
 */
public record Setting(
    String name,
    Type type,
    Object defaultValue,
    Validator validator,
    Scope scope,
    Support support,
    String note,
    boolean hidden,
    String doc) {

  private static final Validator FILLED =
      (name, value) -> {
        if (value instanceof List<?> entries && (entries.isEmpty() || entries.contains(""))) {
          throw new ConfigException(name + " is given without a value");
        }
      };

  /** The resources for which a setting can be changed at run time. */
  public enum Scope {
    READ_ONLY,
    PER_BROKER,
    CLUSTER_WIDE
  }

  /** How Milena supports a setting. */
  public enum Support {
    /** Works as in Kafka. */
    HONOURED,
    /** Accepted without effect; clients can't see a difference. */
    IDLE
  }

  static Setting integer(String name, Integer defaultValue) {
    return of(name, Type.INT, defaultValue);
  }

  static Setting small(String name, int defaultValue) {
    return of(name, Type.SHORT, (short) defaultValue);
  }

  static Setting wide(String name, Long defaultValue) {
    return of(name, Type.LONG, defaultValue);
  }

  static Setting real(String name, double defaultValue) {
    return of(name, Type.DOUBLE, defaultValue);
  }

  static Setting flag(String name, boolean defaultValue) {
    return of(name, Type.BOOLEAN, defaultValue);
  }

  static Setting text(String name, String defaultValue) {
    return of(name, Type.STRING, defaultValue);
  }

  static Setting secret(String name) {
    return of(name, Type.PASSWORD, null);
  }

  /** A class name, kept as text: only the part that uses the class loads it. */
  static Setting type(String name, String defaultValue) {
    return of(name, Type.CLASS, defaultValue);
  }

  static Setting list(String name, String... defaultValues) {
    return of(name, Type.LIST, List.of(defaultValues));
  }

  static Setting of(String name, Type type, Object defaultValue) {
    return new Setting(
        name, type, defaultValue, null, Scope.READ_ONLY, Support.HONOURED, "", false, "");
  }

  /** A table of these settings, sorted by name. */
  static Map<String, Setting> table(Stream<Setting> settings) {
    Map<String, Setting> table = new TreeMap<>();
    settings.forEach(setting -> table.put(setting.name(), setting));
    return new LinkedHashMap<>(table); // sorted, with fast lookups
  }

  /** The same setting under another name. */
  Setting named(String other) {
    return new Setting(other, type, defaultValue, validator, scope, support, note, hidden, doc);
  }

  Setting atLeast(Number min) {
    return valid(Range.atLeast(min));
  }

  Setting between(Number min, Number max) {
    return valid(Range.between(min, max));
  }

  Setting oneOf(String... values) {
    return valid(type == Type.LIST ? ValidList.in(values) : ValidString.in(values));
  }

  /** A list that must not be empty if it is set. */
  Setting filled() {
    return valid(FILLED);
  }

  Setting valid(Validator check) {
    return new Setting(name, type, defaultValue, check, scope, support, note, hidden, doc);
  }

  Setting required() {
    Object none = ConfigDef.NO_DEFAULT_VALUE;
    return new Setting(name, type, none, validator, scope, support, note, hidden, doc);
  }

  Setting unset() {
    return new Setting(name, type, null, validator, scope, support, note, hidden, doc);
  }

  Setting clusterWide() {
    Scope wide = Scope.CLUSTER_WIDE;
    return new Setting(name, type, defaultValue, validator, wide, support, note, hidden, doc);
  }

  Setting perBroker() {
    Scope single = Scope.PER_BROKER;
    return new Setting(name, type, defaultValue, validator, single, support, note, hidden, doc);
  }

  Setting idle(String why) {
    return new Setting(name, type, defaultValue, validator, scope, Support.IDLE, why, hidden, doc);
  }

  Setting internal() {
    return new Setting(name, type, defaultValue, validator, scope, support, note, true, doc);
  }

  Setting doc(String sentence) {
    return new Setting(name, type, defaultValue, validator, scope, support, note, hidden, sentence);
  }

  public boolean isRequired() {
    return defaultValue == ConfigDef.NO_DEFAULT_VALUE;
  }

  public boolean isSensitive() {
    return type == Type.PASSWORD;
  }

  public boolean isDynamic() {
    return scope != Scope.READ_ONLY;
  }

  /** The default as text, or null if there is none. */
  public String defaultText() {
    return isRequired() || defaultValue == null ? null : asText(defaultValue);
  }

  /**
   * Parses a value.
   *
   * @throws ConfigException when it has the wrong type or is out of range
   */
  public Object parse(String text) {
    Object value =
        type == Type.CLASS ? text.trim() : ConfigDef.parseType(name, (Object) text, type);
    if (value instanceof List<?> entries) {
      value = entries.stream().distinct().toList();
    }
    if (validator != null) {
      validator.ensureValid(name, value);
    }
    return value;
  }

  /** Formats a parsed value as text. */
  public String asText(Object value) {
    return type == Type.CLASS ? (String) value : ConfigDef.convertToString(value, type);
  }

  /** The reason why the value is invalid, in one message; empty if it is valid by itself. */
  Optional<String> problem(String name, String text) {
    if (text == null) {
      return Optional.of("Null value not supported for : " + name);
    }
    try {
      parse(text);
      return Optional.empty();
    } catch (ConfigException e) {
      return Optional.of(e.getMessage());
    }
  }

  /** Whether {@code text} is blank or equals the default. */
  boolean isDefault(String text) {
    return text.isBlank() || Objects.equals(parse(text), isRequired() ? null : defaultValue);
  }

  /** The documentation, with how Milena supports the setting. */
  public String description() {
    return switch (support) {
      case HONOURED -> doc;
      case IDLE -> doc + " Accepted without effect: " + note + ".";
    };
  }
}
