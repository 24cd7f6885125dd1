package milena.node;

import io.netty.util.Version;
import java.util.Arrays;
import milena.common.KafkaLibrary;
import org.slf4j.LoggerFactory;

/**
 * Checks the versions of libraries that an embedding application's build may change, as Spring Boot
 * does. With older versions, classes or methods would be missing at run time.
 */
final class Libraries {
  /** Milena uses internal classes, which change with each minor version. */
  static final String KAFKA = "4.4.0";

  /** Applications written for earlier releases pin this version. */
  static final String OLDEST_KAFKA = "4.3.1";

  static final String NETTY = "4.2.22.Final";

  private Libraries() {}

  /**
   * @throws CannotStart when the versions are too old
   */
  static void require() {
    require(KafkaLibrary.VERSION, Version.class.getPackage().getImplementationVersion());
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
      LoggerFactory.getLogger(Libraries.class)
          .warn(
              "This application has kafka-clients {}, which Milena isn't tested with. If"
                  + " classes or methods are missing, choose {}.",
              kafka,
              KAFKA);
    }
  }

  /** Compares major and minor versions. An unknown version fits any. */
  private static int compareMinor(String found, String wanted) {
    return found.equals(KafkaLibrary.UNKNOWN) ? 0 : Arrays.compare(minor(found), minor(wanted));
  }

  private static int[] minor(String version) {
    String[] parts = version.split("\\.");
    return new int[] {Integer.parseInt(parts[0]), Integer.parseInt(parts[1])};
  }
}
