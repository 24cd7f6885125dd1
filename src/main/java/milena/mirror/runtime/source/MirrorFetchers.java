package milena.mirror.runtime.source;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import milena.broker.partition.PartitionHandle;
import milena.broker.partition.PartitionRegistry;
import milena.broker.partition.PartitionView;
import milena.common.config.MirrorConfig;
import milena.common.config.MirrorConfig.StopReason;
import milena.metadata.ClusterImage;
import milena.metadata.ImageSource;
import milena.metadata.VerifiedImage;
import milena.metadata.mirror.MirrorSource;
import milena.metadata.mirror.MirrorTopic;
import milena.metadata.mirror.StoppedPartition;
import milena.mirror.core.FetchBudget;
import milena.mirror.core.MirrorState;
import milena.mirror.core.MirrorStatus;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.requests.MetadataResponse;

/**
 * Copies the records of one source's mirrors that this broker leads. It finds those partitions in
 * the replicas' views, looks up their leaders at the source, and runs a {@link MirrorFetcher} for
 * each source broker. All of that runs on the thread of the {@link SourceClient}, so a response
 * reaches the replica's actor with one handoff. Any thread may call the public methods.
 */
public final class MirrorFetchers implements AutoCloseable {
  private static final int SCAN_MIN_MS = 250;
  private static final int SCAN_MAX_MS = 1_000;

  /** A scan visits every replica, so a broker with many replicas scans less often. */
  private static final int SCANNED_REPLICAS_PER_MS = 4;

  /** A hung or isolated source leader returns no error, so only metadata shows its successor. */
  private static final int METADATA_MS = 5_000;

  private static final int STOP_REPORT_MS = 2_000;

  private final String source;
  private final SourceClient client;
  private final ImageSource images;
  private final PartitionRegistry replicas;
  private final Executor blocking;
  private final Consumer<List<StoppedPartition>> onStopped;
  private final FetchBudget budget = new FetchBudget(Runtime.getRuntime().maxMemory());
  private final Map<Node, MirrorFetcher> fetchers = new HashMap<>();
  private final Map<PartitionHandle, MirroredPartition> partitions = new HashMap<>();
  private volatile List<Map.Entry<TopicPartition, MirrorStatus>> published = List.of();
  private ClusterImage image;
  private boolean isPaused;
  private long deletionDelayMs;
  private boolean awaitsMetadata;
  private long scannedMs;
  private long metadataMs;
  private long stopsReportedMs;

  /**
   * @param blocking reads the local logs
   * @param onStopped is called repeatedly until the metadata lists the partitions as stopped
   */
  public MirrorFetchers(
      String source,
      SourceClient client,
      ImageSource images,
      PartitionRegistry replicas,
      Executor blocking,
      Consumer<List<StoppedPartition>> onStopped) {
    this.source = source;
    this.client = client;
    this.images = images;
    this.replicas = replicas;
    this.blocking = blocking;
    this.onStopped = onStopped;
    client.afterPoll(this::step);
  }

  /** Describes the partitions that this broker leads and that are not promoted. */
  public Map<TopicPartition, MirrorStatus> status() {
    Map<TopicPartition, MirrorStatus> byName = new HashMap<>();
    published.forEach(each -> byName.put(each.getKey(), each.getValue()));
    return byName;
  }

  private void step() {
    long nowMs = System.currentTimeMillis();
    int intervalMs = Math.min(SCAN_MAX_MS, replicas.all().size() / SCANNED_REPLICAS_PER_MS);
    if (Math.abs(nowMs - scannedMs) >= Math.max(SCAN_MIN_MS, intervalMs)) {
      scannedMs = nowMs;
      scan(nowMs);
      fetchers.values().forEach(MirrorFetcher::refresh);
    }
    if (budget.allowsFetch(nowMs)) {
      fetchers.values().forEach(each -> each.fetch(budget.fetchBytes(fetchers.size()), nowMs));
    }
  }

