package milena.kafka.api.admin.config;

import org.apache.kafka.common.errors.InvalidRequestException;

/** Validates resource names for the configuration APIs. */
final class ConfigResources {
  private ConfigResources() {}

  /** Fails unless the name is this broker's id: each broker responds only for itself. */
  static void requireNode(String name, int nodeId, String orElse) {
    int id;
    try {
      id = Integer.parseInt(name);
    } catch (NumberFormatException e) {
      throw new InvalidRequestException("A broker resource needs a numeric id, not " + name);
    }
    if (id != nodeId) {
      throw new InvalidRequestException(
          "Unexpected broker id, expected " + nodeId + orElse + ", but received " + name);
    }
  }
}
