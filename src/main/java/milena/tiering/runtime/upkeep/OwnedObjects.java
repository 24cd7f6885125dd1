package milena.tiering.runtime.upkeep;

import java.io.IOException;
import java.nio.channels.WritableByteChannel;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.UUID;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import milena.common.config.TierConfig;
import milena.metadata.ClusterImage;
import milena.metadata.TieredTopics;
import milena.tiering.core.upkeep.StorageOwner;
import milena.tiering.store.ObjectStore;
import milena.tiering.store.StoreException;

/**
 * Keeps a node from using the wrong remote storage: one that belongs to another cluster with the
 * same id ({@link StorageOwner}), or lacks the cluster's marker object, the <i>seal</i>. Uploads
 * and deletions then fail. Listings fail too, so that the wrong contents can't cause a local
 * deletion. Known objects stay readable.
 *
 * <p>The first node that uses remote storage for a tiered topic uploads the seal, and has the
 * controller record its name. From then on, all nodes must use the storage with that seal.
 */
public final class OwnedObjects implements ObjectStore {
  /** Asks the controller to note a seal, and returns the one that counts. Blocks. */
  public interface Sealing {
    String offer(String seal) throws StoreException;
  }

  private final ObjectStore objects;
  private final Supplier<ClusterImage> image;
  private final Sealing sealing;
  private final LongSupplier clockMs;
  private final long checkEveryMs;
  private final String ownSeal = "seal-" + UUID.randomUUID();
  private volatile Check last;

  private record Check(
      Optional<StorageOwner> owner, Optional<String> seal, boolean fits, long atMs) {}

  /**
   * @param objects closed with this store
   * @param image asked at each call, which must come after the node has joined its cluster
   * @param clockMs never goes back
   * @param checkEveryMs for this long a node may not notice that its cluster was restored elsewhere
   */
  public OwnedObjects(
      ObjectStore objects,
      Supplier<ClusterImage> image,
      Sealing sealing,
      LongSupplier clockMs,
      long checkEveryMs) {
    this.objects = objects;
    this.image = image;
    this.sealing = sealing;
    this.clockMs = clockMs;
    this.checkEveryMs = checkEveryMs;
  }

  private void check(boolean writes) throws IOException {
    ClusterImage now = image.get();
    ClusterDirectory cluster = new ClusterDirectory(objects, now.clusterId().orElseThrow());
    StorageOwner own = StoredImage.owner(now);
    Optional<String> seal = StoredImage.seal(now);
    Check check = look(cluster, own, seal);
    if (seal.isEmpty() && TieredTopics.first(now).isPresent()) {
      cluster.note(ownSeal);
      check = look(cluster, own, Optional.of(sealing.offer(ownSeal)));
    }
    if (writes && check.owner().filter(own::equals).isEmpty()) {
      cluster.note(own.name());
      last = new Check(Optional.of(own), check.seal(), true, check.atMs());
    }
  }

  /** Throws if remote storage is a wrong one. */
  private Check look(ClusterDirectory cluster, StorageOwner own, Optional<String> seal)
      throws IOException {
    long nowMs = clockMs.getAsLong();
    Check check = last;
    if (check == null || !check.seal().equals(seal) || nowMs - check.atMs() >= checkEveryMs) {
      List<String> names = objects.list(cluster.metadata());
      boolean fits = seal.isEmpty() || names.contains(seal.get()) || cluster.hasNote(seal.get());
      check = new Check(StorageOwner.among(names), seal, fits, nowMs);
      last = check;
    }
    if (check.owner().filter(own::yieldsTo).isPresent()) {
      throw new StoreException(rejection(check.owner().get(), own));
    }
    if (!check.fits()) {
      throw new StoreException(
          ("it isn't this cluster's remote storage, which has the empty marker object"
                  + " %s%s (point all nodes at that storage, or copy all its objects here; if it"
                  + " is lost, create that object here)")
              .formatted(cluster.metadata(), seal.orElseThrow()));
    }
    return check;
  }

  private static String rejection(StorageOwner listed, StorageOwner own) {
    return listed.number() > own.number()
        ? "it belongs to the cluster that was restored from it at %s (stop this older cluster)"
            .formatted(Instant.ofEpochSecond(listed.sinceMs() / 1000))
        : "it belongs to another cluster with the same id (restore that cluster with"
            + " 'milena restore', or give this one another "
            + TierConfig.STORE
            + ")";
  }

  @Override
  public void put(String key, Content content) throws IOException {
    check(true);
    objects.put(key, content);
  }

  @Override
  public byte[] get(String key, long position, int maxBytes) throws IOException {
    return objects.get(key, position, maxBytes);
  }

  @Override
  public void read(String key, long position, long length, WritableByteChannel into)
      throws IOException {
    objects.read(key, position, length, into);
  }

  @Override
  public SortedMap<String, Long> sizes(String directory) throws IOException {
    check(false);
    return objects.sizes(directory);
  }

  @Override
  public void delete(String key) throws IOException {
    check(true);
    objects.delete(key);
  }

  @Override
  public void close() {
    objects.close();
  }

  @Override
  public String toString() {
    return objects.toString();
  }
}
