package milena.power;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/** The versions of a file's bytes or of a directory's names, and when they were forced. */
final class History<T> {
  private record Version<T>(int step, T content) {}

  /**
   * A force of the version with this index, and the lines of the product that were on the stack.
   */
  private record Force(int step, int version, Set<String> lines) {}

  private final List<Version<T>> versions = new ArrayList<>();
  private final List<Force> forces = new ArrayList<>();

  History(T onDisk) {
    versions.add(new Version<>(0, onDisk));
  }

  /** Adds a version; false if nothing has changed. */
  boolean see(int step, T content) {
    return !Objects.deepEquals(content, versions.get(versions.size() - 1).content())
        && versions.add(new Version<>(step, content));
  }

  void forced(int step, Set<String> lines) {
    forces.add(new Force(step, versions.size() - 1, lines));
  }

  /**
   * The versions that the disk may hold after a step: the last forced one, and all since.
   *
   * @param ignored a line of the product whose forces do nothing
   */
  List<T> possible(int step, String ignored) {
    int first = 0;
    for (Force force : forces) {
      if (force.step() <= step && !force.lines().contains(ignored)) {
        first = force.version();
      }
    }
    return versions.subList(first, versions.size()).stream()
        .filter(version -> version.step() <= step)
        .map(Version::content)
        .toList();
  }
}
