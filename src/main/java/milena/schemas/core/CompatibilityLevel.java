package milena.schemas.core;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;

/** Determines which earlier versions a new schema is compared with, and in which direction. */
enum CompatibilityLevel {
  NONE,
  BACKWARD,
  BACKWARD_TRANSITIVE,
  FORWARD,
  FORWARD_TRANSITIVE,
  FULL,
  FULL_TRANSITIVE;

  static CompatibilityLevel of(JsonNode name) {
    return RegistryJson.constant(values(), name)
        .orElseThrow(
            () ->
                new RegistryError(
                    RegistryError.INVALID_LEVEL,
                    "Invalid compatibility level. Use one of %s.",
                    List.of(values())));
  }

  boolean newMustReadOld() {
    return this != NONE && this != FORWARD && this != FORWARD_TRANSITIVE;
  }

  boolean oldMustReadNew() {
    return this != NONE && this != BACKWARD && this != BACKWARD_TRANSITIVE;
  }

  boolean isTransitive() {
    return this == BACKWARD_TRANSITIVE || this == FORWARD_TRANSITIVE || this == FULL_TRANSITIVE;
  }
}
