package milena.common;

/**
 * The most that Kafka reads in any request or answer from 4.4 on. A node keeps to them with older
 * versions of kafka-clients, too.
 */
public final class MessageLimits {
  public static final int LIST_ENTRIES_MAX = 1_000_000;

  /** Of one structure. */
  public static final int TAGGED_FIELDS_MAX = 10_000;

  private MessageLimits() {}
}
