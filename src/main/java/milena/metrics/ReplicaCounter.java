package milena.metrics;

import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import org.apache.kafka.common.protocol.Errors;

/** Holds the counters for the replicas of one topic. */
public final class ReplicaCounter {
  private static final ReplicaCount[] COUNTS = ReplicaCount.values();

  /** Rejections that don't count as failures, as in Kafka: clients cause or expect them. */
  private static final Set<Errors> EXPECTED =
      EnumSet.of(
          Errors.MESSAGE_TOO_LARGE,
          Errors.RECORD_LIST_TOO_LARGE,
          Errors.CORRUPT_MESSAGE,
          Errors.KAFKA_STORAGE_ERROR,
          Errors.NOT_LEADER_OR_FOLLOWER);

  private final LongAdder[] sums = new LongAdder[COUNTS.length];

  public ReplicaCounter() {
    for (int i = 0; i < sums.length; i++) {
      sums[i] = new LongAdder();
    }
  }

  public void add(ReplicaCount what, long number) {
    sums[what.ordinal()].add(number);
  }

  public void one(ReplicaCount what) {
    sums[what.ordinal()].increment();
  }

  /** Counts an append that was rejected. */
  public void rejected(Errors error, int bytes) {
    if (!EXPECTED.contains(error)) {
      one(ReplicaCount.PRODUCE_FAILED);
    } else if (error == Errors.MESSAGE_TOO_LARGE) {
      add(ReplicaCount.BYTES_REJECTED, bytes);
    } else if (error == Errors.CORRUPT_MESSAGE) {
      one(ReplicaCount.INVALID_CRC);
    }
  }

  long sum(ReplicaCount what) {
    return sums[what.ordinal()].sum();
  }

  void addAll(ReplicaCounter other) {
    for (ReplicaCount what : COUNTS) {
      add(what, other.sum(what));
    }
  }
}
