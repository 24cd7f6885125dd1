package milena.tiering.store.plugin;

import static org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState.COPY_SEGMENT_FINISHED;
import static org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState.DELETE_SEGMENT_FINISHED;
import static org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState.DELETE_SEGMENT_STARTED;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import milena.log.ClosedSegment;
import milena.tiering.core.TieredPartition;
import milena.tiering.store.StoreException;
import milena.tiering.store.TransferThrottle;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.server.log.remote.storage.LogSegmentData;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentId;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata.CustomMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadataUpdate;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager;
import org.apache.kafka.server.log.remote.storage.RetriableRemoteStorageException;

/**
 * Uploads and deletes segments in Kafka's three steps: the metadata plugin records the start, the
 * storage plugin makes the change, and the metadata plugin records the finish. {@link
 * PluginCleanup} deletes the leftovers of unfinished changes. This class is thread-safe.
 */
final class SegmentChanges {
  /** The directory beside a log where the indexes of its uploads lie while they are uploaded. */
  private static final String STAGING = "tier-staging";

  private static final int PACE_BYTES = 64 << 10;

  private final RunningPlugin<RemoteStorageManager> storage;
  private final SegmentCatalog catalog;
  private final PluginSegments.Settings settings;
  private final Set<RemoteLogSegmentId> changing = ConcurrentHashMap.newKeySet();

  /**
   * Set once the plugin's custom metadata exceeded the limit, after which each upload would fail.
   */
  private volatile String rejection;

  /** Deletes the indexes that a crash has left. */
  SegmentChanges(
      RunningPlugin<RemoteStorageManager> storage,
      SegmentCatalog catalog,
      PluginSegments.Settings settings) {
    this.storage = storage;
    this.catalog = catalog;
    this.settings = settings;
    for (Path directory : settings.directories()) {
      try {
        Utils.delete(directory.resolve(STAGING).toFile());
      } catch (IOException ofFailedDisk) {
        // The node reports that by itself.
      }
    }
  }

  /** Returns the record of the finished upload. Each attempt has a new id. */
  RemoteLogSegmentMetadata copy(
      TieredPartition partition, ClosedSegment segment, TransferThrottle pace) throws IOException {
    if (rejection != null) {
      throw new StoreException(rejection);
    }
    RemoteLogSegmentId id = RemoteLogSegmentId.generateNew(SegmentCatalog.id(partition));
    Path directory = segment.directory().resolveSibling(STAGING).resolve(id.id().toString());
    changing.add(id);
    try (StagedSegment staged = StagedSegment.in(directory, segment)) {
      // The plugin reads the file by itself, so the upload waits before it begins.
      for (int left = segment.sizeInBytes(); left > 0; left -= PACE_BYTES) {
        pace.await(Math.min(left, PACE_BYTES));
      }
      boolean hasAborted = staged.files().transactionIndex().isPresent();
      var started = SegmentRecords.started(id, segment, hasAborted, settings.brokerId());
      catalog.add(started);
      var finish = update(started, upload(started, staged.files(), pace), COPY_SEGMENT_FINISHED);
      var finished = started.createWithUpdates(finish);
      try {
        requireFits(finished);
        new SegmentReads(storage, catalog).verify(finished);
        pace.await(0); // a deposed leader may have truncated the file meanwhile
      } catch (IOException e) {
        throw discard(finished, e);
      }
      // If this fails, it may still be stored, and a leader may count the upload: it must stay.
      catalog.update(finish);
      return finished;
    } finally {
      changing.remove(id);
    }
  }

  private Optional<CustomMetadata> upload(
      RemoteLogSegmentMetadata started, LogSegmentData files, TransferThrottle pace)
      throws IOException {
    try {
      return Optional.ofNullable(
          storage.call(
              started.segmentSizeInBytes(),
              () -> showProgress(pace),
              plugin -> plugin.copyLogSegmentData(started, files).orElse(null)));
    } catch (StoreException e) {
      boolean mayStillRun = e.getCause() == null;
      boolean isAway = e.getCause() instanceof RetriableRemoteStorageException;
      throw mayStillRun || isAway ? e : discard(started, e);
    }
  }

  /** Keeps a long upload from being reported as one that hangs. */
  private static void showProgress(TransferThrottle pace) {
    try {
      pace.await(0);
    } catch (IOException unwanted) {
      // The upload can't be stopped. It is deleted when it has ended.
    }
  }

  private void requireFits(RemoteLogSegmentMetadata segment) throws StoreException {
    if (!fits(segment)) {
      rejection =
          ("its plugin returned %d bytes of custom metadata for a segment. Raise"
                  + " remote.log.metadata.custom.metadata.max.bytes, and restart the node")
              .formatted(segment.customMetadata().orElseThrow().value().length);
      throw new StoreException(rejection);
    }
  }

  private boolean fits(RemoteLogSegmentMetadata segment) {
    return segment.customMetadata().stream()
        .allMatch(custom -> custom.value().length <= settings.customMetadataBytesMax());
  }

  private IOException discard(RemoteLogSegmentMetadata segment, IOException reason) {
    try {
      deleteNow(segment);
    } catch (StoreException e) {
      reason.addSuppressed(e);
    }
    return reason;
  }

  /** Does nothing while this node uploads or deletes that segment: the cleanup then sees to it. */
  void delete(RemoteLogSegmentMetadata segment) throws StoreException {
    if (changing.add(segment.remoteLogSegmentId())) {
      try {
        deleteNow(segment);
      } finally {
        changing.remove(segment.remoteLogSegmentId());
      }
    }
  }

  private void deleteNow(RemoteLogSegmentMetadata segment) throws StoreException {
    Optional<CustomMetadata> custom = segment.customMetadata().filter(each -> fits(segment));
    if (segment.state() != DELETE_SEGMENT_STARTED) {
      catalog.update(update(segment, custom, DELETE_SEGMENT_STARTED));
    }
    try {
      storage.call(
          plugin -> {
            plugin.deleteLogSegmentData(segment);
            return null;
          });
    } catch (StoreException e) {
      if (!SegmentReads.isMissing(e)) {
        throw e;
      }
    }
    catalog.update(update(segment, custom, DELETE_SEGMENT_FINISHED));
  }

  private RemoteLogSegmentMetadataUpdate update(
      RemoteLogSegmentMetadata segment, Optional<CustomMetadata> custom, RemoteLogSegmentState to) {
    return new RemoteLogSegmentMetadataUpdate(
        segment.remoteLogSegmentId(), System.currentTimeMillis(), custom, to, settings.brokerId());
  }

  boolean isChanging(TieredPartition partition) {
    var id = SegmentCatalog.id(partition);
    return changing.stream().anyMatch(each -> each.topicIdPartition().equals(id));
  }
}
