package milena.common;

/**
 * Defines the limits that Kafka 4.4 and later enforce when parsing a request or response. A node
 * also observes them with older versions of kafka-clients.
 */
public final class MessageLimits {
  public static final int LIST_ENTRIES_MAX = 1_000_000;

  /** The maximum number of tagged fields in one structure. */
  public static final int TAGGED_FIELDS_MAX = 10_000;

  private MessageLimits() {}
}
