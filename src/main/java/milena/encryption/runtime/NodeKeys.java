package milena.encryption.runtime;

import akka.actor.typed.Behavior;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import milena.metadata.AnnouncedKeys;
import milena.metadata.ImageSource;
import milena.record.KeyId;
import milena.record.KeySource;
import milena.record.Keys;

/**
 * Gives the logs the keys that the broker's {@link KeyWatch} has published. This class is
 * thread-safe.
 */
public final class NodeKeys implements KeySource {
  /** A start continues after that even if the key file's disk or the controller hangs. */
  private static final long START_WAIT_MS = 10_000;

  /** Further ids that readers miss are not reported until some are found. */
  private static final int MISSED_MAX = 100;

  /** The time to notice a wrong erasure, and to put a copy of the key back. */
  private static final long ERASED_GRACE_MS = TimeUnit.DAYS.toMillis(1);

  /** Since when this run has seen each key as erased, by {@link KeyWatch#nowMs}. */
  private final Map<KeyId, Long> erasedMs = new ConcurrentHashMap<>();

  private final Map<KeyId, Miss> missed = new ConcurrentHashMap<>();
  private final CompletableFuture<Void> announced = new CompletableFuture<>();
  private volatile ImageSource images;
  private volatile Optional<KeyScan> scan = Optional.empty();
  private volatile Status status = new Status(Keys.NONE, 0, Optional.empty());

  /**
   * @param missing the number of missing keys
   * @param obstacle why the broker is not ready
   */
  record Status(Keys keys, int missing, Optional<String> obstacle) {}

  /** The last time that a batch couldn't be read, by {@link KeyWatch#nowMs}. */
  record Miss(String topic, long atMs) {}

  /** None until the metadata says that encrypted batches may exist. */
  @Override
  public Keys keys() {
    return AnnouncedKeys.isInUse(images.current()) ? status.keys() : Keys.NONE;
  }

  @Override
  public void onMissing(String topic, KeyId id) {
    if (missed.size() < MISSED_MAX || missed.containsKey(id)) {
      missed.put(id, new Miss(topic, KeyWatch.nowMs()));
    }
  }

  @Override
  public boolean isNewlyErased(KeyId id) {
    Long sinceMs = erasedMs.get(id);
    return sinceMs == null || KeyWatch.nowMs() - sinceMs < ERASED_GRACE_MS;
  }

  /** The actor that keeps these keys up to date. Call it once, before a replica opens. */
  public Behavior<KeyWatch.Command> watch(KeyWatch.Setup setup) {
    images = setup.images();
    if (setup.keys().file().isEmpty()) {
      announced.complete(null);
    } else {
      status = new Status(Keys.NONE, 0, Optional.of("it has not read its key file yet"));
    }
    return KeyWatch.create(setup, this);
  }

  /**
   * Waits a short while until the controller knows the keys, so that the first client can use them.
   */
  public void awaitAnnouncement() {
    announced.completeOnTimeout(null, START_WAIT_MS, TimeUnit.MILLISECONDS).join();
  }

  /** Lets the watch find the keys that stored records need. Call it once replicas may open. */
  public void scanWith(KeyScan ofBroker) {
    scan = Optional.of(ofBroker);
  }

  Optional<KeyScan> scan() {
    return scan;
  }

  /** Why the broker is not ready: it lacks a needed key, or has not had all since its start. */
  public Optional<String> obstacle() {
    return status.obstacle();
  }

  /**
   * The number of keys that the file, a topic or a stored record calls for, and that are missing.
   */
  public int missing() {
    return status.missing();
  }

  void publish(Status now) {
    erasedMs.keySet().removeIf(id -> !now.keys().isErased(id));
    now.keys().erased().values().forEach(id -> erasedMs.putIfAbsent(id, KeyWatch.nowMs()));
    status = now;
  }

  CompletableFuture<Void> announced() {
    return announced;
  }

  /** The watch removes what is found or no longer asked for. */
  Map<KeyId, Miss> missed() {
    return missed;
  }
}
