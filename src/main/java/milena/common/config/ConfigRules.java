package milena.common.config;

import java.util.Map;
import java.util.function.Function;
import milena.common.Outcome;
import org.apache.kafka.common.config.ConfigResource;

/** Validates config changes for the controller. The controller itself knows no setting by name. */
public interface ConfigRules {

  /**
   * Validates the dynamic settings of a resource, including names, values and combinations.
   *
   * @param settings all settings after the change; a client may send null values
   * @param stored the present settings of each resource
   */
  Outcome validate(
      ConfigResource resource,
      Map<String, String> settings,
      Function<ConfigResource, Map<String, String>> stored);

  /** Whether the setting is a comma-separated list, to which values can be added. */
  boolean isList(ConfigResource.Type type, String name);

  /** The value if the setting is not set; null if there is none. */
  String defaultValue(ConfigResource.Type type, String name);
}
