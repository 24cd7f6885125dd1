package milena.encryption.runtime;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import milena.broker.partition.PartitionHandle;
import milena.broker.partition.PartitionRegistry;
import milena.broker.partition.PartitionView;
import milena.common.FileErrors;
import milena.common.TopicIdPartition;
import milena.log.ClosedSegment;
import milena.log.LogSlice;
import milena.log.LogView;
import milena.log.segment.DamagedLogException;
import milena.metadata.ClusterImage;
import milena.metadata.DeletedTopic;
import milena.metadata.EffectiveSettings;
import milena.metadata.TopicImage;
import milena.record.KeyId;
import milena.tiering.core.SegmentChain.Link;
import milena.tiering.core.TieredPartition;
import milena.tiering.store.SegmentStore;
import milena.tiering.store.StoreException;
import org.apache.kafka.common.internals.Topic;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the key ids of a broker's records by reading batch headers: on its disks, and in remote
 * storage for the partitions that it leads. Each pass reads only what is new. Calls block, and must
 * not overlap.
 */
public final class KeyScan {
  /**
   * After this time a pass reads only one slice of each log, which leaves the disks to the clients.
   */
  private static final long PASS_MS = 500;

  private static final int SLICE_BYTES = 4 << 20;
  private static final long RETRY_MS = 10_000;
  private static final long CHECKPOINT_MS = 30_000;
  private static final String UNFINISHED = "it is still scanning its segments";
  private static final Logger LOG = LoggerFactory.getLogger(KeyScan.class);

  /**
   * @param topicsById the topics that have records with each key id
   * @param encrypted those of them that exist, not deleted topics of the same names
   * @param gap why there may be more
   */
  record Result(
      Map<String, SortedSet<String>> topicsById, Set<String> encrypted, Optional<String> gap) {}

  private record Failure(String reason, long atMs) {}

  private final int brokerId;
  private final PartitionRegistry registry;
  private final Optional<SegmentStore> store;
  private final EffectiveSettings settings;
  private final Path logDirectory;
  private final Map<TopicIdPartition, Failure> failures = new HashMap<>();

  /** Which topics are compacted, and the image's settings that say so. */
  private final Map<String, Boolean> compacted = new HashMap<>();

  private Object compactedAsOf;

  /** Null before the first pass. */
  private Map<TopicIdPartition, ReplicaKeys> replicas;

  private String saved = "";
  private Map<String, SortedSet<String>> savedIds = Map.of();
  private long saveAtMs = Long.MIN_VALUE;
  private long deadlineMs;
  private volatile boolean isStopped;

  /**
   * @param logDirectory holds the checkpoint
   */
  public KeyScan(
      int brokerId,
      PartitionRegistry registry,
      Optional<SegmentStore> store,
      EffectiveSettings settings,
      Path logDirectory) {
    this.brokerId = brokerId;
    this.registry = registry;
    this.store = store;
    this.settings = settings;
    this.logDirectory = logDirectory;
  }

  /** Ends a running pass soon; any thread. */
  void stop() {
    isStopped = true;
  }

  Result pass(ClusterImage image) {
    if (replicas == null) {
      replicas = KeyIdCheckpoint.read(logDirectory);
    }
    deadlineMs = KeyWatch.nowMs() + PASS_MS;
    failures.values().removeIf(failure -> KeyWatch.nowMs() - failure.atMs() >= RETRY_MS);
    Set<TopicIdPartition> assigned = assigned(image);
    // A deleted topic needs its keys for as long as it can be undeleted.
    replicas
        .keySet()
        .removeIf(id -> !assigned.contains(id) && DeletedTopic.find(image, id.topicId()).isEmpty());
    Optional<String> gap = Optional.empty();
    for (TopicIdPartition id : assigned) {
      Optional<String> own = scan(image, id);
      gap = gap.or(() -> own);
    }
    Map<String, SortedSet<String>> topicsById = new HashMap<>();
    Set<String> encrypted = new HashSet<>();
    replicas.forEach(
        (partition, keys) -> {
          for (KeyId id : keys.ids()) {
            topicsById.computeIfAbsent(id.toString(), any -> new TreeSet<>()).add(keys.topic());
            if (assigned.contains(partition)) {
              encrypted.add(keys.topic());
            }
          }
        });
    save(topicsById);
    return new Result(topicsById, encrypted, gap);
  }

  private Set<TopicIdPartition> assigned(ClusterImage image) {
    Set<TopicIdPartition> assigned = new HashSet<>();
    for (TopicImage topic : image.topics().values()) {
      for (int i = 0; !Topic.isInternal(topic.name()) && i < topic.partitions().size(); i++) {
        if (topic.partition(i).replicas().contains(brokerId)) {
          assigned.add(new TopicIdPartition(topic.id(), i));
        }
      }
    }
    return assigned;
  }

