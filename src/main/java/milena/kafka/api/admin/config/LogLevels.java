package milena.kafka.api.admin.config;

import java.util.Map;

/**
 * Reads and changes the node's log levels, which clients see as resource BROKER_LOGGER (KIP-412).
 */
public interface LogLevels {
  /** Each logger's effective level by name; the root logger is {@link #ROOT}. */
  Map<String, String> levels();

  /** Sets a level. The logger must be in {@link #levels}, and the level must be one of Kafka's. */
  void set(String logger, String level);

  /** Makes the logger inherit its parent's level again. */
  void unset(String logger);

  /** Kafka's name for the root logger. */
  String ROOT = "root";

  /** A node without adjustable log levels. */
  LogLevels NONE =
      new LogLevels() {
        @Override
        public Map<String, String> levels() {
          return Map.of();
        }

        @Override
        public void set(String logger, String level) {}

        @Override
        public void unset(String logger) {}
      };
}
