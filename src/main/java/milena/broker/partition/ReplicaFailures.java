package milena.broker.partition;

import akka.actor.typed.javadsl.ActorContext;
import java.io.IOException;
import java.time.Duration;
import milena.broker.partition.PartitionReplica.Command;
import milena.broker.partition.PartitionReplica.Tick;
import milena.common.FileErrors;
import org.apache.kafka.common.protocol.Errors;

/**
 * Closes a replica after an error, and opens it again. Owned by the replica's actor.
 *
 * <p>A failed disk takes the log directory and its replicas offline. Any other error concerns this
 * replica alone. It closes the log as a crash would and opens it again, which recovers it:
 * acknowledged records are on disk, other appends get an error. A replica that keeps failing counts
 * as offline and tries again from time to time.
 */
final class ReplicaFailures {
  private final ActorContext<Command> context;
  private final ReplicaHost host;
  private final LocalReplica replica;
  private final UnexpectedErrors errors = new UnexpectedErrors();

  /** After repeated errors the log stays closed until {@link Tick#REOPEN}. */
  private boolean staysClosed;

  /** Whether {@link Tick#REOPEN} is scheduled. */
  private boolean willReopen;

  ReplicaFailures(ActorContext<Command> context, ReplicaHost host, LocalReplica replica) {
    this.context = context;
    this.host = host;
    this.replica = replica;
  }

  boolean staysClosed() {
    return staysClosed;
  }

  /** {@link Tick#REOPEN} has arrived. */
  void reopening() {
    staysClosed = false;
    willReopen = false;
  }

  /** The replica's work has ended with this error. */
  void on(Throwable error) {
    if (error instanceof IOException io && host.failIfDisk(replica.directory(), io)) {
      replica.close(Errors.KAFKA_STORAGE_ERROR);
      replica.stepDown(true);
    } else {
      restart(error);
    }
  }

  private void restart(Throwable cause) {
    staysClosed = errors.add(System.nanoTime());
    Duration pause = errors.pause(cause);
    // Only a mistake in the code needs a stack trace.
    Throwable trace = cause instanceof IOException ? null : cause;
    String why = cause instanceof IOException io ? FileErrors.describe(io) : "an unexpected error";
    if (!staysClosed) {
      context.getLog().error("Restarting " + replica.label() + ": " + why + ".", trace);
    } else if (errors.hasJustFailed()) {
      context
          .getLog()
          .error(
              "Replica %s is offline: it fails after each restart: %s. It keeps trying."
                  .formatted(replica.label(), why),
              trace);
    }
    try {
      replica.close(Errors.NOT_LEADER_OR_FOLLOWER);
    } catch (RuntimeException e) {
      cause.addSuppressed(e);
    }
    if (replica.decided() == null) {
      return;
    }
    replica.stepDown(staysClosed);
    if (!willReopen) {
      willReopen = true;
      context.scheduleOnce(pause, context.getSelf(), Tick.REOPEN);
    }
  }
}
