package milena.encryption.runtime;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import milena.common.Outcome;
import milena.common.Problem;
import milena.common.Problem.Kind;
import milena.common.config.BrokerConfig;
import milena.common.config.LogConfig;
import milena.metadata.AnnouncedKeys;
import milena.metadata.ClusterImage;
import milena.metadata.keys.KeyNames;
import milena.metadata.keys.StoredKeys;
import milena.record.EncryptionKey;
import milena.record.KeyId;
import milena.record.Keys;
import org.apache.kafka.common.protocol.Errors;

/** Compares the keys that a broker has with those that it needs. This class is not thread-safe. */
final class KeyProblems {
  /** A key that no reader has asked for since then is no longer missed. */
  private static final long MISSED_MS = 120_000;

  private final Optional<Path> file;
  private final Keyring ring;
  private final Map<KeyId, NodeKeys.Miss> missed;
  private final int brokerId;
  private KeyFileReader.Version version;
  private Optional<String> rejection = Optional.empty();
  private boolean wasReady;
  private boolean awaitsScan;
  private StoredKeys stored;

  /** The image's settings from which {@link #needed} was made. */
  private Object scanned;

  /** The names that settings have, each with one of its users. */
  private final Map<String, String> needed = new TreeMap<>();

  private final Map<String, Problem> found = new LinkedHashMap<>();

  /**
   * @param missed the ids that readers have missed
   */
  KeyProblems(Optional<Path> file, Keyring ring, Map<KeyId, NodeKeys.Miss> missed, int brokerId) {
    this.file = file;
    this.ring = ring;
    this.missed = missed;
    this.brokerId = brokerId;
  }

  void onRead(KeyFileReader.Version read) {
    version = read;
  }

  /** Records the controller's response to an announcement. */
  void onResponse(Outcome outcome) {
    if (outcome.ok() || outcome.toError() == Errors.UNSUPPORTED_VERSION) {
      rejection = outcome.ok() ? Optional.empty() : Optional.of(outcome.message());
    }
  }

  /** Whether a starting broker should wait until it knows which keys its records need. */
  void awaitScan(boolean awaits) {
    awaitsScan = awaits;
  }

  /** True without a file, too. */
  boolean hasReadFile() {
    return file.isEmpty() || version != null;
  }

  /** Whether a setting or a stored batch calls for a key. */
  boolean needsKeys() {
    return !needed.isEmpty() || !missed.isEmpty();
  }

  /** Finds the present problems. */
  NodeKeys.Status review(ClusterImage image, BrokerConfig settings, long nowMs) {
    boolean isInUse = AnnouncedKeys.isInUse(image);
    if (scanned != image.configs()) {
      scan(image, settings);
    }
    Keys keys = new UsableKeys(ring, image, stored).keys();
    missed
        .entrySet()
        .removeIf(
            each ->
                isInUse && (keys.withId(each.getKey()).isPresent() || keys.isErased(each.getKey()))
                    || nowMs - each.getValue().atMs() > MISSED_MS);
    found.clear();
    Map<String, String> lacking = lacking(image, keys);
    Map<String, String> missing = new TreeMap<>(ring.unopened());
    missing.keySet().removeAll(ring.keys().present().keySet());
    missing.putAll(lacking);
    missing.forEach(this::addMissing);
    addKept(image);
    addOthers(image, keys);
    addOtherDefault(image, settings);
    Optional<String> obstacle = wasReady ? Optional.empty() : obstacle(isInUse, !missing.isEmpty());
    obstacle = obstacle.or(() -> firstMissing(lacking));
    // An image without this broker may not have the topics yet.
    wasReady |= obstacle.isEmpty() && image.brokers().containsKey(brokerId);
    return new NodeKeys.Status(keys, missing.size(), obstacle);
  }

  private void scan(ClusterImage image, BrokerConfig settings) {
    scanned = image.configs();
    stored = StoredKeys.of(image);
    needed.clear();
    if (AnnouncedKeys.isInUse(image)) {
      needed.putAll(KeyNames.inSettings(image));
    }
    settings
        .logConfig(Map.of())
        .encryptionKey()
        .ifPresent(name -> needed.putIfAbsent(name, KeyNames.DEFAULT_USER));
  }

