package milena.encryption.runtime;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import milena.common.TextInput;

/**
 * Parses and updates a key file, which has a {@link KeyLine} for each key, empty lines, and
 * comments that start with #.
 */
public final class KeyFile {
  public static final KeyFile EMPTY = new KeyFile("");

  /** Enough for thousands of keys, and small enough to announce their ids in one message. */
  private static final int BYTES_MAX = 1 << 20;

  private final List<String> lines;
  private final Map<String, KeyLine> keys = new LinkedHashMap<>();
  private final Map<String, Integer> indexes = new HashMap<>();
  private String fault;

  /** Parses the valid lines, and records the first invalid line. */
  KeyFile(String text) {
    this.lines = text.lines().toList();
    for (int i = 0; i < lines.size(); i++) {
      try {
        add(i, lines.get(i).strip());
      } catch (KeyFailure e) {
        fault = fault != null ? fault : "line " + (i + 1) + " is wrong: " + e.getMessage();
      }
    }
  }

  private void add(int index, String line) {
    if (!line.isEmpty() && !line.startsWith("#")) {
      if (!TextInput.isValid(line)) {
        throw new KeyFailure("it is not valid text; save the file as UTF-8");
      }
      KeyLine key = KeyLine.parse(line);
      if (keys.putIfAbsent(key.name(), key) != null) {
        throw new KeyFailure("an earlier line has the name " + key.name());
      }
      indexes.put(key.name(), index);
    }
  }

  public static KeyFile read(Path file) throws IOException {
    return new KeyFile(text(file));
  }

  /**
   * Reads a file with secrets, in any encoding of {@link TextInput}. Invalid bytes spoil only their
   * line.
   */
  static String text(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(BYTES_MAX + 1);
      if (bytes.length > BYTES_MAX) {
        throw new IOException("it is larger than 1 MiB");
      }
      return TextInput.of(bytes, UTF_8).reader().lines().collect(Collectors.joining("\n"));
    }
  }

  /** The lines that could be parsed, by name and in the file's order. */
  public Map<String, KeyLine> keys() {
    return Collections.unmodifiableMap(keys);
  }

  /** Describes the first invalid line, without quoting it. */
  public Optional<String> fault() {
    return Optional.ofNullable(fault);
  }

  /** The file's bytes with these lines, in the place of those of the same name or at the end. */
  public byte[] with(Collection<KeyLine> changed) {
    List<String> next = new ArrayList<>(lines);
    for (KeyLine line : changed) {
      if (indexes.containsKey(line.name())) {
        next.set(indexes.get(line.name()), line.written());
      } else {
        next.add(line.written());
      }
    }
    byte[] bytes = (String.join("\n", next) + "\n").getBytes(UTF_8);
    if (bytes.length > BYTES_MAX) {
      throw new KeyFailure("a key file can't be larger than 1 MiB");
    }
    return bytes;
  }
}
