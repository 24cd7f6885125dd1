package milena.common;

import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.util.Properties;
import org.apache.kafka.common.KafkaException;

/** Detects the version of kafka-clients on the class path. */
public final class KafkaLibrary {
  /** The version where the library doesn't name it, as in a jar with all classes. */
  public static final String UNKNOWN = "unknown";

  /** The library's version, such as "4.4.0". */
  public static final String VERSION = readVersion();

  private KafkaLibrary() {}

  private static String readVersion() {
    Properties about = new Properties();
    // Other jars of Kafka have this file too, and may be of another version.
    URL inClients = KafkaException.class.getResource("KafkaException.class");
    try (InputStream in =
        new URL(inClients, "../../../../kafka/kafka-version.properties").openStream()) {
      about.load(in);
    } catch (IOException e) {
      return UNKNOWN;
    }
    return about.getProperty("version", UNKNOWN).trim();
  }
}
