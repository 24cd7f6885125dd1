package milena.common.config;

import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import milena.common.Outcome;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * Describes a topic that is or was a mirror. It is stored as one topic setting, which no API shows,
 * changes or removes. The setting stays after the promotion, because its epochs identify the copied
 * part of each log.
 *
 * @param source the name of the cluster that the topic follows
 * @param sourceTopicId {@link Uuid#ZERO_UUID} if the source has no topic ids
 * @param sinceMs when the topic became a mirror
 * @param firstEpoch the first leader epoch in which records are copied, far above the source's
 * @param promotionEpoch the first leader epoch that accepts producers, or {@link #NOT_PROMOTED}
 * @param stopped the partitions that will never copy again
 * @param mayLackTombstones whether the source may have removed tombstones before they were copied
 */
public record MirrorConfig(
    String source,
    Uuid sourceTopicId,
    long sinceMs,
    int firstEpoch,
    int promotionEpoch,
    Map<Integer, StopReason> stopped,
    boolean mayLackTombstones) {
  public static final String SETTING = "milena.mirror";
  public static final int NOT_PROMOTED = Integer.MAX_VALUE;

  /** The source can hold this many elections before its leader epochs reach the mirror's. */
  public static final int EPOCH_GAP = 1_000_000;

  /** The topic settings that follow the source, and that clients cannot change on a mirror. */
  public static final Set<String> COPIED_SETTINGS =
      Set.of(
          "cleanup.policy",
          "retention.ms",
          "retention.bytes",
          "delete.retention.ms",
          "min.compaction.lag.ms",
          "max.compaction.lag.ms",
          "max.message.bytes",
          "compression.type",
          "message.timestamp.type",
          DeliveryDelay.SETTING);

  /** Why a partition has stopped. The names are stored. */
  public enum StopReason {
    DIVERGED("the source has different records at offsets that were already copied"),
    RECREATED("the source topic was deleted and recreated"),
    UNSUPPORTED("the source has record batches in an unsupported format");

    private final String text;

    StopReason(String text) {
      this.text = text;
    }

    public String text() {
      return text;
    }
  }

  public MirrorConfig {
    stopped = Collections.unmodifiableMap(new TreeMap<>(stopped));
  }

  /** A new mirror. */
  public MirrorConfig(String source, Uuid sourceTopicId, long sinceMs, int firstEpoch) {
    this(source, sourceTopicId, sinceMs, firstEpoch, NOT_PROMOTED, Map.of(), false);
  }

  /** Reads a topic's own settings; empty if the topic never was a mirror. */
  public static Optional<MirrorConfig> in(Map<String, String> settings) {
    String text = settings.get(SETTING);
    return text == null ? Optional.empty() : Optional.of(parse(text));
  }

  /** Returns the settings of an ordinary topic. */
  public static Map<String, String> removedFrom(Map<String, String> settings) {
    Map<String, String> others = new HashMap<>(settings);
    others.remove(SETTING);
    return others;
  }

  /** Starts at 1, and grows whenever the topic is adopted or copied again. */
  public int generation() {
    return firstEpoch / EPOCH_GAP;
  }

  public boolean isPromoted() {
    return promotionEpoch != NOT_PROMOTED;
  }

  /** Whether a partition in this leader epoch is still a mirror, and so rejects producers. */
  public boolean isReadOnlyIn(int leaderEpoch) {
    return leaderEpoch < promotionEpoch;
  }

  /** Whether the leader of this partition and epoch fetches from the source. */
  public boolean copies(int partition, int leaderEpoch) {
    return leaderEpoch >= firstEpoch
        && isReadOnlyIn(leaderEpoch)
        && !stopped.containsKey(partition);
  }

  /** The lowest leader epoch that the topic's partitions should have. */
  public int minEpoch() {
    return isPromoted() ? promotionEpoch : firstEpoch;
  }

  /** The topic settings that clients can neither change nor remove. */
  public Set<String> fixedSettings() {
    Set<String> fixed = new HashSet<>(isPromoted() ? Set.of() : COPIED_SETTINGS);
    fixed.add(SETTING);
    return fixed;
  }

  /** The error for a request that would change the mirror. */
  public Outcome readOnlyError(String topic) {
    return Outcome.of(
        Errors.POLICY_VIOLATION,
        "The topic %s is a read-only mirror of the source '%s'. Use the source, or run 'milena mirror promote %s' first."
            .formatted(topic, source, source));
  }

  public MirrorConfig promotedIn(int epoch) {
    return new MirrorConfig(
        source, sourceTopicId, sinceMs, firstEpoch, epoch, stopped, mayLackTombstones);
  }

  /** Adds stopped partitions. A partition keeps its first reason. */
  public MirrorConfig withStopped(Map<Integer, StopReason> more) {
    Map<Integer, StopReason> all = new HashMap<>(more);
    all.putAll(stopped);
    return new MirrorConfig(
        source, sourceTopicId, sinceMs, firstEpoch, promotionEpoch, all, mayLackTombstones);
  }

  public MirrorConfig lackingTombstones(boolean mayLack) {
    return new MirrorConfig(
        source, sourceTopicId, sinceMs, firstEpoch, promotionEpoch, stopped, mayLack);
  }

  /** The value of {@link #SETTING}: seven fields, then the stopped partitions. */
  public String encode() {
    StringJoiner text = new StringJoiner(" ");
    text.add(
        "%s %s %s %s %s %s %s"
            .formatted(
                source,
                sourceTopicId,
                sinceMs,
                firstEpoch,
                promotionEpoch,
                sinceMs, // unused, but the fields are known by position
                mayLackTombstones));
    stopped.forEach((partition, reason) -> text.add(partition + ":" + reason));
    return text.toString();
  }

  private static MirrorConfig parse(String text) {
    String[] fields = text.split(" ");
    Map<Integer, StopReason> stopped = new HashMap<>();
    for (int i = 7; i < fields.length; i++) {
      String[] pair = fields[i].split(":");
      stopped.put(Integer.parseInt(pair[0]), StopReason.valueOf(pair[1]));
    }
    return new MirrorConfig(
        fields[0],
        Uuid.fromString(fields[1]),
        Long.parseLong(fields[2]),
        Integer.parseInt(fields[3]),
        Integer.parseInt(fields[4]),
        stopped,
        Boolean.parseBoolean(fields[6]));
  }
}
