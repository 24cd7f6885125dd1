package milena.kafka.api.admin.config;

import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;

/** Changes this node's log levels. They are lost when the node stops. */
final class LoggerChanges {
  /** The protocol's operation codes. */
  static final byte SET = 0;

  static final byte DELETE = 1;
  static final byte APPEND = 2;
  static final byte SUBTRACT = 3;

  private static final Set<String> LEVELS =
      Set.of("FATAL", "ERROR", "WARN", "INFO", "DEBUG", "TRACE");

  private LoggerChanges() {}

  /** Applies all changes or, if one is invalid, none. */
  static void alter(
      LogLevels logLevels, Collection<AlterableConfig> changes, boolean validateOnly) {
    Map<String, String> present = logLevels.levels();
    changes.forEach(change -> check(change, present));
    if (!validateOnly) {
      for (AlterableConfig change : changes) {
        if (change.configOperation() == SET) {
          logLevels.set(change.name(), change.value());
        } else {
          logLevels.unset(change.name());
        }
      }
    }
  }

  private static void check(AlterableConfig change, Map<String, String> present) {
    switch (change.configOperation()) {
      case SET -> {
        requirePresent(change.name(), present);
        if (!LEVELS.contains(change.value())) {
          throw new InvalidConfigurationException(
              "Cannot set the log level of "
                  + change.name()
                  + " to "
                  + change.value()
                  + " as it is not a supported log level. Valid log levels are "
                  + String.join(", ", new TreeSet<>(LEVELS)));
        }
      }
      case DELETE -> {
        requirePresent(change.name(), present);
        if (change.name().equals(LogLevels.ROOT)) {
          throw new InvalidRequestException(
              "Removing the log level of the " + LogLevels.ROOT + " logger is not allowed");
        }
      }
      case APPEND, SUBTRACT ->
          throw new InvalidRequestException(
              (change.configOperation() == APPEND ? "APPEND" : "SUBTRACT")
                  + " operation is not allowed for the BROKER_LOGGER resource");
      default ->
          throw new InvalidRequestException(
              "Unknown operation type "
                  + change.configOperation()
                  + " is not allowed for the BROKER_LOGGER resource");
    }
  }

  private static void requirePresent(String logger, Map<String, String> present) {
    if (!present.containsKey(logger)) {
      throw new InvalidConfigurationException("Logger " + logger + " does not exist!");
    }
  }
}
