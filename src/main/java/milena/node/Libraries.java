package milena.node;

import io.netty.util.Version;
import java.io.IOException;
import java.io.InputStream;
import java.util.Properties;

/**
 * Checks the versions of libraries that an embedding program's build may change, as Spring Boot
 * does. With other versions, classes or methods would be missing at run time.
 */
final class Libraries {
  /** Milena uses internal classes, which change with each minor version. */
  static final String KAFKA = "4.4.0";

  static final String NETTY = "4.2.22.Final";

  private Libraries() {}

  /**
   * @throws CannotStart when the versions don't fit
   */
  static void require() {
    require(kafka(), Version.class.getPackage().getImplementationVersion());
  }

  /** The version of kafka-clients, from its own jar. */
  static String kafka() {
    Properties about = new Properties();
    try (InputStream in = Libraries.class.getResourceAsStream("/kafka/kafka-version.properties")) {
      if (in != null) {
        about.load(in);
      }
    } catch (IOException e) {
      throw new CannotStart("The jar of kafka-clients can't be read.", e);
    }
    return about.getProperty("version");
  }

  /** Null means unknown, as in a jar with all classes. */
  static void require(String kafka, String netty) {
    if (kafka != null && !start(kafka).equals(start(KAFKA))
        || netty != null && netty.startsWith("4.1.")) {
      throw new CannotStart(
          ("Milena needs kafka-clients %s and Netty %s, but this program's build has chosen %s and"
                  + " %s. For tests, depend on milena-test instead of milena: it works with any."
                  + " Otherwise set their versions; with Spring Boot these are the properties"
                  + " kafka.version and netty.version.")
              .formatted(KAFKA, NETTY, kafka, netty));
    }
  }

  /** The major and minor version. */
  private static String start(String version) {
    return version.substring(0, version.indexOf('.', version.indexOf('.') + 1) + 1);
  }
}
