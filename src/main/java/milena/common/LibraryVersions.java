package milena.common;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Names and compares the supported versions of libraries that an application's build selects. */
public final class LibraryVersions {
  /** Milena uses internal classes, which change with each minor version. */
  public static final String KAFKA = "4.4.0";

  /** Applications written for earlier releases pin this version. */
  public static final String OLDEST_KAFKA = "4.3.1";

  public static final String AKKA = "2.8.5";

  /** Streams run with this version too, but a node doesn't. */
  public static final String OLDEST_AKKA = "2.6.21";

  /** Akka's modules must all have one version, which this artifact sets. */
  public static final String AKKA_BOM = "com.typesafe.akka:akka-bom_2.13";

  private static final Pattern MINOR = Pattern.compile("(\\d{1,3})\\.(\\d{1,3})");

  private LibraryVersions() {}

  /** Compares major and minor versions. A version in an unknown format equals any other. */
  public static int compareMinor(String found, String supported) {
    int rank = rank(found);
    return rank < 0 ? 0 : Integer.compare(rank, rank(supported));
  }

  /** Returns the warning for a version that may or may not work. */
  public static String untested(String library, String found, String supported) {
    return ("This application has %s %s, which Milena isn't tested with. If classes or methods are"
            + " missing, choose %s.")
        .formatted(library, found, supported);
  }

  private static int rank(String version) {
    Matcher parts = MINOR.matcher(version);
    if (!parts.lookingAt()) {
      return -1;
    }
    // Confluent's serializers bring their own build of kafka-clients: 7.9.0-ccs is Kafka 3.9.
    int offset = version.endsWith("-ccs") || version.endsWith("-ce") ? 4 : 0;
    return (Integer.parseInt(parts.group(1)) - offset) * 1000 + Integer.parseInt(parts.group(2));
  }
}
