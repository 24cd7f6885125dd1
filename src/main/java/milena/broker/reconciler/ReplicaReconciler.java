package milena.broker.reconciler;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import milena.broker.partition.PartitionReplica;
import milena.broker.partition.PartitionReplica.Stopped;
import milena.broker.partition.ReplicaDirectory;
import milena.broker.partition.ReplicaHost;
import milena.broker.throttle.ReplicationThrottles;
import milena.common.TopicIdPartition;
import milena.common.config.BrokerConfig.Upkeep;
import milena.common.config.LogConfig;
import milena.metadata.ClusterImage;
import milena.metadata.ImageSource;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * Keeps a node's replicas in line with the cluster image: starts, updates and deletes them, and
 * stops all at shutdown. Each node has one reconciler.
 *
 * <p>It waits for {@link Begin} and an image that has the broker's new epoch. Older images may
 * predate what this node did before its restart: acting on them could make a wrong replica lead or
 * delete data.
 *
 * <p>A topic may be deleted and created again under the same name. The new replica has another id
 * but the same directory name, so it waits until the old one has closed its files.
 */
public final class ReplicaReconciler {

  public sealed interface Command {}

  /** The node is registered with this broker epoch. */
  public record Begin(long brokerEpoch) implements Command {}

  /** A log directory has gone offline. */
  public record DirectoryFailed(ReplicaDirectory directory) implements Command {}

  /**
   * Stops all replicas; completed when all are closed.
   *
   * @param clean whether to flush the logs and mark a clean shutdown; otherwise they are closed as
   *     in a crash
   */
  public record StopAll(boolean clean, ActorRef<AllStopped> replyTo) implements Command {}

  /**
   * Moves a replica to another log directory of this node. If the node doesn't have the replica
   * yet, it will be created there.
   *
   * @param replyTo completed at once: NONE when the move has begun, REPLICA_NOT_AVAILABLE without a
   *     replica
   */
  public record MoveReplica(
      TopicIdPartition id, TopicPartition name, ReplicaDirectory target, ActorRef<Errors> replyTo)
      implements Command {}

  record MoveEnded(TopicIdPartition id, ReplicaDirectory target, boolean moved)
      implements Command {}

  /** All replicas are closed and the checkpoints are written. */
  public record AllStopped() {}

  enum ImageChanged implements Command {
    INSTANCE
  }

  record ReplicaEntered(TopicIdPartition id) implements Command {}

  record ReplicaStopped(Stopped stopped) implements Command {}

  record UpkeepFinished(ActorRef<AllStopped> replyTo) implements Command {}

  /**
   * The reconciler's dependencies.
   *
   * @param directories the node's log directories
   * @param images the source of cluster images
   * @param tell sends a message to a replica on this node, starting it if needed
   * @param configs a topic's effective settings in an image
   * @param cordoned the paths of the cordoned directories in an image
   * @param throttles limits the speed of moves between directories
   * @param found called with a replica's directory when the image has another one
   * @param allDirectoriesFailed called when no directory is online any more
   */
  public record Setup(
      ReplicaHost host,
      List<ReplicaDirectory> directories,
      ImageSource images,
      BiConsumer<TopicIdPartition, PartitionReplica.Command> tell,
      BiFunction<ClusterImage, String, LogConfig> configs,
      Function<ClusterImage, List<Path>> cordoned,
      Upkeep upkeep,
      ReplicationThrottles throttles,
      BiConsumer<TopicIdPartition, Uuid> found,
      Runnable allDirectoriesFailed) {
    public Setup {
      directories = List.copyOf(directories);
    }
  }

  private ReplicaReconciler() {}

  /** Create one per node, before the broker registers. */
  public static Behavior<Command> create(Setup setup) {

    return Behaviors.setup(context -> new ReconcilerBehavior(context, setup));
  }
}
