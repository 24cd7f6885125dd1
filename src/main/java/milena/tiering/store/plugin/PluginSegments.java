package milena.tiering.store.plugin;

import java.io.IOException;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import milena.log.ClosedSegment;
import milena.log.LogView;
import milena.metadata.ClusterImage;
import milena.tiering.core.Listing;
import milena.tiering.core.SegmentTrailer;
import milena.tiering.core.StartNote;
import milena.tiering.core.StoredSegment;
import milena.tiering.core.TieredPartition;
import milena.tiering.store.SegmentStore;
import milena.tiering.store.StoreException;
import milena.tiering.store.TransferThrottle;
import org.apache.kafka.server.log.remote.storage.RemoteLogMetadataManager;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager;

/**
 * Stores segments through Kafka's two plugins, in Kafka's formats. Each exception or timeout of a
 * plugin becomes a {@link StoreException}.
 */
public final class PluginSegments implements SegmentStore {
  /**
   * @param directories the log directories
   * @param callLimit how long a call of a plugin may take, besides the time for its bytes
   * @param cleanupInterval the pause between two searches for what must be deleted
   */
  public record Settings(
      int brokerId,
      List<Path> directories,
      int customMetadataBytesMax,
      Duration callLimit,
      Duration cleanupInterval) {}

  private final String name;
  private final RunningPlugin<RemoteStorageManager> storage;
  private final SegmentCatalog catalog;
  private final SegmentChanges changes;
  private final SegmentReads reads;
  private final PluginUpkeep upkeep;
  private volatile Function<TieredPartition, Optional<LogView>> logs = any -> Optional.empty();

  /**
   * Starts the storage plugin.
   *
   * @throws StoreException if it fails or hangs
   */
  public PluginSegments(
      TierPlugin<RemoteStorageManager> storage,
      TierPlugin<RemoteLogMetadataManager> metadata,
      Settings settings)
      throws StoreException {
    this.name = storage.name();
    this.storage = new RunningPlugin<>(storage, settings.callLimit());
    this.catalog = new SegmentCatalog(metadata, settings.callLimit());
    this.changes = new SegmentChanges(this.storage, catalog, settings);
    this.reads = new SegmentReads(this.storage, catalog);
    this.upkeep = new PluginUpkeep(catalog, changes, settings);
  }

  /**
   * Starts the metadata plugin, once the broker serves clients. Until then, a listing waits.
   *
   * @param logs finds the log of a replica on this broker
   * @throws StoreException if the plugin fails or hangs
   */
  public void start(
      Supplier<ClusterImage> images, Function<TieredPartition, Optional<LogView>> logs)
      throws StoreException {
    this.logs = logs;
    catalog.start();
    upkeep.start(images, logs);
  }

  /**
   * The plugins have no note of the log start, and a replica's own may be old after a crash. But
   * segments are uploaded and deleted in order, so what was uploaded and lies below the oldest
   * segment was deleted. No record on this disk is ever given up.
   */
  @Override
  public Listing list(TieredPartition partition) throws IOException {
    LogView log = logs.apply(partition).orElse(null);
    // Before the list: a plugin that is catching up may learn of uploads while it lists.
    long start =
        log == null || log.localStartOffset() <= log.logStartOffset()
            ? -1
            : Math.min(catalog.copiedEnd(partition, log.epochs()), log.localStartOffset());
    List<StoredSegment> segments =
        catalog.copies(partition).values().stream().map(SegmentRecords::stored).toList();
    start = segments.stream().mapToLong(StoredSegment::baseOffset).reduce(start, Math::min);
    boolean rises = log != null && start > log.logStartOffset();
    return new Listing(
        segments, rises ? List.of(new StartNote(start, log.epochs().latest())) : List.of());
  }

  @Override
  public StoredSegment copy(
      TieredPartition partition, ClosedSegment segment, int leaderEpoch, TransferThrottle pace)
      throws IOException {
    return SegmentRecords.stored(changes.copy(partition, segment, pace));
  }

  @Override
  public void verify(TieredPartition partition, StoredSegment segment) throws IOException {
    reads.verify(record(partition, segment));
  }

  @Override
  public void noteLogStart(TieredPartition partition, StartNote note) {
    // The remaining segments imply the log start.
  }

  @Override
  public void forgetLogStart(TieredPartition partition, StartNote note) {
    // Nothing was noted.
  }

  @Override
  public void delete(TieredPartition partition, StoredSegment segment) throws IOException {
    Optional<RemoteLogSegmentMetadata> found = catalog.find(partition, segment.id());
    if (found.isPresent()) {
      catalog.forget(partition, segment.id());
      changes.delete(found.get());
    }
  }

  @Override
  public SegmentTrailer trailer(TieredPartition partition, StoredSegment segment)
      throws IOException {
    return reads.trailer(partition, record(partition, segment));
  }

  @Override
  public void read(
      TieredPartition partition,
      StoredSegment segment,
      int position,
      int length,
      WritableByteChannel into)
      throws IOException {
    reads.read(record(partition, segment), position, length, into);
  }

  private RemoteLogSegmentMetadata record(TieredPartition partition, StoredSegment segment)
      throws StoreException {
    return catalog
        .find(partition, segment.id())
        .orElseThrow(
            () ->
                new StoreException.Missing(
                    partition + "/" + segment.baseOffset() + "-" + segment.id()));
  }

  @Override
  public void close() {
    upkeep.close();
    catalog.close();
    storage.close();
  }

  @Override
  public String toString() {
    return name;
  }
}
