package milena.testkit.process;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/**
 * Locates {@code milena.jar} and its {@code lib/} directory. {@code milena-test} contains them, and
 * the first test of a machine unpacks them into the {@link Cache}.
 *
 * @param directory holds both
 * @param cached this bundle's directory in the cache
 */
public record Bundle(Path directory, Path cached) {
  /** The system property that names a directory to take instead, such as an unpacked archive. */
  public static final String DIRECTORY_PROPERTY = "milena.test.bundle";

  private static final String JAR = "milena.jar";
  private static final String PACKED = "bundle.zip";
  private static final String CHECKSUM = PACKED + ".sha";

  /** Whether the class path has one, or the property names one. */
  public static boolean exists() {
    return System.getProperty(DIRECTORY_PROPERTY) != null
        || Bundle.class.getResource(CHECKSUM) != null;
  }

  /**
   * Finds the bundle, or unpacks it. Several JVMs may do so at once.
   *
   * @throws UncheckedIOException when it is missing, or the cache can't be written
   */
  public static Bundle open() {
    String named = System.getProperty(DIRECTORY_PROPERTY);
    try {
      return named == null ? brought() : found(Path.of(named).toAbsolutePath());
    } catch (IOException e) {
      throw new UncheckedIOException("Milena's bundle can't be opened: " + e, e);
    }
  }

  private static Bundle found(Path directory) throws IOException {
    String version = directory + " " + Files.getLastModifiedTime(directory.resolve(JAR));
    return new Bundle(
        directory, Cache.directory(Integer.toHexString(version.hashCode()), empty -> {}));
  }

  private static Bundle brought() throws IOException {
    try (InputStream in = Bundle.class.getResourceAsStream(CHECKSUM)) {
      String checksum = new String(in.readNBytes(16), StandardCharsets.US_ASCII);
      Path directory = Cache.directory(checksum, Bundle::unpack);
      return new Bundle(directory, directory);
    }
  }

  private static void unpack(Path directory) throws IOException {
    try (ZipInputStream zip = new ZipInputStream(Bundle.class.getResourceAsStream(PACKED))) {
      for (ZipEntry entry; (entry = zip.getNextEntry()) != null; ) {
        Path file = directory.resolve(entry.getName());
        if (!entry.isDirectory()) {
          Files.createDirectories(file.getParent());
          Files.copy(zip, file);
        }
      }
    }
  }

  Path jar() {
    return directory.resolve(JAR);
  }
}
