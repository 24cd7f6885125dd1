package milena.tier.upkeep;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An object with all of the metadata, or all of a partition of an internal topic. Copies are
 * ordered by what they hold and not by their time, so a deposed leader's copy replaces no newer
 * one.
 *
 * @param owner the {@link Owner#number} of the cluster that made it
 * @param epoch the leader epoch of the last record; 0 for the metadata
 * @param end the offset after the last record, or the number of the metadata's last event
 * @param timeMs when it was made
 */
public record WholeCopy(int owner, int epoch, long end, long timeMs, int sizeInBytes) {
  /** So many stay, since the newest may be damaged. */
  private static final int KEPT = 3;

  private static final Pattern NAME = Pattern.compile("copy-(\\d+)-(\\d+)-(\\d+)-(\\d+)-(\\d+)");
  private static final Comparator<WholeCopy> BY_CONTENTS =
      Comparator.comparingInt(WholeCopy::owner)
          .thenComparingInt(WholeCopy::epoch)
          .thenComparingLong(WholeCopy::end);

  /** The name of its object. */
  public String name() {
    return String.format(
        Locale.ROOT, "copy-%d-%d-%d-%d-%d", owner, epoch, end, timeMs, sizeInBytes);
  }

  /** The copy that has this name; empty for other names. */
  public static Optional<WholeCopy> parse(String name) {
    Matcher part = NAME.matcher(name);
    try {
      return part.matches()
          ? Optional.of(
                  new WholeCopy(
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
  public static List<WholeCopy> among(List<String> names) {
    return names.stream()
        .flatMap(name -> parse(name).stream())
        .sorted(BY_CONTENTS.thenComparingLong(WholeCopy::timeMs).reversed())
        .toList();
  }

  /**
   * The copies among these names that are no longer needed. The last one from before the latest
   * restore stays, so that the restore can be undone.
   */
  public static List<WholeCopy> surplus(List<String> names) {
    List<WholeCopy> all = among(names);
    Optional<WholeCopy> beforeRestore =
        all.stream().filter(copy -> copy.owner() < all.get(0).owner()).findFirst();
    return all.stream()
        .skip(KEPT)
        .filter(copy -> !beforeRestore.equals(Optional.of(copy)))
        .toList();
  }

  /** Above 0 if this copy holds more than that state, 0 if it holds just that. */
  public int compareTo(int otherOwner, int otherEpoch, long otherEnd) {
    return BY_CONTENTS.compare(this, new WholeCopy(otherOwner, otherEpoch, otherEnd, 0, 0));
  }
}
