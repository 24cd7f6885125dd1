package milena.broker.controller;

import akka.actor.typed.BackoffSupervisorStrategy;
import akka.actor.typed.SupervisorStrategy;
import akka.persistence.typed.PersistenceId;
import akka.persistence.typed.javadsl.EventHandler;
import akka.persistence.typed.javadsl.EventSourcedBehavior;
import java.time.Duration;
import milena.broker.raft.ImageSnapshots;
import milena.broker.raft.RaftJournal;
import milena.metadata.ClusterImage;
import milena.metadata.MetadataEvent;

/** Recovers from this node's image, and persists to the metadata log in one Raft term. */
abstract class MetadataBehavior<C> extends EventSourcedBehavior<C, MetadataEvent, ClusterImage> {
  /** The {@link ControllerGateway} restarts the controller; the journal logs the reason. */
  private static final BackoffSupervisorStrategy STOP_SILENTLY =
      SupervisorStrategy.restartWithBackoff(Duration.ofSeconds(1), Duration.ofSeconds(1), 0)
          .withMaxRestarts(0)
          .withLoggingEnabled(false);

  MetadataBehavior(long raftTerm) {
    super(PersistenceId.ofUniqueId(RaftJournal.persistenceId(raftTerm)), STOP_SILENTLY);
  }

  @Override
  public String journalPluginId() {
    return RaftJournal.PLUGIN_ID;
  }

  @Override
  public String snapshotPluginId() {
    return ImageSnapshots.PLUGIN_ID;
  }

  @Override
  public ClusterImage emptyState() {
    return ClusterImage.EMPTY;
  }

  @Override
  public EventHandler<ClusterImage, MetadataEvent> eventHandler() {
    return ClusterImage::apply;
  }
}