  /** Returns why the replica's key ids are not all known. */
  private Optional<String> scan(ClusterImage image, TopicIdPartition id) {
    PartitionHandle handle = registry.find(id);
    PartitionView view = handle == null ? null : handle.view();
    if (view == null || view.offline() || view.log().segmentCount() == 0) {
      return Optional.of("not all of its replicas are open");
    }
    if (failures.containsKey(id)) {
      return Optional.of(failures.get(id).reason());
    }
    try {
      ReplicaKeys keys = keysOf(image, view);
      boolean isComplete = scanLocal(view, keys) && scanRemote(view, keys);
      keys.follow(view.log());
      return isComplete ? Optional.empty() : Optional.of(UNFINISHED);
    } catch (DamagedLogException | StoreException e) {
      String reason = view.name() + " can't be scanned: " + FileErrors.describe(e);
      failures.put(id, new Failure(reason, KeyWatch.nowMs()));
      return Optional.of(reason);
    } catch (IOException e) { // usually retention or a truncation since the view
      return Optional.of(view.name() + " can't be scanned: " + FileErrors.describe(e));
    }
  }

  private ReplicaKeys keysOf(ClusterImage image, PartitionView view) throws IOException {
    LogView log = view.log();
    String topic = view.name().topic();
    long compactedMs = isCompacted(image, topic) ? compactedMs(log) : 0;
    long start = view.stored().isListed() ? log.logStartOffset() : log.localStartOffset();
    ReplicaKeys keys = replicas.get(view.id());
    if (keys == null || !keys.describes(log, start, compactedMs)) {
      keys = new ReplicaKeys(topic, log.logStartOffset(), compactedMs);
      replicas.put(view.id(), keys);
    }
    keys.follow(log);
    return keys;
  }

  private boolean isCompacted(ClusterImage image, String topic) {
    if (compactedAsOf != image.configs()) {
      compactedAsOf = image.configs();
      compacted.clear();
    }
    return compacted.computeIfAbsent(
        topic, any -> settings.topic(image, topic).compaction().enabled());
  }

  /** A sum, because a rewritten segment may keep an earlier time than the others. */
  private static long compactedMs(LogView log) throws IOException {
    long sumMs = 0;
    for (ClosedSegment segment : log.closedSegments()) {
      sumMs += segment.compactedMs();
    }
    return sumMs;
  }

  /** Uncommitted records count, and are scanned again since they may be replaced. */
  private boolean scanLocal(PartitionView view, ReplicaKeys keys) throws IOException {
    LogView log = view.log();
    long first = keys.scannedTo();
    for (long offset = first; offset < log.logEndOffset(); ) {
      if (isStopped || offset > first && isOver()) {
        return false;
      }
      try (LogSlice slice = log.read(offset, log.logEndOffset(), SLICE_BYTES, true)) {
        if (slice.isEncrypted()) {
          BatchHeads heads = new BatchHeads(slice::read, slice.sizeInBytes());
          while (heads.next()) {
            keys.add(heads.head());
          }
        }
        offset = slice.sizeInBytes() == 0 ? log.logEndOffset() : slice.nextOffset();
      }
      keys.scannedTo(Math.min(offset, view.highWatermark()), log);
    }
    return true;
  }

  private boolean scanRemote(PartitionView view, ReplicaKeys keys) throws IOException {
    if (!view.leading()) { // only the leader scans remote storage
      return !keys.hasRemoteGap() || view.leaderId() >= 0;
    }
    while (keys.hasRemoteGap()) {
      if (isOver() || store.isEmpty() || !view.stored().isListed()) {
        return false;
      }
      long offset = keys.remoteScannedTo();
      Link link =
          view.stored()
              .holding(offset)
              .orElseThrow(() -> new StoreException("remote storage lacks offset " + offset));
      scanRemote(view, link, keys);
      keys.remoteScannedTo(link.to());
    }
    return true;
  }

  private void scanRemote(PartitionView view, Link link, ReplicaKeys keys) throws IOException {
    TieredPartition partition =
        new TieredPartition(view.name().topic(), view.id().topicId(), view.id().partition());
    Path scratch = logDirectory.resolve("key-id-scan.tmp");
    try (RemoteBatches batches =
        new RemoteBatches(store.orElseThrow(), partition, link.segment(), scratch)) {
      BatchHeads heads = new BatchHeads(batches, link.segment().logBytes());
      // A segment with a plain batch has no encrypted ones.
      while (heads.next() && (heads.head().isEncrypted() || !heads.head().hasData())) {
        if (isStopped) {
          throw new IOException("the broker is stopping");
        }
        keys.add(heads.head());
      }
    }
  }

  private boolean isOver() {
    return isStopped || KeyWatch.nowMs() > deadlineMs;
  }

  /** A change of the ids is saved at once: those of a deleted topic can't be scanned again. */
  private void save(Map<String, SortedSet<String>> topicsById) {
    if (isStopped || topicsById.equals(savedIds) && KeyWatch.nowMs() < saveAtMs) {
      return;
    }
    savedIds = topicsById;
    String text = KeyIdCheckpoint.text(replicas);
    saveAtMs = KeyWatch.nowMs() + CHECKPOINT_MS;
    try {
      if (!text.equals(saved)) {
        KeyIdCheckpoint.write(logDirectory, text);
        saved = text;
      }
    } catch (IOException e) {
      LOG.debug("Could not save the key ids in {}: {}", logDirectory, FileErrors.describe(e));
    }
  }
}
