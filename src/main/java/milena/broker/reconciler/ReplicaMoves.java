package milena.broker.reconciler;

import akka.actor.typed.ActorRef;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.javadsl.ActorContext;
import java.util.HashMap;
import java.util.Map;
import milena.broker.dispatch.DirectoryPools;
import milena.broker.partition.ReplicaDirectory;
import milena.broker.partition.ReplicaMove;
import milena.common.TopicIdPartition;

/**
 * Tracks a node's running moves between log directories. The {@link ReplicaReconciler} owns this
 * object.
 */
final class ReplicaMoves {
  private record Move(ReplicaMove.Plan plan, ActorRef<ReplicaMove.Command> mover) {
    ReplicaDirectory target() {
      return plan.target();
    }
  }

  private final ActorContext<?> context;
  private final Map<TopicIdPartition, Move> moves = new HashMap<>();

  ReplicaMoves(ActorContext<?> context) {
    this.context = context;
  }

  /** Starts a move, unless it is running; a move to another target is cancelled. */
  void begin(ReplicaMove.Plan plan) {
    TopicIdPartition id = plan.source().id();
    Move before = moves.get(id);
    if (before == null || before.target() != plan.target()) {
      cancel(id);
      DispatcherSelector blocking = DirectoryPools.of(context.getSystem(), plan.target().id());
      moves.put(id, new Move(plan, context.spawnAnonymous(ReplicaMove.create(plan), blocking)));
    }
  }

  /** Cancels a replica's move. */
  void cancel(TopicIdPartition id) {
    Move move = moves.remove(id);
    if (move != null) {
      move.plan().cancelled().set(true);
      context.stop(move.mover());
    }
  }

  /** Stops all moves but keeps the copies, for the next run to continue. */
  void suspendAll() {
    moves.values().forEach(move -> context.stop(move.mover()));
    moves.clear();
  }

  /** Cancels all moves to a failed directory. */
  void cancelAllTo(ReplicaDirectory target) {
    moves.entrySet().stream()
        .filter(move -> move.getValue().target() == target)
        .map(Map.Entry::getKey)
        .toList()
        .forEach(this::cancel);
  }

  /** A move has ended; another one may have replaced it. */
  void ended(TopicIdPartition id, ReplicaDirectory target) {
    moves.computeIfPresent(id, (same, move) -> move.target() == target ? null : move);
  }
}
