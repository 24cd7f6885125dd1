package milena.tiering.core.upkeep;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Names a snapshot of the metadata, or of a partition of an internal topic. Snapshots are ordered
 * by their contents and not by their time, so a deposed leader's snapshot never replaces a newer
 * one.
 *
 * @param owner the {@link StorageOwner#number} of the cluster that made it
 * @param epoch the leader epoch of the last record; 0 for the metadata
 * @param end the offset after the last record, or the number of the metadata's last event
 * @param timeMs when it was made
 */
public record SnapshotObject(int owner, int epoch, long end, long timeMs, int sizeInBytes) {
  /** This many snapshots are kept, since the newest may be damaged. */
  private static final int KEPT = 3;

  private static final Pattern NAME = Pattern.compile("copy-(\\d+)-(\\d+)-(\\d+)-(\\d+)-(\\d+)");
  private static final Comparator<SnapshotObject> BY_CONTENTS =
      Comparator.comparingInt(SnapshotObject::owner)
          .thenComparingInt(SnapshotObject::epoch)
          .thenComparingLong(SnapshotObject::end);

  /** The name of its object. */
  public String name() {
    return String.format(
        Locale.ROOT, "copy-%d-%d-%d-%d-%d", owner, epoch, end, timeMs, sizeInBytes);
  }

  /** The copy that has this name; empty for other names. */
  public static Optional<SnapshotObject> parse(String name) {
    Matcher part = NAME.matcher(name);
    try {
      return part.matches()
          ? Optional.of(
                  new SnapshotObject(
                      Integer.parseInt(part.group(1)),
                      Integer.parseInt(part.group(2)),
                      Long.parseLong(part.group(3)),
                      Long.parseLong(part.group(4)),
                      Integer.parseInt(part.group(5))))
              .filter(copy -> copy.name().equals(name))
          : Optional.empty();
    } catch (NumberFormatException tooLarge) {
      return Optional.empty();
    }
  }

  /** The copies among these names, the newest first. */
  public static List<SnapshotObject> among(List<String> names) {
    return names.stream()
        .flatMap(name -> parse(name).stream())
        .sorted(BY_CONTENTS.thenComparingLong(SnapshotObject::timeMs).reversed())
        .toList();
  }

  /**
   * The copies among these names that are no longer needed. The last one from before the latest
   * restore stays, so that the restore can be undone.
   */
  public static List<SnapshotObject> surplus(List<String> names) {
    List<SnapshotObject> all = among(names);
    Optional<SnapshotObject> beforeRestore =
        all.stream().filter(copy -> copy.owner() < all.get(0).owner()).findFirst();
    return all.stream()
        .skip(KEPT)
        .filter(copy -> !beforeRestore.equals(Optional.of(copy)))
        .toList();
  }

  /** Above 0 if this copy holds more than that state, 0 if it holds just that. */
  public int compareTo(int otherOwner, int otherEpoch, long otherEnd) {
    return BY_CONTENTS.compare(this, new SnapshotObject(otherOwner, otherEpoch, otherEnd, 0, 0));
  }
}
