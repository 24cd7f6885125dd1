package milena.common;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Properties;

/** Detects the version of kafka-clients on the class path. */
public final class KafkaLibrary {
  /** The version where the library doesn't name it, as in a jar with all classes. */
  public static final String UNKNOWN = "unknown";

  /** The library's version, such as "4.4.0". */
  public static final String VERSION = readVersion();

  private KafkaLibrary() {}

  private static String readVersion() {
    Properties about = new Properties();
    try (InputStream in =
        KafkaLibrary.class.getResourceAsStream("/kafka/kafka-version.properties")) {
      if (in != null) {
        about.load(in);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("The jar of kafka-clients can't be read.", e);
    }
    return about.getProperty("version", UNKNOWN).trim();
  }
}
