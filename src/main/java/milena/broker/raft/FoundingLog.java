package milena.broker.raft;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import milena.log.disk.DurableFiles;
import milena.metadata.ClusterImage;
import milena.metadata.MetadataEvent;
import org.apache.kafka.common.utils.Utils;

/**
 * Writes the metadata log of a cluster with existing state, such as an imported or restored one, on
 * a node that is not running. The node is its only voter. The other controllers join when they
 * start, as added ones do.
 */
public final class FoundingLog {
  private static final long LIMIT_SECONDS = 60;

  private FoundingLog() {}

  /** Writes the log, which must not exist, into a node's metadata directory. */
  public static void write(RaftSettings settings, List<MetadataEvent> events) throws IOException {
    CompletableFuture<Long> leading = new CompletableFuture<>();
    RatisMetadataLog log =
        RatisMetadataLog.start(settings, RaftRpc.Transport.NOBODY, leading::completeExceptionally);
    try {
      log.observe(new Leading(leading));
      append(log, leading.get(LIMIT_SECONDS, TimeUnit.SECONDS), events);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("Interrupted while writing the metadata", e);
    } catch (ExecutionException | TimeoutException e) {
      throw new IOException("The metadata can't be written: " + e, e);
    } finally {
      log.close();
    }
  }

  /** Moves a log that was written in a temporary directory to the parent of that directory. */
  public static void moveIntoPlace(Path temporary) throws IOException {
    DurableFiles.move(
        temporary.resolve(RaftSettings.DIRECTORY),
        temporary.resolveSibling(RaftSettings.DIRECTORY));
  }

  /** Makes {@link #moveIntoPlace} durable, and deletes the temporary directory. */
  public static void cleanUp(Path temporary) throws IOException {
    DurableFiles.forceDirectory(temporary.getParent());
    Utils.delete(temporary.toFile());
  }

  /** Appends the events in as few commits as hold them. */
  private static void append(MetadataLog log, long term, List<MetadataEvent> events)
      throws InterruptedException, ExecutionException, TimeoutException {
    if (events.size() > 1 && !MetadataLog.isOneCommit(events)) {
      int half = events.size() / 2;
      append(log, term, events.subList(0, half));
      append(log, term, events.subList(half, events.size()));
    } else {
      log.append(term, log.image().lastSequence() + 1, events)
          .toCompletableFuture()
          .get(LIMIT_SECONDS, TimeUnit.SECONDS);
    }
  }

  /** Tells the term in which the voter leads. */
  private record Leading(CompletableFuture<Long> term) implements MetadataLog.Observer {
    @Override
    public void onImage(ClusterImage image) {}

    @Override
    public void onLeaderReady(long now) {
      term.complete(now);
    }
  }
}
