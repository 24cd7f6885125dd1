package milena.metadata.ownership;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import milena.common.FormatLibraries;
import milena.common.Outcome;
import milena.common.ValidationConfig;
import milena.metadata.ClusterImage;
import milena.metadata.HiddenConfig;
import milena.metadata.MetadataEvent;
import org.apache.kafka.common.protocol.Errors;

/**
 * Rejects schema validation while a broker lacks the libraries for it. An embedding application
 * adds only the formats that it uses, so one format is enough.
 */
public final class ValidationSupport {

  private ValidationSupport() {}

  /** Returns the event that records what a registering broker lacks, if that has changed. */
  public static Optional<MetadataEvent> announce(
      ClusterImage image, int brokerId, Map<String, String> missing) {
    HiddenConfig<Map<String, String>> config = HiddenConfig.missingLibraries(brokerId);
    return config.in(image).equals(missing)
        ? Optional.empty()
        : Optional.of(config.replacedBy(missing));
  }

  /** Checks the configs that a topic would have. Unchanged validation settings always pass. */
  public static Outcome check(
      ClusterImage image, Map<String, String> before, Map<String, String> after) {
    if (!ValidationConfig.isOn(after)
        || ValidationConfig.of(after).equals(ValidationConfig.of(before))) {
      return Outcome.SUCCESS;
    }
    boolean needsJson = ValidationConfig.of(after).has(ValidationConfig.Check.JSON);
    for (int brokerId : image.brokers().keySet()) {
      Map<String, String> missing = HiddenConfig.missingLibraries(brokerId).in(image);
      if (needsJson
          ? missing.containsKey(FormatLibraries.JSON.name())
          : missing.size() == FormatLibraries.values().length) {
        return Outcome.of(
            Errors.INVALID_CONFIG,
            "Broker %d lacks the libraries for schema validation. Add those of your formats to its class path: %s."
                .formatted(brokerId, new TreeMap<>(missing)));
      }
    }
    return Outcome.SUCCESS;
  }
}
