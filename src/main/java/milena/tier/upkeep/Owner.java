package milena.tier.upkeep;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Tells clusters apart that have the same id. An empty object names each cluster that has written
 * to the store, and only the highest may go on.
 *
 * @param number how often the cluster has been restored from the store
 * @param sinceMs when it was founded or restored. A cluster that begins anew with an old id has the
 *     old one's number, and differs only in this
 */
public record Owner(int number, long sinceMs) {
  /** A cluster that was founded without a store. */
  public static final Owner FIRST = new Owner(0, 0);

  private static final Pattern NAME = Pattern.compile("owner-(\\d{1,6})-(\\d{1,18})");

  /** The name of its object. */
  public String name() {
    return "owner-" + number + "-" + sinceMs;
  }

  /** The owner that has this name; empty for other names. */
  public static Optional<Owner> parse(String name) {
    Matcher part = NAME.matcher(name);
    return part.matches()
        ? Optional.of(new Owner(Integer.parseInt(part.group(1)), Long.parseLong(part.group(2))))
        : Optional.empty();
  }

  /** The owner of a store with these names. Of two with the same number, the earlier one counts. */
  public static Optional<Owner> among(List<String> names) {
    return names.stream()
        .flatMap(name -> parse(name).stream())
        .max(Comparator.comparingInt(Owner::number).thenComparingLong(each -> -each.sinceMs));
  }

  /** Whether this cluster must keep out of a store that has that owner. */
  public boolean yieldsTo(Owner listed) {
    return listed.number >= number && !listed.equals(this);
  }
}
