package milena.tiering.core.upkeep;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Distinguishes clusters that have the same id. An empty object names each cluster that has written
 * to remote storage, and only the cluster with the highest number may continue.
 *
 * @param number how often the cluster has been restored from remote storage
 * @param sinceMs when it was founded or restored. A cluster that is recreated with an old id has
 *     the old one's number, and differs only in this
 */
public record StorageOwner(int number, long sinceMs) {
  /** A cluster that was founded without remote storage. */
  public static final StorageOwner FIRST = new StorageOwner(0, 0);

  private static final Pattern NAME = Pattern.compile("owner-(\\d{1,6})-(\\d{1,18})");

  /** The name of its object. */
  public String name() {
    return "owner-" + number + "-" + sinceMs;
  }

  /** The owner that has this name; empty for other names. */
  public static Optional<StorageOwner> parse(String name) {
    Matcher part = NAME.matcher(name);
    return part.matches()
        ? Optional.of(
            new StorageOwner(Integer.parseInt(part.group(1)), Long.parseLong(part.group(2))))
        : Optional.empty();
  }

  /**
   * The owner of remote storage with these names. Of two with the same number, the earlier one
   * counts.
   */
  public static Optional<StorageOwner> among(List<String> names) {
    return names.stream()
        .flatMap(name -> parse(name).stream())
        .max(
            Comparator.comparingInt(StorageOwner::number).thenComparingLong(each -> -each.sinceMs));
  }

  /** Whether this cluster must keep out of remote storage that has that owner. */
  public boolean yieldsTo(StorageOwner listed) {
    return listed.number >= number && !listed.equals(this);
  }
}
