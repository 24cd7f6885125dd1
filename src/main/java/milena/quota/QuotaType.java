package milena.quota;

import java.util.Arrays;
import java.util.Optional;

/** Lists the quotas that users, client ids and IP addresses can have. */
public enum QuotaType {
  PRODUCER_BYTES("producer_byte_rate", Long.MAX_VALUE, false),
  CONSUMER_BYTES("consumer_byte_rate", Long.MAX_VALUE, false),
  REQUEST_TIME("request_percentage", 0, false),
  MUTATIONS("controller_mutation_rate", 0, false),
  CONNECTIONS("connection_creation_rate", Integer.MAX_VALUE, true);

  private final String key;
  private final double maxWhole;
  private final boolean ofAddresses;

  QuotaType(String key, double maxWhole, boolean ofAddresses) {
    this.key = key;
    this.maxWhole = maxWhole;
    this.ofAddresses = ofAddresses;
  }

  /** Kafka's name. */
  public String key() {
    return key;
  }

  /** The limit with this name for addresses, or for users and client ids. */
  public static Optional<QuotaType> find(String key, boolean ofAddresses) {
    return Arrays.stream(values())
        .filter(type -> type.key.equals(key) && type.ofAddresses == ofAddresses)
        .findFirst();
  }

  /** Returns the error message for an invalid value; empty if the value is valid. */
  public Optional<String> problem(double value) {
    if (!(value > 0)) {
      return Optional.of(key + " must be greater than 0.");
    } else if (Double.isInfinite(value)) {
      return Optional.of(key + " must be finite; remove it to have no limit.");
    } else if (maxWhole > 0 && (value > maxWhole || value != Math.rint(value))) {
      return Optional.of("%s must be a whole number up to %.0f.".formatted(key, maxWhole));
    }
    return Optional.empty();
  }
}
