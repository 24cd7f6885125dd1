package milena.log.disk;

import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Reads and writes Kafka's checkpoint format: a version line, a count line, and one line per entry.
 */
public final class CheckpointLines {
  private static final String VERSION = "0";

  private CheckpointLines() {}

  public static byte[] format(List<String> entries) {
    StringBuilder text = new StringBuilder(32 + 24 * entries.size());
    text.append(VERSION).append('\n').append(entries.size()).append('\n');
    for (String entry : entries) {
      text.append(entry).append('\n');
    }
    return text.toString().getBytes(StandardCharsets.UTF_8);
  }

  /**
   * Returns the fields of each entry.
   *
   * @throws IllegalArgumentException when the version or the count is wrong
   */
  public static List<String[]> entries(List<String> lines) {
    if (lines.size() < 2 || !VERSION.equals(lines.get(0).trim())) {
      throw new IllegalArgumentException("Not a checkpoint of version " + VERSION);
    }
    int count = Integer.parseInt(lines.get(1).trim());
    if (count != lines.size() - 2) {
      throw new IllegalArgumentException(
          "The checkpoint says " + count + " entries and has " + (lines.size() - 2));
    }
    return lines.stream().skip(2).map(line -> line.trim().split("\\s+")).toList();
  }
}
