package milena.tiering.store;

import static milena.tiering.store.StoreHealth.Work.COPY;
import static milena.tiering.store.StoreHealth.Work.READ;

import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import milena.metrics.Family;
import milena.metrics.Metrics;
import milena.metrics.Samples;

/**
 * Counts a broker's requests to remote storage, by topic and in total. This class is thread-safe.
 */
public final class StoreCounters implements Metrics.Source {
  enum Count {
    COPY_BYTES("CopyBytes", "Bytes of segments uploaded to remote storage."),
    COPY_REQUESTS("CopyRequests", "Segment uploads started."),
    COPY_ERRORS("CopyErrors", "Segment uploads that failed in remote storage."),
    FETCH_BYTES("FetchBytes", "Bytes of records downloaded from remote storage."),
    FETCH_REQUESTS("FetchRequests", "Downloads from remote storage."),
    FETCH_ERRORS("FetchErrors", "Downloads that failed in remote storage."),
    DELETE_REQUESTS("DeleteRequests", "Segment deletions in remote storage."),
    DELETE_ERRORS("DeleteErrors", "Segment deletions that failed in remote storage.");

    private final Family family;

    Count(String name, String help) {
      this.family =
          Family.counter(
              "kafka.server", "BrokerTopicMetrics", "Remote" + name + "PerSec", help, "topic");
    }

    static Count requestsOf(StoreHealth.Work work) {
      return work == COPY ? COPY_REQUESTS : work == READ ? FETCH_REQUESTS : DELETE_REQUESTS;
    }

    static Count errorsOf(StoreHealth.Work work) {
      return work == COPY ? COPY_ERRORS : work == READ ? FETCH_ERRORS : DELETE_ERRORS;
    }
  }

  private static final Family DAMAGED =
      Family.own(
          Family.Kind.COUNTER,
          "milena_tier_damaged_segments_total",
          "Remote segments that this node has found truncated or corrupt.");

  private final long[] all = new long[Count.values().length];
  private final Map<String, long[]> topics = new TreeMap<>();
  private long damaged;

  synchronized void add(Count what, String topic, long amount) {
    all[what.ordinal()] += amount;
    topics.computeIfAbsent(topic, name -> new long[all.length])[what.ordinal()] += amount;
  }

  synchronized void addDamaged() {
    damaged++;
  }

  /** Forgets the other topics. The sums of all keep their counts. */
  public synchronized void keepOnly(Predicate<String> exists) {
    topics.keySet().removeIf(exists.negate());
  }

  @Override
  public synchronized void read(Samples samples) {
    samples.add(DAMAGED, damaged);
    for (Count what : Count.values()) {
      topics.forEach((topic, counts) -> samples.add(what.family, counts[what.ordinal()], topic));
      samples.add(what.family, all[what.ordinal()]);
    }
  }
}
