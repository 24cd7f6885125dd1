package milena.node.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigList;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueType;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.stream.Collectors;
import milena.common.StartFailure;
import milena.common.TextInput;

/**
 * Holds the contents of one settings file.
 *
 * @param named all settings of a properties file, or those under {@code milena.broker} of HOCON
 * @param hocon the rest of a HOCON file
 * @param warnings about settings that have no effect, one line each
 */
record SettingsFile(Map<String, String> named, Config hocon, List<String> warnings) {
  static final SettingsFile NONE = new SettingsFile(Map.of(), ConfigFactory.empty(), List.of());

  /**
   * Reads HOCON if the name ends in {@code .conf}, {@code .json} or {@code .hocon}, else
   * properties.
   *
   * @throws StartFailure when the file can't be read or parsed
   */
  static SettingsFile read(Path file) {
    if (!Files.isReadable(file) || Files.isDirectory(file)) {
      throw new StartFailure("The configuration file " + file + " can't be read.");
    }
    String name = file.getFileName().toString();
    return name.endsWith(".conf") || name.endsWith(".json") || name.endsWith(".hocon")
        ? readHocon(file)
        : readProperties(file);
  }

  private static SettingsFile readHocon(Path file) {
    try {
      TextInput input = TextInput.of(Files.readAllBytes(file), StandardCharsets.UTF_8);
      String text = input.settings();
      // Only the library's own reader finds includes next to the file, but it reads no UTF-16.
      Config config =
          (input.charset().equals(StandardCharsets.UTF_8)
                  ? ConfigFactory.parseFile(
                      file.toFile(), ConfigParseOptions.defaults().setAllowMissing(false))
                  : ConfigFactory.parseString(text))
              .resolve();
      Map<String, String> broker = new TreeMap<>();
      if (config.hasPath("milena.broker")) {
        flatten("", config.getObject("milena.broker"), broker);
      }
      return new SettingsFile(broker, config.withoutPath("milena.broker"), List.of());
    } catch (ConfigException | IOException e) {
      throw new StartFailure(
          "The configuration file " + file + " can't be parsed: " + e.getMessage(), e);
    }
  }

  private static SettingsFile readProperties(Path file) {
    Properties properties;
    try {
      // Kafka reads this file as Latin-1.
      properties = TextInput.of(Files.readAllBytes(file), StandardCharsets.ISO_8859_1).properties();
    } catch (IOException e) {
      throw new StartFailure(
          "The configuration file " + file + " can't be parsed: " + e.getMessage(), e);
    }
    Map<String, String> broker = new TreeMap<>();
    properties.stringPropertyNames().forEach(n -> broker.put(n, properties.getProperty(n)));
    return new SettingsFile(broker, ConfigFactory.empty(), List.of());
  }

  /** All its settings by name. */
  Map<String, String> all() {
    Map<String, String> all = new TreeMap<>(named);
    flatten("", hocon.root(), all);
    return all;
  }

  /** Converts nested HOCON to Kafka's flat names: {@code log { retention.ms = 1 }} is one name. */
  private static void flatten(String prefix, ConfigObject object, Map<String, String> flat) {
    object.forEach(
        (key, value) -> {
          String name = prefix.isEmpty() ? key : prefix + "." + key;
          if (value.valueType() == ConfigValueType.OBJECT) {
            flatten(name, (ConfigObject) value, flat);
          } else if (value.valueType() != ConfigValueType.NULL) {
            flat.put(name, text(value));
          }
        });
  }

  private static String text(ConfigValue value) {
    return value instanceof ConfigList list
        ? list.stream().map(SettingsFile::text).collect(Collectors.joining(","))
        : String.valueOf(value.unwrapped());
  }

  /** Without values, since they may be secret. */
  @Override
  public String toString() {
    return "SettingsFile" + named.keySet();
  }
}
