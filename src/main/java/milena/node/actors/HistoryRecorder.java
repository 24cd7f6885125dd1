package milena.node.actors;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import milena.metadata.ImageSource;
import milena.node.storage.HistoryMark;

/** Keeps the {@link HistoryMark} up to date. The actor blocks on the disk. */
final class HistoryRecorder {
  enum Changed {
    INSTANCE
  }

  private HistoryRecorder() {}

  /**
   * Start the actor only when the controller has accepted this run, and so has seen the old record.
   */
  static Behavior<Changed> create(ImageSource images, List<Path> directories) {
    return Behaviors.setup(
        context -> {
          ActorRef<Changed> self = context.getSelf();
          AtomicBoolean isQueued = new AtomicBoolean();
          images.subscribe(
              (old, now) -> {
                if (!isQueued.getAndSet(true)) {
                  self.tell(Changed.INSTANCE);
                }
              });
          return Behaviors.receiveMessage(
              changed -> {
                isQueued.set(false);
                HistoryMark.write(directories, images.current());
                return Behaviors.same();
              });
        });
  }
}
