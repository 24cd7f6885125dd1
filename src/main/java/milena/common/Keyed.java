package milena.common;

import java.util.Collection;

/**
 * Adds to the keyed lists of Kafka's messages. A direct call of their {@code add} is compiled with
 * the name of a class that Kafka 4.4 has moved, so it would fail with kafka-clients 4.3.
 */
public final class Keyed {
  private Keyed() {}

  public static <T> void add(Collection<T> list, T entry) {
    list.add(entry);
  }
}
