package milena.broker.partition;

import akka.actor.DeadLetter;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import milena.broker.partition.PartitionReplica.Append;
import org.apache.kafka.common.protocol.Errors;

/**
 * Rejects appends that reach a replica after it has stopped, when its topic was deleted or the
 * replica has moved to another node. Otherwise their senders would wait forever, and their buffers
 * would never be released.
 */
public final class LateAppends {
  private LateAppends() {}

  public static Behavior<DeadLetter> create() {
    return Behaviors.setup(
        context -> {
          Adapter.toClassic(context.getSystem())
              .eventStream()
              .subscribe(Adapter.toClassic(context.getSelf()), DeadLetter.class);
          return Behaviors.receiveMessage(
              letter -> {
                if (letter.message() instanceof Append append) {
                  append.reject(Errors.NOT_LEADER_OR_FOLLOWER);
                }
                return Behaviors.same();
              });
        });
  }
}