  private void scan(long nowMs) {
    if (image != images.current()) {
      image = images.current();
      MirrorSource.find(image, source)
          .ifPresent(
              found -> {
                budget.limit(found.options().bytesPerSecond());
                isPaused = found.policy().isPaused();
                // A rollback may have lost a longer delay, a pause or a promotion.
                deletionDelayMs =
                    VerifiedImage.of(image).isPresent()
                        ? found.options().deletionDelayMs()
                        : Long.MAX_VALUE;
              });
    }
    List<Map.Entry<TopicPartition, MirrorStatus>> statuses = new ArrayList<>();
    List<StoppedPartition> stops = new ArrayList<>();
    boolean needsMetadata = nowMs - metadataMs >= METADATA_MS;
    for (PartitionHandle replica : replicas.all()) {
      PartitionView view = replica.view();
      if (isLedMirror(view)) {
        MirrorState state = update(replica, view, stops);
        needsMetadata |= state.isDue(nowMs);
        statuses.add(Map.entry(view.name(), state.status(view.highWatermark())));
      }
    }
    published = statuses;
    if (partitions.size() > statuses.size()) {
      List.copyOf(partitions.keySet()).stream()
          .filter(each -> replicas.find(each.id()) != each || !isLedMirror(each.view()))
          .forEach(this::remove);
    }
    if (!stops.isEmpty() && nowMs - stopsReportedMs >= STOP_REPORT_MS) {
      stopsReportedMs = nowMs;
      onStopped.accept(stops);
    }
    if (needsMetadata && !awaitsMetadata && !partitions.isEmpty()) {
      requestMetadata();
    }
  }

  private boolean isLedMirror(PartitionView view) {
    if (isPaused || !view.leading() || !view.isReadOnly()) {
      return false;
    }
    MirrorConfig config = view.log().mirror().orElseThrow();
    return config.source().equals(source) && view.leaderEpoch() >= config.firstEpoch();
  }

  /** Applies a replica's view, and adds to {@code stops} what the metadata doesn't have yet. */
  private MirrorState update(
      PartitionHandle replica, PartitionView view, List<StoppedPartition> stops) {
    MirrorConfig config = view.log().mirror().orElseThrow();
    MirroredPartition partition = partitions.get(replica);
    if (partition == null || !partition.belongsTo(config)) {
      remove(replica);
      partition = new MirroredPartition(replica, config, client, blocking);
      partitions.put(replica, partition);
    }
    MirrorState state = partition.state;
    state.delayDeletions(deletionDelayMs);
    state.onTombstoneRetention(MirrorTopic.tombstoneRetentionMs(image, view.name().topic()));
    // A replica reports a write just before it publishes the view with the new end.
    if (partition.isReplicated()) {
      state.onLocalLog(view.leaderEpoch(), view.log().logEndOffset());
    }
    StopReason stored = config.stopped().get(view.name().partition());
    if (stored != null) {
      state.stop(stored);
    } else {
      state
          .stopReason()
          .ifPresent(why -> stops.add(new StoppedPartition(view.id(), view.leaderEpoch(), why)));
    }
    return state;
  }

  private void remove(PartitionHandle replica) {
    MirroredPartition removed = partitions.remove(replica);
    if (removed != null) {
      removed.state.restart();
    }
  }

  private void requestMetadata() {
    awaitsMetadata = true;
    List<MirroredPartition> requested = List.copyOf(partitions.values());
    client
        .metadata(requested.stream().map(each -> each.name.topic()).distinct().toList())
        .thenAccept(metadata -> onMetadata(metadata, requested))
        .whenComplete(
            (done, failure) -> {
              awaitsMetadata = false;
              metadataMs = System.currentTimeMillis();
              if (failure != null) {
                requested.stream()
                    .filter(each -> each.state.isDue(metadataMs))
                    .forEach(each -> each.state.onError(SourceClient.reason(failure), metadataMs));
              }
            });
  }

  private void onMetadata(MetadataResponse metadata, List<MirroredPartition> requested) {
    long nowMs = System.currentTimeMillis();
    Map<TopicPartition, SourceLeader> leaders = SourceLeader.allIn(metadata);
    for (MirroredPartition each : requested) {
      SourceLeader leader = leaders.get(each.name);
      if (leader != null && partitions.get(each.replica) == each) {
        each.onLeader(leader, nowMs);
      } else if (each.state.isDue(nowMs)) {
        each.state.onError(SourceLeader.whyMissing(metadata, each.name.topic()), nowMs);
      }
      if (each.state.isActive()) {
        fetchers
            .computeIfAbsent(each.leader().broker(), at -> new MirrorFetcher(at, client, budget))
            .add(each);
      }
    }
    fetchers.values().removeIf(MirrorFetcher::isUnused);
  }

  /** Stops fetching. */
  @Override
  public void close() {
    client.afterPoll(() -> {});
  }
}
