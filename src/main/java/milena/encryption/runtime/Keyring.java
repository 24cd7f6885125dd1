package milena.encryption.runtime;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import milena.common.Backoff;
import milena.record.EncryptionKey;
import milena.record.KeyId;
import milena.record.Keys;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the keys from all versions of the key file, and the lines that are not unwrapped yet. A key
 * stays once it is unwrapped, so a running node doesn't need its KMS. A changed line keeps its old
 * key until the new key is available. A key that is removed from the file stays in memory until it
 * is erased, since this may be its last copy. This class is not thread-safe, and takes time and
 * randomness as arguments.
 */
final class Keyring {

  /** With the second between two looks, a KMS that is back is asked within a minute. */
  private static final Backoff BACKOFF_MS = new Backoff(1000, 58_000);

  private static final double JITTER = 0.2;
  private static final Logger LOG = LoggerFactory.getLogger(Keyring.class);

  private final Map<String, KeyLine> lines = new HashMap<>();
  private final Map<String, EncryptionKey> present = new HashMap<>();
  private final Map<String, KeyId> erased = new HashMap<>();
  private final Map<String, Attempts> unopened = new TreeMap<>();
  private final Map<KeyId, Removed> removed = new HashMap<>();
  private Keys keys = Keys.NONE;

  /** A key that the file had under this name, and no longer has. */
  record Removed(String name, EncryptionKey key) {}

  /** The attempts to open one line. */
  private static final class Attempts {
    private long dueMs = Long.MIN_VALUE;
    private long pauseMs = BACKOFF_MS.initial();
    private boolean isRunning;
    private String failure;
  }

  /** Takes a file's lines. Only a valid file with keys removes keys. */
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
    publish();
  }

  /** An {@code erased} line doesn't count against a key that the file has under another name. */
  private void publish() {
    keys.present().forEach((name, key) -> removed.put(key.id(), new Removed(name, key)));
    Set<KeyId> working =
        present.values().stream().map(EncryptionKey::id).collect(Collectors.toSet());
    Map<String, KeyId> obeyed = new HashMap<>(erased);
    obeyed.values().removeAll(working);
    keys = new Keys(present, obeyed);
    removed.keySet().removeIf(id -> working.contains(id) || keys.isErased(id));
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
            attempts.pauseMs = BACKOFF_MS.next(attempts.pauseMs);
            due.add(lines.get(name));
          }
        });
    return due;
  }

  void opened(KeyLine line, EncryptionKey key) {
    if (isUnopened(line)) {
      unopened.remove(line.name());
      put(line.name(), key);
      publish();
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
          "The key {} was {} and is now {}. Keep both keys in the key file, under different names:"
              + " records may need either.",
          name,
          before.id(),
          key.id());
    }
  }

  /** The keys that the file lists. */
  Keys keys() {
    return keys;
  }

  Collection<Removed> removed() {
    return removed.values();
  }

  /** The {@code erased} lines that name a working key, by their own names. */
  Map<String, KeyId> disobeyed() {
    Map<String, KeyId> ids = new TreeMap<>(erased);
    ids.keySet().removeAll(keys.erased().keySet());
    return ids;
  }

  /** One of the lines that a broker needs its KMS for. */
  Optional<KeyLine> anyWrapped() {
    return lines.values().stream().filter(line -> line.kind() == KeyLine.Kind.WRAPPED).findAny();
  }

  /** The open lines that the next start must open again through a KMS or a config provider. */
  Set<KeyLine> indirectLines() {
    return lines.values().stream()
        .filter(
            line -> line.kind() == KeyLine.Kind.WRAPPED || line.kind() == KeyLine.Kind.REFERENCE)
        .filter(line -> !unopened.containsKey(line.name()))
        .collect(Collectors.toSet());
  }

  /** The version of Vault's wrapping key in each line that has one, by name. */
  Map<String, String> wrappingVersions() {
    Map<String, String> versions = new HashMap<>();
    lines.forEach(
        (name, line) -> VaultKms.versionOf(line).ifPresent(version -> versions.put(name, version)));
    return versions;
  }

  /** The names whose lines are not open, each with the reason. */
  Map<String, String> unopened() {
    Map<String, String> reasons = new TreeMap<>();
    unopened.forEach(
        (name, attempts) ->
            reasons.put(
                name, Objects.requireNonNullElse(attempts.failure, "there is no response yet")));
    return reasons;
  }

  /** Whether the first attempt of each line has ended. */
  boolean hasTriedAll() {
    return unopened.values().stream().allMatch(attempts -> attempts.failure != null);
  }
}
