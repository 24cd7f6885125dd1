package milena.group.modern;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * Holds a node's assignors for one group type.
 *
 * @param byName at least one; the first is the default
 */
public record Assignors<T>(Map<String, T> byName) {

  public Assignors {
    byName = Collections.unmodifiableMap(new LinkedHashMap<>(byName));
  }

  public Set<String> names() {
    return byName.keySet();
  }

  public boolean has(String name) {
    return byName.containsKey(name);
  }

  /** This name if an assignor has it; else, and for null, that of the default. */
  public String nameOrDefault(String name) {
    return has(name) ? name : names().iterator().next();
  }

  /** The assignor of this name, or the default. */
  public T get(String name) {
    return byName.get(nameOrDefault(name));
  }
}
