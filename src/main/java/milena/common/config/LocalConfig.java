package milena.common.config;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Holds a node's values of the {@link LocalSettings}.
 *
 * @param given the values that were set, by name
 */
public record LocalConfig(Map<String, String> given) {
  /**
   * @throws SettingsException if a value is invalid
   */
  public LocalConfig {
    given = Map.copyOf(given);
    List<String> problems =
        given.entrySet().stream()
            .flatMap(
                each ->
                    LocalSettings.named(each.getKey())
                        .problem(each.getKey(), each.getValue())
                        .stream())
            .sorted()
            .toList();
    if (!problems.isEmpty()) {
      throw new SettingsException(problems);
    }
  }

  public LocalConfig with(String name, String value) {
    Map<String, String> changed = new HashMap<>(given);
    changed.put(name, value);
    return new LocalConfig(changed);
  }

  public String text(String name) {
    return (String) value(name);
  }

  public boolean flag(String name) {
    return (Boolean) value(name);
  }

  public int integer(String name) {
    return (Integer) value(name);
  }

  /** The words of a text, between commas or spaces. */
  public List<String> list(String name) {
    return Stream.of(text(name).split("[,\\s]+")).filter(each -> !each.isEmpty()).toList();
  }

  private Object value(String name) {
    Setting setting = LocalSettings.named(name);
    return given.containsKey(name) ? setting.parse(given.get(name)) : setting.defaultValue();
  }

  /** Omits the values, since they may be secret. */
  @Override
  public String toString() {
    return "LocalConfig" + given.keySet();
  }
}
