package milena.schemas.runtime;

import java.util.concurrent.TimeoutException;
import milena.schemas.core.RegistryError;
import milena.schemas.core.format.InvalidSchema;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Translates failures into the registry's errors. */
final class RegistryFailures {

  private static final Logger LOG = LoggerFactory.getLogger(SchemaRegistry.class);

  private RegistryFailures() {}

  static RegistryError of(Throwable failure) {
    Throwable cause = Errors.maybeUnwrapException(failure);
    if (cause instanceof RegistryError error) {
      return error;
    }
    if (cause instanceof InvalidSchema) {
      return new RegistryError(RegistryError.INVALID_SCHEMA, cause.getMessage());
    }
    if (cause instanceof TimeoutException) {
      return timedOut();
    }
    LOG.error("A schema registry request failed unexpectedly", cause);
    return storageFailed("See the broker's log.");
  }

  static RegistryError noLeader() {
    return new RegistryError(
        RegistryError.NO_LEADER,
        "The leader of topic _schemas is not available. Retry, or check the cluster's health.");
  }

  static RegistryError timedOut() {
    return new RegistryError(
        RegistryError.TIMED_OUT,
        "The change timed out, and may still take effect. Retry the request.");
  }

  static RegistryError overloaded() {
    return new RegistryError(
        RegistryError.OVERLOADED, "Too many schema registry requests are waiting. Retry later.");
  }

  static RegistryError notOwned() {
    return new RegistryError(
        RegistryError.NOT_PERMITTED,
        "The registry is read-only, because it does not own topic _schemas. Stop any other registry, promote the topic if it is a mirror,"
            + " and run 'milena configs set topic _schemas milena.schema.owned=true'.");
  }

  static RegistryError storageFailed(String reason) {
    return new RegistryError(
        RegistryError.STORAGE_FAILED, "Cannot write to topic _schemas. " + reason);
  }
}