  /**
   * The keys that settings or records need and the broker lacks, with the reasons: by name, or by
   * id where only records call for them.
   */
  private Map<String, String> lacking(ClusterImage image, Keys keys) {
    Map<String, String> bound = KeyNames.bound(image);
    Map<String, String> lacking = new TreeMap<>();
    for (String name : needed.keySet()) {
      if (keys.named(name).isEmpty() && !isErased(image, keys, name)) {
        lacking.put(name, whyLacking(image, name));
      }
    }
    Map<String, String> topicsById = new TreeMap<>();
    missed.forEach(
        (id, miss) -> {
          if (image.topic(miss.topic()) != null) {
            topicsById.put(id.toString(), miss.topic());
          }
        });
    stored.topicsById().keySet().forEach(id -> topicsById.put(id, stored.topics(id)));
    // A missing name that is not bound yet is most likely the key that the records call for.
    if (!bound.keySet().containsAll(lacking.keySet())) {
      return lacking;
    }
    lacking.keySet().forEach(name -> topicsById.remove(bound.get(name)));
    topicsById.forEach(
        (id, topics) -> {
          if (keys.withId(KeyId.parse(id)).isEmpty() && !keys.isErased(KeyId.parse(id))) {
            lacking.putAll(lackingId(image, id, topics));
          }
        });
    return lacking;
  }

  /** One entry for a key that records need: a line that is not unwrapped yet, or else the id. */
  private Map<String, String> lackingId(ClusterImage image, String id, String topics) {
    Map<String, String> bound = KeyNames.bound(image);
    for (Map.Entry<String, String> line : ring.unopened().entrySet()) {
      String name = line.getKey();
      if (ring.keys().named(name).isEmpty() && bound.getOrDefault(name, id).equals(id)) {
        return Map.of(name, line.getValue());
      }
    }
    Optional<String> name =
        bound.keySet().stream().filter(each -> bound.get(each).equals(id)).findAny();
    return Map.of(
        "%swith the id %s (records of %s)"
            .formatted(name.map(each -> each + " ").orElse(""), id, topics),
        name.filter(each -> ring.keys().named(each).isPresent())
            .map(each -> whyLacking(image, each))
            .orElse(
                "%s. If it is lost for good, run 'milena keys erase --id %s'"
                    .formatted(absent(), id)));
  }

  /** Whether the name's own line is erased, or its key was erased by id and nothing replaces it. */
  private boolean isErased(ClusterImage image, Keys keys, String name) {
    String bound = KeyNames.bound(image).get(name);
    return keys.named(name).isEmpty()
        && ring.keys().named(name).isEmpty()
        && !ring.unopened().containsKey(name)
        && (keys.erased().containsKey(name) || bound != null && keys.isErased(KeyId.parse(bound)));
  }

  private String whyLacking(ClusterImage image, String name) {
    Optional<KeyId> own = ring.keys().named(name).map(EncryptionKey::id);
    if (own.isEmpty()) {
      return ring.unopened().getOrDefault(name, absent());
    }
    String bound = KeyNames.bound(image).get(name);
    if (bound != null && ring.keys().isErased(KeyId.parse(bound))) {
      return "its new key counts once all brokers have it and have erased the old key " + bound;
    }
    return "the name stands for %s, but this broker's key file has the key %s under it. Keep both keys, and don't overwrite either file: rename this broker's line, and give all brokers a file with both lines%s"
        .formatted(
            bound == null ? "another key on other brokers" : "the key " + bound,
            own.get(),
            bound == null
                ? ""
                : ". Only if no copy of the first key is left, run 'milena keys erase --id %s'"
                    .formatted(bound));
  }

  private String absent() {
    return file.map(path -> "it is not in " + path).orElse(KeySettings.KEY_FILE + " is not set");
  }

  /** Reports the keys that only this broker's memory may still have. */
  private void addKept(ClusterImage image) {
    for (Keyring.Removed kept : ring.removed()) {
      String id = kept.key().id().toString();
      String name = kept.name();
      boolean isNamed =
          needed.containsKey(name) && KeyNames.bound(image).getOrDefault(name, id).equals(id);
      if (isNamed || stored.contains(id)) {
        add(
            "the key " + id,
            Kind.DATA_AT_RISK,
            "The key %s (id %s) is no longer in %s, but is still needed (%s). Broker %d keeps it in memory until it stops. Put the line back, or give up the records with 'milena keys erase --id %2$s'.",
            name,
            id,
            file.orElseThrow(),
            stored.contains(id) ? "records of " + stored.topics(id) : needed.get(name),
            brokerId);
      }
    }
    ring.disobeyed()
        .forEach(
            (name, id) ->
                add(
                    "the erased key " + name,
                    Kind.KEY_WARNING,
                    "Broker %d ignores the line '%s = erased %s' in %s: that is the id of the working key %s. Correct the line.",
                    brokerId,
                    name,
                    id,
                    file.orElseThrow(),
                    ring.keys().describe(id)));
  }

