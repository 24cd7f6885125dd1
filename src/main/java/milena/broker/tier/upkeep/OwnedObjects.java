package milena.broker.tier.upkeep;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import milena.broker.tier.store.ObjectStore;
import milena.broker.tier.store.StoreException;
import milena.common.config.TierConfig;
import milena.metadata.ClusterImage;
import milena.tier.upkeep.Owner;

/**
 * Keeps a cluster out of a store that belongs to another one with the same id ({@link Owner}). Puts
 * and deletions fail then. So do lists, since the other cluster's log starts must delete nothing on
 * this one's disks. Objects that are known stay readable.
 */
public final class OwnedObjects implements ObjectStore {
  private final ObjectStore objects;
  private final Supplier<ClusterImage> image;
  private final LongSupplier clockMs;
  private final long checkEveryMs;
  private volatile Check last;

  private record Check(Optional<Owner> owner, long atMs) {}

  /**
   * @param objects closed with this store
   * @param image asked at each call, which must come after the node has joined its cluster
   * @param clockMs never goes back
   * @param checkEveryMs for so long a node may not notice that its cluster was restored elsewhere
   */
  public OwnedObjects(
      ObjectStore objects, Supplier<ClusterImage> image, LongSupplier clockMs, long checkEveryMs) {
    this.objects = objects;
    this.image = image;
    this.clockMs = clockMs;
    this.checkEveryMs = checkEveryMs;
  }

  private void check(boolean writes) throws IOException {
    ClusterImage now = image.get();
    ClusterFolder cluster = new ClusterFolder(objects, now.clusterId().orElseThrow());
    Owner own = StoredImage.owner(now);
    long nowMs = clockMs.getAsLong();
    Check check = last;
    if (check == null || nowMs - check.atMs() >= checkEveryMs) {
      check = new Check(Owner.among(objects.list(cluster.metadata())), nowMs);
      last = check;
    }
    if (check.owner().filter(own::yieldsTo).isPresent()) {
      throw new StoreException(refusal(check.owner().get(), own));
    }
    if (writes && check.owner().filter(own::equals).isEmpty()) {
      cluster.note(own.name());
      last = new Check(Optional.of(own), check.atMs());
    }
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
  public List<String> list(String folder) throws IOException {
    check(false);
    return objects.list(folder);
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
