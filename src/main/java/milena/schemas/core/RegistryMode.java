package milena.schemas.core;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;

/** Determines which changes a subject, or the whole registry, accepts. */
enum RegistryMode {
  READWRITE,
  READONLY,
  /** As the global mode, it also applies to subjects that have their own mode. */
  READONLY_OVERRIDE,
  /** Clients choose ids and versions, and compatibility is not checked. */
  IMPORT;

  static RegistryMode of(JsonNode json) {
    return RegistryJson.constant(values(), json.path("mode"))
        .orElseThrow(
            () ->
                new RegistryError(
                    RegistryError.INVALID_MODE, "Invalid mode. Use one of %s.", List.of(values())));
  }

  ObjectNode toJson() {
    return RegistryJson.newObject().put("mode", name());
  }

  void requireWritable(String subject) {
    if (this == READONLY || this == READONLY_OVERRIDE) {
      throw new RegistryError(
          RegistryError.NOT_PERMITTED,
          "%s is in read-only mode (%s). Set the mode to READWRITE first.",
          nameOf(subject),
          this);
    }
  }

  /** Names the scope of a mode at the start of an error message. */
  static String nameOf(String subject) {
    return subject == null ? "The registry" : "Subject '" + subject + "'";
  }
}
