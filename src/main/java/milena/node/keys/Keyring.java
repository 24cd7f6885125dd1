package milena.node.keys;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import milena.record.EncryptionKey;
import milena.record.KeyId;
import milena.record.Keys;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The keys that a node has got from the versions of its key file, and the lines that it has yet to
 * open. A line is opened once, so a running node doesn't need its KMS. Until a changed line is
 * open, its name keeps the key that it had. Single-threaded; time and chance are arguments.
 */
final class Keyring {
  private static final long FIRST_PAUSE_MS = 1000;

  /** With the second between two looks, a KMS that is back is asked within a minute. */
  private static final long PAUSE_MS_MAX = 58_000;

  private static final double JITTER = 0.2;
  private static final Logger LOG = LoggerFactory.getLogger(Keyring.class);

  private final Map<String, KeyLine> lines = new HashMap<>();
  private final Map<String, EncryptionKey> present = new HashMap<>();
  private final Map<String, KeyId> erased = new HashMap<>();
  private final Map<String, Attempts> unopened = new TreeMap<>();
  private Keys keys = Keys.NONE;

  /** The attempts to open one line. */
  private static final class Attempts {
    private long dueMs = Long.MIN_VALUE;
    private long pauseMs = FIRST_PAUSE_MS;
    private boolean isRunning;
    private String failure;
  }

  /** Takes a file's lines. Only a file with keys and without a fault takes keys away. */
  void take(KeyFile file) {
    if (file.fault().isEmpty() && !file.keys().isEmpty()) {
      for (Map<String, ?> byName : List.of(lines, present, erased, unopened)) {
        byName.keySet().retainAll(file.keys().keySet());
      }
    }
    for (KeyLine line : file.keys().values()) {
      if (line.equals(lines.put(line.name(), line))) {
        continue;
      }
      unopened.remove(line.name());
      switch (line.kind()) {
        case PLAIN -> put(line.name(), new EncryptionKey(KeyLine.secret(line.text(), "the file")));
        case REFERENCE, WRAPPED -> unopened.put(line.name(), new Attempts());
        case ERASED -> {
          present.remove(line.name());
          erased.put(line.name(), line.erasedId());
        }
      }
    }
    keys = new Keys(present, erased);
  }

  /**
   * Begins the attempts that are due. Each ends with {@link #opened} or {@link #failed}.
   *
   * @param chance from 0 to 1; it keeps nodes from asking their KMS at the same moment
   */
  List<KeyLine> begin(long nowMs, double chance) {
    List<KeyLine> due = new ArrayList<>();
    unopened.forEach(
        (name, attempts) -> {
          if (!attempts.isRunning && attempts.dueMs <= nowMs) {
            attempts.isRunning = true;
            attempts.dueMs = nowMs + (long) (attempts.pauseMs * (1 - JITTER * chance));
            attempts.pauseMs = Math.min(2 * attempts.pauseMs, PAUSE_MS_MAX);
            due.add(lines.get(name));
          }
        });
    return due;
  }

  void opened(KeyLine line, EncryptionKey key) {
    if (isUnopened(line)) {
      unopened.remove(line.name());
      put(line.name(), key);
      keys = new Keys(present, erased);
    }
  }

  void failed(KeyLine line, String reason) {
    if (isUnopened(line)) {
      unopened.get(line.name()).isRunning = false;
      unopened.get(line.name()).failure = reason;
    }
  }

  /** The file may have changed during an attempt. */
  private boolean isUnopened(KeyLine line) {
    return line.equals(lines.get(line.name())) && unopened.containsKey(line.name());
  }

  private void put(String name, EncryptionKey key) {
    erased.remove(name);
    EncryptionKey before = present.put(name, key);
    if (before != null && !before.equals(key)) {
      LOG.warn(
          "The key {} was {} and is now {}. Records that were written with the first can't be read"
              + " unless the key file has it, under any name.",
          name,
          before.id(),
          key.id());
    }
  }

  Keys keys() {
    return keys;
  }

  /** The names whose lines are not open, each with the reason. */
  Map<String, String> unopened() {
    Map<String, String> reasons = new TreeMap<>();
    unopened.forEach(
        (name, attempts) ->
            reasons.put(
                name, Objects.requireNonNullElse(attempts.failure, "there is no answer yet")));
    return reasons;
  }

  /** Whether the first attempt of each line has ended. */
  boolean hasTriedAll() {
    return unopened.values().stream().allMatch(attempts -> attempts.failure != null);
  }
}
