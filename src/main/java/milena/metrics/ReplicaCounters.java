package milena.metrics;

import java.util.Map;
import java.util.TreeMap;

/**
 * Holds a broker's replica counters, per topic and in total. A topic's counter exists as long as
 * the broker has one of its replicas.
 */
public final class ReplicaCounters implements Metrics.Source {
  private static final class Topic {
    final ReplicaCounter counter = new ReplicaCounter();
    int replicas;
  }

  private static final Family FLUSH_TIMES =
      Family.summary(
          "kafka.log", "LogFlushStats", "LogFlushRateAndTimeMs", "Time to flush (fsync) a log.");

  private final Distribution flushes = new Distribution();
  private final RecentQuantiles recentFlushes = new RecentQuantiles(1000, flushes);
  private final Map<String, Topic> topics = new TreeMap<>();

  /** The totals of topics that no longer have a replica here. */
  private final ReplicaCounter gone = new ReplicaCounter();

  /** Returns the topic's counter for one more replica; call {@link #leave} when it is gone. */
  public synchronized ReplicaCounter enter(String topic) {
    Topic entry = topics.computeIfAbsent(topic, name -> new Topic());
    entry.replicas++;
    return entry.counter;
  }

  public synchronized void leave(String topic) {
    Topic entry = topics.get(topic);
    if (--entry.replicas == 0) {
      topics.remove(topic);
      gone.addAll(entry.counter);
    }
  }

  /** Counts a flush of a replica's log. */
  public void flushed(long nanos) {
    flushes.record(nanos / 1000);
  }

  @Override
  public synchronized void read(Samples samples) {
    samples.add(FLUSH_TIMES, recentFlushes);
    for (ReplicaCount what : ReplicaCount.values()) {
      long sum = gone.sum(what);
      for (Map.Entry<String, Topic> topic : topics.entrySet()) {
        long count = topic.getValue().counter.sum(what);
        sum += count;
        if (count > 0 && what.byTopic) {
          samples.add(what.family, count, topic.getKey());
        }
      }
      samples.add(what.family, sum);
    }
  }
}
