package milena.schemas.core;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Decides which subjects a user may read. Subjects have no ACLs of their own: each counts as a
 * topic.
 *
 * @param mayDescribeTopic whether the user has the DESCRIBE permission on the topic of this name
 */
public record SubjectAccess(SchemaImage image, Predicate<String> mayDescribeTopic) {
  /** Returns the topic whose ACLs apply: the subject without {@code -key} or {@code -value}. */
  public static String topicOf(String subject) {
    int dash = subject.lastIndexOf('-');
    return dash > 0 && (subject.endsWith("-key") || subject.endsWith("-value"))
        ? subject.substring(0, dash)
        : subject;
  }

  /** A schema is useless without its references, so the permission extends to them transitively. */
  public boolean mayRead(String subject) {
    Set<String> seen = new HashSet<>(Set.of(subject));
    Deque<String> unchecked = new ArrayDeque<>(seen);
    while (!unchecked.isEmpty()) {
      String next = unchecked.remove();
      if (mayDescribeTopic.test(topicOf(next))) {
        return true;
      }
      image.referencing(next).stream()
          .map(SchemaVersion::subject)
          .filter(seen::add)
          .forEach(unchecked::add);
    }
    return false;
  }

  /** Returns the versions whose subjects the user may read. */
  public List<SchemaVersion> readable(List<SchemaVersion> versions) {
    return versions.stream().filter(version -> mayRead(version.subject())).toList();
  }
}
