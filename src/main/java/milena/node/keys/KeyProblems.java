package milena.node.keys;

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
import milena.record.KeyId;
import milena.record.Keys;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;

/** Compares the keys that a broker has with those that it needs. Single-threaded. */
final class KeyProblems {
  /** A key that no reader has asked for since then is no longer missed. */
  private static final long MISSED_MS = 120_000;

  private final Optional<Path> file;
  private final Keyring ring;
  private final Map<KeyId, NodeKeys.Miss> missed;
  private final int brokerId;
  private KeyFileReader.Version version;
  private Optional<String> refusal = Optional.empty();
  private boolean wasReady;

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

  /** Notes the controller's answer to an announcement. */
  void onAnswer(Outcome outcome) {
    if (outcome.ok() || outcome.toError() == Errors.UNSUPPORTED_VERSION) {
      refusal = outcome.ok() ? Optional.empty() : Optional.of(outcome.message());
    }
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
    Keys keys = ring.keys();
    boolean isInUse = AnnouncedKeys.isInUse(image);
    if (scanned != image.configs()) {
      scan(image, settings);
    }
    missed
        .entrySet()
        .removeIf(
            each ->
                isInUse && (keys.withId(each.getKey()).isPresent() || keys.isErased(each.getKey()))
                    || nowMs - each.getValue().atMs() > MISSED_MS);
    found.clear();
    Map<String, String> missing = missing(image, settings);
    missing.forEach(this::addMissing);
    addOthers(image);
    addOtherDefault(image, settings);
    Optional<String> obstacle = wasReady ? Optional.empty() : obstacle(isInUse, !missing.isEmpty());
    // An image without this broker may not have the topics yet.
    wasReady |= obstacle.isEmpty() && image.brokers().containsKey(brokerId);
    return new NodeKeys.Status(keys, missing.size(), obstacle);
  }

  private void scan(ClusterImage image, BrokerConfig settings) {
    scanned = image.configs();
    needed.clear();
    settings.logConfig(Map.of()).encryptionKey().ifPresent(name -> needed.put(name, "the default"));
    if (AnnouncedKeys.isInUse(image)) {
      image
          .configs()
          .forEach(
              (resource, own) -> {
                String name = own.getOrDefault(LogConfig.ENCRYPTION_KEY, "").strip();
                if (resource.type() == ConfigResource.Type.TOPIC && !name.isEmpty()) {
                  needed.merge(name, "topic " + resource.name(), KeyProblems::first);
                }
              });
    }
  }

  private static String first(String one, String other) {
    return one.compareTo(other) <= 0 ? one : other;
  }

  /** The missing keys by name, or by id where a batch is all that names them; with the reasons. */
  private Map<String, String> missing(ClusterImage image, BrokerConfig settings) {
    Keys keys = ring.keys();
    String absent =
        file.map(path -> "it is not in " + path).orElse(KeySettings.KEY_FILE + " is not set");
    Map<String, String> missing = new TreeMap<>();
    needed.keySet().forEach(name -> missing.put(name, absent));
    missing.putAll(ring.unopened());
    missing.keySet().removeAll(keys.present().keySet());
    missing.keySet().removeAll(keys.erased().keySet());
    missed.forEach(
        (id, miss) -> {
          Map<String, String> own =
              image.config(new ConfigResource(ConfigResource.Type.TOPIC, miss.topic()));
          // If the topic's own key is missing, this is most likely the same one.
          if (settings.logConfig(own).encryptionKey().filter(missing::containsKey).isEmpty()
              && keys.withId(id).isEmpty()
              && image.topic(miss.topic()) != null) {
            missing.put("with the id " + id + " (topic " + miss.topic() + ")", absent);
          }
        });
    return missing;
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

  private void addOthers(ClusterImage image) {
    if (needsKeys() && !AnnouncedKeys.isInUse(image) && refusal.isPresent()) {
      add(
          "encryption",
          Kind.KEY_MISSING,
          "Broker %d can't encrypt, so producers wait. %s Or unset %s.",
          brokerId,
          refusal.get(),
          LogConfig.ENCRYPTION_KEY);
    }
    if (version != null && version.flaw().isPresent()) {
      add(
          "the key file",
          Kind.KEY_WARNING,
          "Broker %d keeps the keys that it has, but mend its key file %s: %s.",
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
          if (ring.keys().erased().containsKey(name)) {
            add(
                "the key " + name,
                Kind.KEY_WARNING,
                "The key %s (%s) is erased on broker %d, so producers wait. Set another key, or delete the topic.",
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
            own.map(key -> "with the key " + key).orElse("in clear"),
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

  /** What a restart has cost the broker, so that a rolling restart stops before the next one. */
  private Optional<String> obstacle(boolean isInUse, boolean missesKeys) {
    if (!hasReadFile()) {
      return Optional.of("it has not read its key file yet");
    }
    if (needsKeys() && !isInUse) {
      return Optional.of("it can't encrypt yet" + refusal.map(why -> ". " + why).orElse(""));
    }
    if (missesKeys && version != null && version.flaw().isPresent()) {
      return version.flaw().map(flaw -> "its key file lacks keys: " + flaw);
    }
    return ring.unopened().entrySet().stream()
        .map(each -> "it is missing the key " + each.getKey() + ": " + each.getValue())
        .findFirst();
  }

  /** The problems of the last review, by subject. */
  Map<String, Problem> found() {
    return found;
  }
}
