package milena.http.console;

/**
 * Describes the records of a topic that failed schema validation since its brokers started.
 *
 * @param rejected false if the topic now stores such records and only counts them
 */
public record InvalidRecords(long count, String lastReason, long lastTimeMs, boolean rejected) {}
