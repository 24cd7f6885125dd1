package milena.node.actors;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import milena.log.disk.ChecksummedLine;
import milena.metadata.ImageSource;
import milena.metadata.MetadataHistory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records the end of this node's {@link MetadataHistory} in each of its directories, so that the
 * node can reveal a rollback even after a restart. The actor blocks on the disk.
 */
final class HistoryRecorder {
  private static final Logger LOG = LoggerFactory.getLogger(HistoryRecorder.class);
  private static final String FILE = "milena.history";

  enum Changed {
    INSTANCE
  }

  private HistoryRecorder() {}

  /** The newest history that these directories record. */
  static Optional<MetadataHistory> read(List<Path> directories) {
    return directories.stream()
        .flatMap(directory -> ChecksummedLine.read(directory.resolve(FILE)).stream())
        .map(MetadataHistory::parse)
        .max(
            Comparator.comparingInt(MetadataHistory::rollbackEpoch)
                .thenComparingLong(MetadataHistory::sequence));
  }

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
                String line = MetadataHistory.of(images.current()).format();
                directories.forEach(directory -> write(directory.resolve(FILE), line));
                return Behaviors.same();
              });
        });
  }

  private static void write(Path file, String line) {
    try {
      ChecksummedLine.write(file, line);
    } catch (IOException e) {
      LOG.debug("Can't write {}; the disk checks report a failed directory", file, e);
    }
  }
}
