package milena.common;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Holds a value of {@code cordoned.log.dirs} (KIP-1066): the log directories that get no new
 * replicas.
 *
 * @param base the broker's working directory, against which relative entries are resolved
 */
public record Cordon(List<String> entries, Path base) {
  public static final String SETTING = "cordoned.log.dirs";

  /** The value for all log directories. */
  public static final String ALL = "*";

  /** A value on this machine; null for none. */
  public static Cordon of(String value) {
    return of(value, Path.of("").toAbsolutePath());
  }

  public static Cordon of(String value, Path base) {
    Stream<String> entries = value == null ? Stream.empty() : Stream.of(value.split(","));
    return new Cordon(entries.map(String::trim).filter(each -> !each.isEmpty()).toList(), base);
  }

  public boolean isAll() {
    return entries.contains(ALL);
  }

  /** Whether it includes a log directory, given by its normalized absolute path. */
  public boolean covers(Path directory) {
    return isAll() || entries.stream().anyMatch(entry -> names(entry, directory));
  }

  /** Why this value is invalid for a broker with these log directories; empty if it is valid. */
  public Optional<String> problem(Collection<Path> directories) {
    if (isAll()) {
      return entries.size() == 1
          ? Optional.empty()
          : Optional.of(SETTING + ": * stands for all log directories and must be the only entry");
    }
    List<String> unknown =
        entries.stream()
            .filter(entry -> directories.stream().noneMatch(each -> names(entry, each)))
            .toList();
    return unknown.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "%s: %s must be in log.dirs, which is %s".formatted(SETTING, unknown, directories));
  }

  private boolean names(String entry, Path directory) {
    try {
      return base.resolve(entry).normalize().equals(directory);
    } catch (InvalidPathException e) {
      return false;
    }
  }
}
