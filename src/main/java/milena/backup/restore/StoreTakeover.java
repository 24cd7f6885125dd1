package milena.backup.restore;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import milena.common.FileErrors;
import milena.common.StartFailure;
import milena.tiering.core.TieredPartition;
import milena.tiering.core.upkeep.StorageOwner;
import milena.tiering.runtime.upkeep.ClusterDirectory;
import milena.tiering.store.BucketSegments;
import milena.tiering.store.StoreAction;

/**
 * Performs the only step of a restore that writes to remote storage: it uploads the new owner,
 * which stops the old cluster, and then a bridge for each tiered partition.
 */
public record StoreTakeover(
    ClusterDirectory cluster, StorageOwner owner, Map<TieredPartition, RestoredPartition> tiered) {

  /**
   * Takes the storage over and commits. If either fails, the storage goes back to its old owner.
   *
   * @param commit makes the restored node startable
   * @throws StartFailure if that fails, too
   */
  public void run(StoreAction commit) throws IOException {
    BucketSegments segments = new BucketSegments(cluster.objects(), cluster::clusterId);
    try {
      cluster.note(owner.name());
      ParallelCalls.map(new ArrayList<>(tiered.keySet()), name -> bridge(segments, name));
      commit.run();
    } catch (IOException | RuntimeException failure) {
      giveBack(failure);
      throw failure;
    }
  }

  /** A bridge has the owner's time, by which {@link OwnersObjects} finds it. */
  private boolean bridge(BucketSegments segments, TieredPartition name) throws IOException {
    RestoredPartition partition = tiered.get(name);
    return segments.bridge(
        name,
        partition.stored().end(),
        partition.nextOffset(),
        partition.epochs(),
        owner.sinceMs());
  }

  private void giveBack(Exception failure) {
    try {
      OwnersObjects.find(cluster, owner, List.copyOf(tiered.keySet())).delete();
    } catch (IOException e) {
      throw new StartFailure(
          ("The restore has failed: %s. The remote storage %s may already belong to the new cluster."
                  + " Repeat the command, or give the storage back with --undo.")
              .formatted(
                  failure instanceof IOException known ? FileErrors.reason(known) : failure,
                  cluster.objects()),
          failure);
    }
  }
}
