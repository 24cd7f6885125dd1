package milena.node;

import static milena.common.LibraryVersions.AKKA;
import static milena.common.LibraryVersions.AKKA_BOM;
import static milena.common.LibraryVersions.KAFKA;
import static milena.common.LibraryVersions.OLDEST_AKKA;
import static milena.common.LibraryVersions.OLDEST_KAFKA;
import static milena.common.LibraryVersions.compareMinor;

import io.netty.util.Version;
import milena.common.KafkaLibrary;
import milena.common.LibraryVersions;
import org.slf4j.LoggerFactory;

/**
 * Checks the versions of libraries that an embedding application's build may change, as Spring Boot
 * does. With older versions, classes or methods would be missing at run time.
 */
public final class Libraries {

  static final String NETTY = "4.2.22.Final";

  private Libraries() {}

  /**
   * @throws CannotStart when the versions are too old
   */
  public static void require() {
    require(KafkaLibrary.VERSION, Version.class.getPackage().getImplementationVersion());
    requireAkka(akka.Version.current());
  }

  /**
   * @param netty null if it is unknown, as in a jar with all classes
   */
  static void require(String kafka, String netty) {
    if (compareMinor(kafka, OLDEST_KAFKA) < 0 || netty != null && netty.startsWith("4.1.")) {
      throw new CannotStart(
          ("Milena needs kafka-clients %s or %s, and Netty %s, but this application's"
                  + " build has chosen %s and %s. For tests, depend on milena-test instead of"
                  + " milena: it works with any. Otherwise set their versions; with Spring Boot"
                  + " these are the properties kafka.version and netty.version.")
              .formatted(KAFKA, OLDEST_KAFKA, NETTY, kafka, netty));
    }
    if (compareMinor(kafka, KAFKA) > 0) {
      warnOfUntested("kafka-clients", kafka, KAFKA);
    }
  }

  static void requireAkka(String akka) {
    if (compareMinor(akka, OLDEST_AKKA) <= 0) {
      throw new CannotStart(
          ("A Milena node needs Akka %s, but this application's build has chosen %s. Pin %s:%1$s."
                  + " To keep Akka %2$s, depend on milena-streams for streams and on milena-test"
                  + " for tests, instead of milena.")
              .formatted(AKKA, akka, AKKA_BOM));
    }
    // Earlier releases started on Akka 2.7.
    if (compareMinor(akka, AKKA) != 0) {
      warnOfUntested("Akka", akka, AKKA);
    }
  }

  private static void warnOfUntested(String library, String found, String supported) {
    LoggerFactory.getLogger(Libraries.class)
        .warn(LibraryVersions.untested(library, found, supported));
  }
}