  private void addMissing(String key, String reason) {
    add(
        "the key " + key,
        Kind.KEY_MISSING,
        "Broker %d is missing the key %s%s: %s. Clients that need it wait until it is there.",
        brokerId,
        key,
        needed.containsKey(key) ? " (" + needed.get(key) + ")" : "",
        reason);
  }

  private void addOthers(ClusterImage image, Keys keys) {
    if (needsKeys() && !AnnouncedKeys.isInUse(image) && rejection.isPresent()) {
      add(
          "encryption",
          Kind.KEY_MISSING,
          "Broker %d can't encrypt, so producers wait. %s Or unset %s.",
          brokerId,
          rejection.get(),
          LogConfig.ENCRYPTION_KEY);
    }
    if (version != null && version.flaw().isPresent()) {
      add(
          "the key file",
          Kind.KEY_WARNING,
          "Broker %d keeps the keys that it has, but fix its key file %s: %s.",
          brokerId,
          file.orElseThrow(),
          version.flaw().get());
    }
    ring.unopened()
        .forEach(
            (name, reason) ->
                add(
                    "the key " + name,
                    Kind.KEY_WARNING,
                    "Broker %d can't use the new line of the key %s, and would miss the key after a restart: %s.",
                    brokerId,
                    name,
                    reason));
    needed.forEach(
        (name, user) -> {
          if (isErased(image, keys, name)) {
            add(
                "the key " + name,
                Kind.KEY_WARNING,
                "The key %s (%s) is erased on broker %d, so producers wait. Set another key, or delete the topic. Records under other keys stay readable: 'milena keys status' lists them.",
                name,
                user,
                brokerId);
          }
          AnnouncedKeys.conflict(image, name)
              .ifPresent(
                  text ->
                      found.putIfAbsent(
                          "the key " + name, new Problem(Kind.KEY_MISSING, Problem.CLUSTER, text)));
        });
  }

  /** Each leader goes by the default in its own file, unless the cluster has one. */
  private void addOtherDefault(ClusterImage image, BrokerConfig settings) {
    if (settings.layers().ofCluster().containsKey(LogConfig.ENCRYPTION_KEY)) {
      return;
    }
    Optional<String> own = settings.logConfig(Map.of()).encryptionKey();
    for (int other : new TreeSet<>(image.brokers().keySet())) {
      String name = AnnouncedKeys.of(image, other).get(AnnouncedKeys.DEFAULT);
      if (other != brokerId && name != null && !own.equals(Optional.of(name))) {
        add(
            "the default key",
            Kind.KEY_MISSING,
            "Broker %d writes topics without a key of their own %s, but broker %d with the key %s. Set the same %s on all brokers.",
            brokerId,
            own.map(key -> "with the key " + key).orElse("unencrypted"),
            other,
            name,
            LogConfig.ENCRYPTION_KEY);
      }
    }
  }

  /** The first problem with a subject is the one that counts. */
  private void add(String subject, Kind kind, String format, Object... values) {
    found.putIfAbsent(subject, new Problem(kind, brokerId, format.formatted(values)));
  }

  /**
   * Explains why a restarted broker is not ready, so that a rolling restart stops at this broker.
   */
  private Optional<String> obstacle(boolean isInUse, boolean missesKeys) {
    if (!hasReadFile()) {
      return Optional.of("it has not read its key file yet");
    }
    if (needsKeys() && !isInUse) {
      return Optional.of("it can't encrypt yet" + rejection.map(why -> ". " + why).orElse(""));
    }
    if (missesKeys && version != null && version.flaw().isPresent()) {
      return version.flaw().map(flaw -> "its key file lacks keys: " + flaw);
    }
    return firstMissing(ring.unopened())
        .or(() -> Optional.of("it is scanning its segments for key ids").filter(any -> awaitsScan));
  }

  private static Optional<String> firstMissing(Map<String, String> reasons) {
    return reasons.entrySet().stream()
        .map(each -> "it is missing the key " + each.getKey() + ": " + each.getValue())
        .findFirst();
  }

  /** The problems of the last review, by subject. */
  Map<String, Problem> found() {
    return found;
  }
}
