package milena.broker.partition;

import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import milena.metrics.Family;
import milena.metrics.Metrics;
import milena.metrics.Samples;
import milena.tiering.core.TierSizes;

/**
 * Exposes the remote storage metrics of the partitions that a broker leads, as of their last ticks.
 */
public record TierGauges(PartitionRegistry registry) implements Metrics.Source {
  /** The metrics that are summed by topic and over all topics. */
  private enum Sum {
    COPY_BYTES(
        "CopyLagBytes",
        "Bytes of closed segments that are not uploaded to remote storage yet.",
        sizes -> sizes.toCopy().bytes()),
    COPY_SEGMENTS(
        "CopyLagSegments",
        "Closed segments that are not uploaded to remote storage yet.",
        sizes -> sizes.toCopy().segments()),
    DELETE_BYTES(
        "DeleteLagBytes",
        "Bytes in remote storage that are waiting to be deleted.",
        sizes -> sizes.toDelete().bytes()),
    DELETE_SEGMENTS(
        "DeleteLagSegments",
        "Segments in remote storage that are waiting to be deleted.",
        sizes -> sizes.toDelete().segments()),
    BYTES("LogSizeBytes", "Bytes of records in remote storage.", sizes -> sizes.stored().bytes()),
    SEGMENTS("LogMetadataCount", "Segments in remote storage.", sizes -> sizes.stored().segments()),
    COMPUTATION(
        "LogSizeComputationTime", "Always 0: leaders keep the sizes in memory.", sizes -> 0);

    private final Family family;
    private final ToLongFunction<TierSizes> value;

    Sum(String name, String help, ToLongFunction<TierSizes> value) {
      this.family =
          Family.gauge("kafka.server", "BrokerTopicMetrics", "Remote" + name, help, "topic");
      this.value = value;
    }
  }

  private static final Family RETENTION_USED =
      partition(
          "RetentionSizeInPercent",
          "Size of a tiered log, remote and local, in percent of retention.bytes.");
  private static final Family LOCAL_RETENTION_USED =
      partition(
          "LocalRetentionSizeInPercent",
          "Size of a tiered log on disk in percent of local.retention.bytes.");

  private static Family partition(String name, String help) {
    return Family.gauge("kafka.log.remote", "RemoteLogManager", name, help, "topic", "partition");
  }

  @Override
  public void read(Samples samples) {
    long[] all = new long[Sum.values().length];
    Map<String, long[]> topics = new TreeMap<>();
    for (PartitionHandle handle : registry.all()) {
      TierSizes sizes =
          handle instanceof ReplicaHandle replica ? replica.status().tierSizes() : null;
      if (sizes == null) {
        continue;
      }
      String topic = handle.view().name().topic();
      long[] sums = topics.computeIfAbsent(topic, name -> new long[all.length]);
      for (Sum sum : Sum.values()) {
        sums[sum.ordinal()] += sum.value.applyAsLong(sizes);
        all[sum.ordinal()] += sum.value.applyAsLong(sizes);
      }
      if (samples.wantsPartitionsOf(topic)) {
        String index = Integer.toString(handle.id().partition());
        samples.add(RETENTION_USED, sizes.retentionPercent(), topic, index);
        samples.add(LOCAL_RETENTION_USED, sizes.localRetentionPercent(), topic, index);
      }
    }
    for (Sum sum : Sum.values()) {
      topics.forEach((topic, sums) -> samples.add(sum.family, sums[sum.ordinal()], topic));
      samples.add(sum.family, all[sum.ordinal()]);
    }
  }
}
