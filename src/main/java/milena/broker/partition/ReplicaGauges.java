package milena.broker.partition;

import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import milena.common.config.BrokerConfig.Transactions;
import milena.log.LogView.ProducerStateView;
import milena.log.compaction.CompactionBacklog;
import milena.metadata.ClusterImage;
import milena.metadata.EffectiveSettings;
import milena.metadata.ImageSource;
import milena.metadata.PartitionImage;
import milena.metrics.Family;
import milena.metrics.Metrics;
import milena.metrics.Samples;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Exposes the replica metrics of a broker, computed from the published views and the metadata
 * image.
 */
public record ReplicaGauges(
    ReplicaHost host, ImageSource images, EffectiveSettings settings, Transactions transactions)
    implements Metrics.Source {
  private static final String MANAGER = "ReplicaManager";
  private static final String[] PARTITION = {"topic", "partition"};

  private static final Family PARTITIONS = manager("PartitionCount", "Replicas on this broker.");
  private static final Family LEADERS =
      manager("LeaderCount", "Partitions that this broker leads.");
  private static final Family OFFLINE =
      manager("OfflineReplicaCount", "Replicas on failed disks of this broker.");
  private static final Family UNDER_REPLICATED =
      manager(
          "UnderReplicatedPartitions",
          "Partitions led by this broker that have replicas outside the ISR.");
  private static final Family UNDER_MIN_ISR =
      manager(
          "UnderMinIsrPartitionCount",
          "Partitions led by this broker whose ISR is below min.insync.replicas.");
  private static final Family AT_MIN_ISR =
      manager(
          "AtMinIsrPartitionCount",
          "Partitions led by this broker whose ISR is exactly at min.insync.replicas.");
  private static final Family REASSIGNING =
      manager("ReassigningPartitions", "Partitions led by this broker that are being reassigned.");
  private static final Family PRODUCER_IDS =
      manager("ProducerIdCount", "Idempotent producers that the replicas remember.");
  private static final Family LATE_TRANSACTIONS =
      manager(
          "PartitionsWithLateTransactionsCount",
          "Partitions led by this broker with a transaction open past the maximum timeout.");

  private static final Family UNCOMPACTABLE =
      cleaner(
          "Manager",
          "uncleanable-partitions-count",
          "Replicas whose compaction has stopped after an error.");
  private static final Family SINCE_COMPACTION =
      cleaner(
          "Manager",
          "time-since-last-run-ms",
          "Time since a replica last checked whether to compact.");
  private static final Family COMPACTION_TIME =
      cleaner("", "max-clean-time-secs", "Time that the last compaction took.");
  private static final Family COMPACTION_DELAY =
      cleaner(
          "",
          "max-compaction-delay-secs",
          "Longest time by which a closed segment has exceeded max.compaction.lag.ms.");
  private static final Family DIRTY =
      cleaner("Manager", "max-dirty-percent", "Largest part of a log that awaits compaction.");
  private static final Family BUFFER_USED =
      cleaner(
          "",
          "max-buffer-utilization-percent",
          "Part of the buffer for keys that the last compaction used.");
  private static final Family DEAD_CLEANERS =
      cleaner(
          "", "DeadThreadCount", "Always 0: an error stops the compaction of only one replica.");
  private static final Family MAX_LAG =
      Family.gauge(
          "kafka.server",
          "ReplicaFetcherManager",
          "MaxLag",
          "Largest lag of any follower on this broker, in records.",
          "clientId");

  private static final Family LAG =
      Family.gauge(
          "kafka.server",
          "FetcherLagMetrics",
          "ConsumerLag",
          "Lag of the follower on this broker, in records.",
          "clientId",
          "topic",
          "partition");

  /** Kafka's label for what brokers fetch from each other. */
  private static final String FOLLOWERS = "Replica";

  private static final Family PRODUCE_CONVERSIONS = conversions("Produce");
  private static final Family FETCH_CONVERSIONS = conversions("Fetch");

  private static final Family SIZE = log("Size", "Bytes of the log on this broker.");
  private static final Family LOG_START = log("LogStartOffset", "Offset of the first record.");
  private static final Family LOG_END = log("LogEndOffset", "Offset of the next record.");
  private static final Family SEGMENTS = log("NumLogSegments", "Segments of the log.");
  private static final Family RETENTION_USED =
      log(
          "RetentionSizeInPercent",
          "Size of the log in percent of retention.bytes; 0 without a limit.");
  private static final Family IS_UNDER_REPLICATED =
      partition("UnderReplicated", "1 if a replica is not in sync.");
  private static final Family IS_UNDER_MIN_ISR =
      partition("UnderMinIsr", "1 if the ISR is below min.insync.replicas, so acks=all fails.");
  private static final Family IS_AT_MIN_ISR =
      partition("AtMinIsr", "1 if the ISR is exactly at min.insync.replicas.");
  private static final Family IN_SYNC = partition("InSyncReplicasCount", "Replicas in sync.");
  private static final Family REPLICAS = partition("ReplicasCount", "Replicas of the partition.");
  private static final Family STABLE_LAG =
      partition("LastStableOffsetLag", "High watermark minus last stable offset.");

  /** As in Kafka, a transaction is late some time after its longest possible timeout. */
  private static final long LATE_MS = 300_000;

  private static Family manager(String name, String help) {
    return Family.gauge("kafka.server", MANAGER, name, help);
  }

  private static Family cleaner(String part, String name, String help) {
    return Family.gauge("kafka.log", "LogCleaner" + part, name, help);
  }

  private static Family conversions(String request) {
    return Family.counter(
        "kafka.server",
        "BrokerTopicMetrics",
        request + "MessageConversionsPerSec",
        "Always 0: records are never converted.");
  }

  private static Family log(String name, String help) {
    return Family.gauge("kafka.log", "Log", name, help, PARTITION);
  }

  private static Family partition(String name, String help) {
    return Family.gauge("kafka.cluster", "Partition", name, help, PARTITION);
  }

  @Override
  public void read(Samples samples) {
    new Pass(samples, images.current()).run();
  }

  /** Sums over all replicas. */
  private final class Pass {
    private final Samples samples;
    private final ClusterImage image;
    private final long nowMs = host.nowMs();
    private final int minInSync;
    private final Map<String, Integer> minInSyncOf = new HashMap<>();
    private final Map<String, Long> retentionBytesOf = new HashMap<>();
    private final Map<String, Long> sizes = new TreeMap<>();
    private int all;
    private int leaders;
    private int offline;
    private int underReplicated;
    private int underMinIsr;
    private int atMinIsr;
    private int reassigning;
    private int producers;
    private int late;
    private int uncompactable;
    private long maxLag;
    private long compactionDelayMs;
    private double dirtyRatio;

    Pass(Samples samples, ClusterImage image) {
      this.samples = samples;
      this.image = image;
      this.minInSync = settings.broker(image).logConfig(Map.of()).minInSyncReplicas();
    }

    void run() {
      host.registry().all().forEach(this::read);
      samples.add(PARTITIONS, all);
      samples.add(LEADERS, leaders);
      samples.add(OFFLINE, offline);
      samples.add(UNDER_REPLICATED, underReplicated);
      samples.add(UNDER_MIN_ISR, underMinIsr);
      samples.add(AT_MIN_ISR, atMinIsr);
      samples.add(REASSIGNING, reassigning);
      samples.add(PRODUCER_IDS, producers);
      samples.add(LATE_TRANSACTIONS, late);
      samples.add(UNCOMPACTABLE, uncompactable);
      samples.add(PRODUCE_CONVERSIONS, 0);
      samples.add(FETCH_CONVERSIONS, 0);
      readCompactions();
      samples.add(MAX_LAG, maxLag, FOLLOWERS);
      sizes.forEach((topic, size) -> samples.add(SIZE, size, topic));
    }

    private void readCompactions() {
      CompactionSlots turns = host.compactions();
      samples.add(COMPACTION_DELAY, compactionDelayMs / 1000);
      samples.add(DIRTY, (int) (100 * dirtyRatio));
      samples.add(BUFFER_USED, (int) (100 * turns.lastBufferUtilization()));
      samples.add(DEAD_CLEANERS, 0);
      if (turns.lastMs() > 0) {
        samples.add(SINCE_COMPACTION, nowMs - turns.lastMs());
        samples.add(COMPACTION_TIME, turns.lastTookNanos() / 1e9);
      }
    }

    private void read(PartitionHandle handle) {
      PartitionView view = handle.view();
      all++;
      if (handle.isOffline()) {
        offline++;
        return;
      }
      readProducers(view);
      String topic = view.name().topic();
      boolean alone = samples.wantsPartitionsOf(topic);
      String[] labels =
          alone ? new String[] {topic, Integer.toString(view.name().partition())} : null;
      if (labels != null) {
        samples.add(SIZE, view.log().sizeInBytes(), labels);
        samples.add(LOG_START, view.log().logStartOffset(), labels);
        samples.add(LOG_END, view.log().logEndOffset(), labels);
        samples.add(SEGMENTS, view.log().segmentCount(), labels);
        long limit =
            retentionBytesOf.computeIfAbsent(
                topic, name -> settings.topic(image, name).retention().bytes());
        samples.add(RETENTION_USED, limit > 0 ? view.log().sizeInBytes() * 100 / limit : 0, labels);
      }
      if (samples.wantsSumsOf(topic)) {
        sizes.merge(topic, view.log().sizeInBytes(), Long::sum);
      }
      if (handle instanceof ReplicaHandle replica) {
        uncompactable += replica.status().uncompactable() ? 1 : 0;
        if (replica.isCompacted()) {
          CompactionBacklog backlog = replica.notes.compactionBacklog;
          compactionDelayMs = Math.max(compactionDelayMs, nowMs - backlog.deadlineMs());
          dirtyRatio = Math.max(dirtyRatio, backlog.dirtyRatio());
        }
        if (!view.leading()) {
          maxLag = Math.max(maxLag, replica.status().behind());
          if (labels != null) {
            samples.add(LAG, replica.status().behind(), FOLLOWERS, labels[0], labels[1]);
          }
        }
      }
      PartitionImage partition = image.partition(view.id());
      if (view.leading() && partition != null) {
        readLed(view, partition, labels);
      }
    }

    private void readProducers(PartitionView view) {
      var known = view.log().activeProducers();
      producers += known.size();
      if (view.leading() && view.lastStableOffset() < view.highWatermark()) {
        late += known.stream().anyMatch(this::isLate) ? 1 : 0;
      }
    }

    private boolean isLate(ProducerStateView producer) {
      return producer.currentTxnStartOffset() >= 0
          && nowMs - producer.lastTimestampMs() > transactions.maxTimeoutMs() + LATE_MS;
    }

    /**
     * @param labels null if the partition has no series of its own
     */
    private void readLed(PartitionView view, PartitionImage partition, String[] labels) {
      int inSync = partition.isr().size();
      int replicas = partition.replicas().size();
      int needed =
          partition.requiredInSync(minInSyncOf.computeIfAbsent(view.name().topic(), this::of));
      boolean isMoving = partition.reassignment().isUnderWay();
      boolean lacks = inSync < (isMoving ? partition.replicasBefore().size() : replicas);
      leaders++;
      reassigning += isMoving ? 1 : 0;
      underReplicated += lacks ? 1 : 0;
      underMinIsr += inSync < needed ? 1 : 0;
      atMinIsr += inSync == needed ? 1 : 0;
      if (labels != null) {
        samples.add(IS_UNDER_REPLICATED, lacks ? 1 : 0, labels);
        samples.add(IS_UNDER_MIN_ISR, inSync < needed ? 1 : 0, labels);
        samples.add(IS_AT_MIN_ISR, inSync == needed ? 1 : 0, labels);
        samples.add(IN_SYNC, inSync, labels);
        samples.add(REPLICAS, replicas, labels);
        samples.add(STABLE_LAG, view.highWatermark() - view.lastStableOffset(), labels);
      }
    }

    /** A topic's {@code min.insync.replicas}, without working out its other settings. */
    private int of(String topic) {
      String own =
          image
              .config(new ConfigResource(ConfigResource.Type.TOPIC, topic))
              .get("min.insync.replicas");
      return own == null ? minInSync : Integer.parseInt(own);
    }
  }
}
