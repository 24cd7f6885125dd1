package milena.encryption.runtime;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Optional;
import milena.common.FileErrors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Polls a key file for changes. A change counts only when two consecutive reads agree, because a
 * file that is being written lacks keys. Calls block, and must not overlap.
 */
final class KeyFileReader {
  private static final Logger LOG = LoggerFactory.getLogger(KeyFileReader.class);

  private final Path path;
  private Content last;
  private Content counted;
  private boolean wasExposed;

  /**
   * A version of the file.
   *
   * @param flaw why it takes no key away
   */
  record Version(KeyFile file, Optional<String> flaw) {}

  private record Content(String text, Optional<String> error) {}

  KeyFileReader(Path path) {
    this.path = path;
  }

  /** The first version, or a new one. */
  Optional<Version> read() {
    Content now = content();
    boolean isSteady = last == null || now.equals(last);
    last = now;
    if (!isSteady || now.equals(counted)) {
      return Optional.empty();
    }
    counted = now;
    KeyFile file = new KeyFile(now.text());
    Optional<String> flaw =
        now.error()
            .or(file::fault)
            .or(() -> file.keys().isEmpty() ? Optional.of("it has no keys") : Optional.empty());
    return Optional.of(new Version(file, flaw));
  }

  private Content content() {
    try {
      String text = KeyFile.text(path);
      warnIfExposed();
      return new Content(text, Optional.empty());
    } catch (IOException e) {
      return new Content("", Optional.of("it can't be read: " + FileErrors.reason(e)));
    }
  }

  private void warnIfExposed() throws IOException {
    boolean isExposed =
        path.getFileSystem().supportedFileAttributeViews().contains("posix")
            && Files.getPosixFilePermissions(path).contains(PosixFilePermission.OTHERS_READ);
    if (isExposed && !wasExposed) {
      LOG.warn("Others can read the key file {}. Give it the mode 600.", path);
    }
    wasExposed = isExposed;
  }
}
