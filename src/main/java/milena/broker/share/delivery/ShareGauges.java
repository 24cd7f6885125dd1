package milena.broker.share.delivery;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import milena.metrics.Family;
import milena.metrics.Metrics;
import milena.metrics.Samples;

/** Shows how many records each share group has in work. */
public record ShareGauges(ShareLeaders leaders) implements Metrics.Source {
  private static final String GROUP = "kafka.server";
  private static final String TYPE = "SharePartitionMetrics";
  private static final String[] LABELS = {"group", "topic", "partition"};

  private static final Family RECORDS =
      Family.gauge(
          GROUP,
          TYPE,
          "InFlightMessageCount",
          "Records from a share group's start offset to the last that was delivered.",
          LABELS);
  private static final Family BATCHES =
      Family.gauge(
          GROUP, TYPE, "InFlightBatchCount", "Runs of these records with one state.", LABELS);
  private static final Family ENDED_LOCKS =
      Family.counter(
          GROUP,
          TYPE,
          "AcquisitionLockTimeoutPerSec",
          "Records whose consumer didn't answer in time.",
          LABELS);

  /** The values of one partition, or the sums of a topic's. */
  private record Sum(long records, long batches, long endedLocks) {
    static Sum of(ShareView view) {
      return new Sum(view.records(), view.batches(), view.endedLocks());
    }

    Sum plus(Sum other) {
      return new Sum(
          records + other.records, batches + other.batches, endedLocks + other.endedLocks);
    }
  }

  @Override
  public void read(Samples samples) {
    Map<List<String>, Sum> sums = new HashMap<>();
    leaders
        .all()
        .forEach(
            (key, handle) -> {
              String topic = handle.partition().topic();
              String partition = Integer.toString(handle.partition().partition());
              Sum own = Sum.of(handle.view());
              if (samples.wantsPartitionsOf(topic)) {
                sums.put(List.of(key.groupId(), topic, partition), own);
              }
              if (samples.wantsSumsOf(topic)) {
                sums.merge(List.of(key.groupId(), topic), own, Sum::plus);
              }
            });
    sums.forEach(
        (labels, sum) -> {
          String[] values = labels.toArray(String[]::new);
          samples.add(RECORDS, sum.records, values);
          samples.add(BATCHES, sum.batches, values);
          samples.add(ENDED_LOCKS, sum.endedLocks, values);
        });
  }
}
