package milena.log.disk;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * Stores one short line that changes often, behind its CRC-32C. The file is overwritten in place,
 * which is cheap and works on a full disk. It is not fsynced, so a power loss may leave an older
 * line or none.
 */
public final class ChecksummedLine {
  private static final int BYTES_MAX = 4096;

  private ChecksummedLine() {}

  public static void write(Path file, String line) throws IOException {
    String text = checksum(line) + " " + line + "\n";
    Files.writeString(file, text, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
  }

  /** Empty if the file is missing, unreadable or damaged. */
  public static Optional<String> read(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      return new String(in.readNBytes(BYTES_MAX), StandardCharsets.UTF_8)
          .lines()
          .findFirst()
          .map(first -> first.split(" ", 2))
          .filter(parts -> parts.length == 2 && parts[0].equals(checksum(parts[1])))
          .map(parts -> parts[1]);
    } catch (IOException unknown) {
      return Optional.empty();
    }
  }

  private static String checksum(String line) {
    CRC32C crc = new CRC32C();
    crc.update(line.getBytes(StandardCharsets.UTF_8));
    return Long.toHexString(crc.getValue());
  }
}
