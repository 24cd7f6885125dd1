package milena.broker.reconciler;

import java.util.List;
import java.util.function.Predicate;
import milena.broker.partition.ReplicaDirectory;
import milena.broker.partition.ReplicaHost;
import milena.common.TopicIdPartition;
import milena.metadata.ClusterImage;

/** Runs the reconciler's startup step without its actor. */
public final class TestReconciler {
  private TestReconciler() {}

  /** Removes the strays, and returns which replicas have a directory. */
  public static Predicate<TopicIdPartition> findReplicas(
      List<ReplicaDirectory> directories, ReplicaHost host, ClusterImage image) {
    PartitionsOnDisk onDisk = new PartitionsOnDisk(directories, host);
    onDisk.sortOut(image);
    return onDisk::has;
  }
}
