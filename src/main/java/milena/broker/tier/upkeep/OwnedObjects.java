package milena.broker.tier.upkeep;

import java.io.IOException;
import java.nio.channels.FileChannel;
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
import milena.store.ObjectStore;
import milena.store.StoreException;
import milena.tier.upkeep.Owner;

/**
 * Keeps a node out of a wrong store: one that belongs to another cluster with the same id ({@link
 * Owner}), or lacks the cluster's seal. Puts and deletions fail then. So do lists, since what a
 * wrong store holds must delete nothing on a disk. Objects that are known stay readable.
 *
 * <p>The first node that uses its store while a topic is tiered puts the seal, and then has the
 * controller note its name. So all nodes use one store, and go on using it.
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

  private record Check(Optional<Owner> owner, Optional<String> seal, boolean fits, long atMs) {}

  /**
   * @param objects closed with this store
   * @param image asked at each call, which must come after the node has joined its cluster
   * @param clockMs never goes back
   * @param checkEveryMs for so long a node may not notice that its cluster was restored elsewhere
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
    ClusterFolder cluster = new ClusterFolder(objects, now.clusterId().orElseThrow());
    Owner own = StoredImage.owner(now);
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

  /** Throws if the store is a wrong one. */
  private Check look(ClusterFolder cluster, Owner own, Optional<String> seal) throws IOException {
    long nowMs = clockMs.getAsLong();
    Check check = last;
    if (check == null || !check.seal().equals(seal) || nowMs - check.atMs() >= checkEveryMs) {
      List<String> names = objects.list(cluster.metadata());
      boolean fits = seal.isEmpty() || names.contains(seal.get()) || cluster.hasNote(seal.get());
      check = new Check(Owner.among(names), seal, fits, nowMs);
      last = check;
    }
    if (check.owner().filter(own::yieldsTo).isPresent()) {
      throw new StoreException(refusal(check.owner().get(), own));
    }
    if (!check.fits()) {
      throw new StoreException(
          ("it isn't this cluster's store, which has the empty object %s%s (give all nodes that"
                  + " store, or copy all its objects here; if it is lost, create that object here)")
              .formatted(cluster.metadata(), seal.orElseThrow()));
    }
    return check;
  }

  private static String refusal(Owner listed, Owner own) {
    return listed.number() > own.number()
        ? "it belongs to the cluster that was restored from it at %s (stop this older cluster)"
            .formatted(Instant.ofEpochSecond(listed.sinceMs() / 1000))
        : "it belongs to another cluster with the same id (bring that back with 'milena restore',"
            + " or give this one another "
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
  public void read(String key, long position, long length, FileChannel into) throws IOException {
    objects.read(key, position, length, into);
  }

  @Override
  public SortedMap<String, Long> sizes(String folder) throws IOException {
    check(false);
    return objects.sizes(folder);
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
