package milena.store;

import static milena.store.StoreHealth.Work.COPY;
import static milena.store.StoreHealth.Work.READ;

import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import milena.metrics.Family;
import milena.metrics.Metrics;
import milena.metrics.Samples;

/** What a broker has asked of its store, by topic and in all. Thread-safe. */
public final class StoreCounters implements Metrics.Source {
  enum Count {
    COPY_BYTES("CopyBytes", "Bytes of segments copied to the tiered store."),
    COPY_REQUESTS("CopyRequests", "Copies of segments that were begun."),
    COPY_ERRORS("CopyErrors", "Copies of segments that failed in the store."),
    FETCH_BYTES("FetchBytes", "Bytes of records read from the tiered store."),
    FETCH_REQUESTS("FetchRequests", "Reads from the tiered store."),
    FETCH_ERRORS("FetchErrors", "Reads that failed in the store."),
    DELETE_REQUESTS("DeleteRequests", "Deletions of segments in the tiered store."),
    DELETE_ERRORS("DeleteErrors", "Deletions of segments that failed in the store.");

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
