package milena.streams;

import static milena.common.LibraryVersions.AKKA;
import static milena.common.LibraryVersions.AKKA_BOM;
import static milena.common.LibraryVersions.KAFKA;
import static milena.common.LibraryVersions.OLDEST_AKKA;
import static milena.common.LibraryVersions.OLDEST_KAFKA;
import static milena.common.LibraryVersions.compareMinor;
import static milena.common.LibraryVersions.untested;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import milena.common.KafkaLibrary;
import org.slf4j.LoggerFactory;

/**
 * Checks the libraries that the application's build has selected, before a stream misses one of
 * their classes.
 */
final class StreamLibraries {
  private static final List<String> ERRORS =
      check(
          KafkaLibrary.VERSION,
          akka.Version.current(),
          LoggerFactory.getLogger(StreamLibraries.class)::warn);

  private StreamLibraries() {}

  /**
   * @throws IllegalStateException when a library is too old
   */
  static void require() {
    if (!ERRORS.isEmpty()) {
      throw new IllegalStateException(String.join(" ", ERRORS));
    }
  }

  /** Returns an error for each version that can't work, and warns of untested versions. */
  static List<String> check(String kafka, String akka, Consumer<String> warn) {
    List<String> errors = new ArrayList<>();
    if (compareMinor(kafka, OLDEST_KAFKA) < 0) {
      errors.add(
          ("Milena's streams need kafka-clients %s or %s, but this application's build has chosen"
                  + " %s. Pin org.apache.kafka:kafka-clients:%1$s; with Spring Boot, set the property"
                  + " kafka.version.")
              .formatted(KAFKA, OLDEST_KAFKA, kafka));
    } else if (compareMinor(kafka, KAFKA) > 0) {
      warn.accept(untested("kafka-clients", kafka, KAFKA));
    }
    if (compareMinor(akka, OLDEST_AKKA) < 0) {
      errors.add(
          ("Milena's streams need Akka %s to %s, but this application's build has chosen %s."
                  + " Pin %s:%1$s.")
              .formatted(OLDEST_AKKA, AKKA, akka, AKKA_BOM));
    } else if (compareMinor(akka, AKKA) > 0) {
      warn.accept(untested("Akka", akka, AKKA));
    } else if (akka.startsWith("2.6.") && !akka.equals(OLDEST_AKKA)) {
      warn.accept(untested("Akka", akka, OLDEST_AKKA));
    }
    return errors;
  }
}
