package milena.mirror.api;

import org.apache.kafka.common.TopicPartition;

/**
 * Requests information about mirrors. It needs DESCRIBE on the cluster.
 *
 * @param subject a pattern of topics, or the name of a group
 * @param sourceTimeoutMs how long a report waits for the source; 0 to omit the source's offsets
 * @param showsLosses whether a report has the timestamps of the last copied records, and the
 *     partitions that a promotion has left at the source. A comparison then includes users and
 *     quotas
 * @param partition with {@code offset}, where a comparison of records continues
 */
public record MirrorQuery(
    Type type,
    String source,
    String subject,
    int sourceTimeoutMs,
    boolean showsLosses,
    int partition,
    long offset) {
  public static final String ALL_TOPICS = ".*";

  /** The longest wait for a source that may be down. */
  public static final int BRIEF_TIMEOUT_MS = 2_000;

  /** The queries, and their results. */
  public enum Type {
    /** The names of all sources. */
    SOURCES,
    /** A {@code MirrorReport}. */
    REPORT,
    /** The names of the groups that consume the source's topics in this cluster. */
    MOVED_GROUPS,
    /** A group's {@code GroupProgress}. The periodic copy of its offsets runs early for this. */
    GROUP,
    /** The errors of copying the offsets of all groups now; none if they are copied. */
    OFFSETS,
    /** The {@code Difference}s between the clusters. The periodic copy of offsets runs early. */
    COMPARISON,
    /** The {@code Difference}s between the ACLs, for a forced promotion. */
    ACLS,
    /** The {@code RecordProgress} after comparing some records of one partition. */
    RECORDS,
    /** Between brokers: the same in a list, which is empty unless the receiver leads. */
    LED_RECORDS,
    /** Between brokers: the report's partitions that the receiver leads. */
    LED_PARTITIONS,
    /** Between brokers: the led partitions that were suspected to lack tombstones, but don't. */
    LED_TOMBSTONES,
    /** Between brokers: the objection to adopting each led partition; empty if there is none. */
    ADOPTION
  }

  public MirrorQuery(
      Type type, String source, String subject, int sourceTimeoutMs, boolean showsLosses) {
    this(type, source, subject, sourceTimeoutMs, showsLosses, 0, 0);
  }

  public static MirrorQuery records(Type type, String source, TopicPartition at, long offset) {
    return new MirrorQuery(type, source, at.topic(), 0, false, at.partition(), offset);
  }

  public static MirrorQuery of(Type type, String source, String subject) {
    return new MirrorQuery(type, source, subject, 0, false);
  }

  public static MirrorQuery report(String source, String topics, int sourceTimeoutMs) {
    return new MirrorQuery(Type.REPORT, source, topics, sourceTimeoutMs, false);
  }

  public MirrorQuery withLosses() {
    return new MirrorQuery(type, source, subject, sourceTimeoutMs, true);
  }
}
