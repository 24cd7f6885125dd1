package milena.tiering.core;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.Uuid;

/**
 * Formats and parses the names of a partition's objects. A name has everything that a leader must
 * know about a segment, so a listing is the list of segments, and nothing else can disagree with
 * it.
 *
 * <pre>
 *   CLUSTER/TOPIC.TOPIC_ID/PARTITION/BASE-NEXT-NEWEST_MS-BYTES-EPOCHS_CRC-ABORTED-LEADER_EPOCH
 *   CLUSTER/TOPIC.TOPIC_ID/PARTITION/start-OFFSET-LEADER_EPOCH
 *   CLUSTER/TOPIC.TOPIC_ID/PARTITION/emptying-LEADER_EPOCH
 * </pre>
 */
public final class ObjectName {
  /** Twenty digits, so that names sort by offset. */
  private static final String OFFSET = "(0\\d{19})";

  /** With the id, a longer name would not fit the 255 bytes of a file's name. */
  private static final int TOPIC_CHARS_MAX = 232;

  private static final Pattern SEGMENT =
      Pattern.compile(OFFSET + "-" + OFFSET + "-(\\d+)-(\\d+)-([0-9a-f]{8})-([01])-(\\d+)");
  private static final Pattern NOTE = Pattern.compile("(?:start-" + OFFSET + "|emptying)-(\\d+)");
  private static final Pattern TOPIC = Pattern.compile("([\\w.-]+)\\.([\\w-]{22})/");

  private ObjectName() {}

  /** The directory of a partition's objects, with a "/" at its end. */
  public static String directory(String clusterId, TieredPartition partition) {
    String topic = partition.topic();
    String shown = topic.substring(0, Math.min(topic.length(), TOPIC_CHARS_MAX));
    return String.join("/", clusterId, shown + "." + partition.topicId(), partition.index() + "/");
  }

  /**
   * The first partition of the topic that has this directory, whose name may be cut short; else
   * empty.
   */
  public static Optional<TieredPartition> parseTopic(String directoryName) {
    Matcher name = TOPIC.matcher(directoryName);
    try {
      return name.matches()
          ? Optional.of(new TieredPartition(name.group(1), Uuid.fromString(name.group(2)), 0))
          : Optional.empty();
    } catch (IllegalArgumentException noId) {
      return Optional.empty();
    }
  }

  /** A segment whose id is its name. The arguments are those of {@link StoredSegment}. */
  public static StoredSegment segment(
      long baseOffset,
      long nextOffset,
      long newestMs,
      int logBytes,
      int epochsCrc,
      boolean hasAborted,
      int leaderEpoch) {
    String name =
        String.format(
            Locale.ROOT,
            "%020d-%020d-%d-%d-%08x-%d-%d",
            baseOffset,
            nextOffset,
            newestMs,
            logBytes,
            epochsCrc,
            hasAborted ? 1 : 0,
            leaderEpoch);
    return new StoredSegment(
        name, baseOffset, nextOffset, newestMs, logBytes, epochsCrc, hasAborted, leaderEpoch);
  }

  /** The segment that has this name; empty for other names. */
  public static Optional<StoredSegment> parseSegment(String name) {
    Matcher part = SEGMENT.matcher(name);
    if (!part.matches()) {
      return Optional.empty();
    }
    try {
      return Optional.of(
              new StoredSegment(
                  name,
                  Long.parseLong(part.group(1)),
                  Long.parseLong(part.group(2)),
                  Long.parseLong(part.group(3)),
                  Integer.parseInt(part.group(4)),
                  Integer.parseUnsignedInt(part.group(5), 16),
                  part.group(6).equals("1"),
                  Integer.parseInt(part.group(7))))
          .filter(segment -> segment.baseOffset() < segment.nextOffset());
    } catch (NumberFormatException tooLarge) {
      return Optional.empty();
    }
  }

  /** The name of the empty object that is this note. */
  public static String note(StartNote note) {
    return note.isEmptying()
        ? "emptying-" + note.leaderEpoch()
        : String.format(Locale.ROOT, "start-%020d-%d", note.logStart(), note.leaderEpoch());
  }

  /** The note that has this name; empty for other names. */
  public static Optional<StartNote> parseNote(String name) {
    Matcher part = NOTE.matcher(name);
    if (!part.matches()) {
      return Optional.empty();
    }
    try {
      long logStart = part.group(1) == null ? Long.MAX_VALUE : Long.parseLong(part.group(1));
      return Optional.of(new StartNote(logStart, Integer.parseInt(part.group(2))))
          .filter(note -> note(note).equals(name));
    } catch (NumberFormatException tooLarge) {
      return Optional.empty();
    }
  }
}
