package milena.node;

import static milena.common.LibraryVersions.AKKA;
import static milena.common.LibraryVersions.AKKA_BOM;
import static milena.common.LibraryVersions.KAFKA;
import static milena.common.LibraryVersions.OLDEST_AKKA;
import static milena.common.LibraryVersions.OLDEST_KAFKA;
import static milena.common.LibraryVersions.compareMinor;

import io.netty.util.Version;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Properties;
import milena.common.KafkaLibrary;
import milena.common.LibraryVersions;
import org.slf4j.LoggerFactory;

/**
 * Checks the versions of libraries that an embedding application's build may change, as Spring Boot
 * does. With other versions, classes or methods would be missing at run time.
 */
public final class Libraries {

  static final String NETTY = "4.2.22.Final";
  static final String JACKSON = "2.23.1";

  /** The console and the schema registry call methods of this version. */
  private static final String COMPLETE_JACKSON = "2.19";

  private Libraries() {}

  /**
   * @throws CannotStart when a version is too old or too new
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
      throw new CannotStart(
          ("A Milena node uses internal classes of kafka-clients %s or %s, but this application's"
                  + " build has chosen %s. Pin org.apache.kafka:kafka-clients:%1$s and"
                  + " org.apache.kafka:kafka-group-coordinator-api:%1$s; with Spring Boot, set the"
                  + " property kafka.version. To keep %3$s in tests, depend on milena-test instead"
                  + " of milena.")
              .formatted(KAFKA, OLDEST_KAFKA, kafka));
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
    if (compareMinor(akka, AKKA) != 0) {
      LoggerFactory.getLogger(Libraries.class).warn(LibraryVersions.untested("Akka", akka, AKKA));
    }
  }

  /** The broker, and much of the schema registry, also run with Akka's older Jackson. */
  static void warnOfOldJackson() {
    for (String module : List.of("jackson-core", "jackson-databind")) {
      String version = jacksonVersion("core/" + module);
      if (compareMinor(version, COMPLETE_JACKSON) < 0) {
        LoggerFactory.getLogger(Libraries.class)
            .warn(
                "The console and the schema registry need Jackson {} or later, but this"
                    + " application's build has chosen {} {}. Import io.milena:milena-bom, or pin"
                    + " com.fasterxml.jackson:jackson-bom:{}.",
                COMPLETE_JACKSON,
                module,
                version,
                JACKSON);
        return;
      }
    }
  }

  /**
   * Returns the advice for a missing class or member. Many mixes of Jackson's modules work, so a
   * mix is reported only when it has failed.
   */
  static String conflictAdvice() {
    return ("The versions of this application's libraries probably conflict. It has"
            + " jackson-annotations %s, jackson-core %s, jackson-databind %s and"
            + " jackson-dataformat-cbor %s. Remove your own versions of Jackson, Akka, Netty and"
            + " Kafka, and import io.milena:milena-bom or pin com.fasterxml.jackson:jackson-bom:%s,"
            + " %s:%s, io.netty:netty-bom:%s and org.apache.kafka:kafka-clients:%s. Milena also"
            + " needs Scala 2.13 and Agrona 1.17. If the error names another library, pin the"
            + " version that Milena's dependency tree has")
        .formatted(
            jacksonVersion("core/jackson-annotations"),
            jacksonVersion("core/jackson-core"),
            jacksonVersion("core/jackson-databind"),
            jacksonVersion("dataformat/jackson-dataformat-cbor"),
            JACKSON,
            AKKA_BOM,
            AKKA,
            NETTY,
            KAFKA);
  }

  /** Loads none of the module's classes, since that may be what has failed. */
  private static String jacksonVersion(String module) {
    String path = "/META-INF/maven/com.fasterxml.jackson." + module + "/pom.properties";
    try (InputStream in = Libraries.class.getResourceAsStream(path)) {
      Properties artifact = new Properties();
      if (in != null) {
        artifact.load(in);
      }
      return artifact.getProperty("version", "(missing)");
    } catch (IOException e) {
      return "(unknown)";
    }
  }
}
