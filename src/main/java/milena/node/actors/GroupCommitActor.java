package milena.node.actors;

import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.javadsl.Behaviors;
import milena.broker.controller.Stalls;
import milena.broker.partition.GroupCommit;
import milena.broker.partition.ReplicaDirectory;
import milena.broker.partition.ReplicaHost;
import milena.log.journal.FlushJournal;

/** Runs a log directory's {@link GroupCommit}. It uses no thread while no topic requires fsync. */
final class GroupCommitActor {
  /** Flushes of whole segments and compactions could occupy all blocking threads. */
  static final DispatcherSelector DISPATCHER =
      DispatcherSelector.fromConfig("milena.journal-dispatcher");

  /** What a healthy disk under load may take. */
  private static final long FSYNC_MS = 250;

  private GroupCommitActor() {}

  static Behavior<GroupCommit.Command> create(
      ReplicaHost host, ReplicaDirectory directory, Stalls stalls) {
    return Behaviors.setup(
        context -> {
          GroupCommit commit =
              new GroupCommit(host, directory, FlushJournal.FILE_BYTES, context.getSelf()::tell);
          Stalls.Wait fsync = stalls.forDirectory(directory.id());
          return Behaviors.receiveMessage(
              message -> {
                fsync.begin(FSYNC_MS);
                commit.onMessage(message);
                fsync.end();
                return Behaviors.same();
              });
        });
  }
}
