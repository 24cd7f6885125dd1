package milena.streams.port;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import milena.common.TopicIdPartition;
import milena.streams.link.ReadRequest;
import milena.streams.link.ReadResponse;

/**
 * Gathers the reads for one broker into fetches on two connections.
 *
 * <p>A fetch in flight can't be extended, and a partition is read again only when the stream has
 * taken its records. So only the first connection has long polls. A partition that is requested
 * meanwhile gets short polls on the second connection, and never waits for a long poll.
 *
 * <p>Idle partitions, whose last fetch brought no record, wait briefly for the others. So a stream
 * that keeps up needs one long poll for each response with records, as Kafka's consumer does.
 */
final class FetchSchedule {
  static final int NONE = -1;

  /** How long idle partitions wait for the stream to request the served ones again. */
  static final int LINGER_MS = 20;

  record Read(ReadRequest request, CompletableFuture<ReadResponse> response) {}

  /** Reads of distinct partitions, with one isolation level. */
  record Fetch(Map<TopicIdPartition, Read> reads, boolean committedOnly, int waitMs) {}

  private enum Use {
    FREE,
    SHORT_POLL,
    LONG_POLL
  }

  private final int shortWaitMs;
  private final int longWaitMs;
  private final Use[] uses = {Use.FREE, Use.FREE};
  private final Set<TopicIdPartition> idle = new HashSet<>();

  /** Partitions that got records, and were not requested again yet. */
  private final Set<TopicIdPartition> served = new HashSet<>();

  private List<Read> waiting = new ArrayList<>();
  private boolean areAllIdle = true;

  /** Whether a waiting partition was in no recent fetch, so that more are likely to follow. */
  private boolean isAnyNew;

  private long lingerUntilMs;

  FetchSchedule(int shortWaitMs, int longWaitMs) {
    this.shortWaitMs = shortWaitMs;
    this.longWaitMs = longWaitMs;
  }

  void add(Read read) {
    waiting.add(read);
    if (!idle.remove(read.request().partition())) {
      areAllIdle = false;
      isAnyNew |= !served.remove(read.request().partition());
    }
  }

  /** The connection on which a fetch is due, or {@link #NONE}. */
  int due(long nowMs) {
    if (nowMs >= lingerUntilMs || nowMs < lingerUntilMs - LINGER_MS) {
      served.clear();
    }
    int free = uses[0] == Use.FREE ? 0 : 1;
    if (waiting.isEmpty() || uses[free] != Use.FREE) {
      return NONE;
    }
    return areAllIdle && (uses[1 - free] == Use.SHORT_POLL || !served.isEmpty()) ? NONE : free;
  }

  /** When a fetch may become {@link #due} without another event. */
  long wakeMs() {
    return served.isEmpty() || waiting.isEmpty() ? Long.MAX_VALUE : lingerUntilMs;
  }

  /** Takes the fetch that is {@link #due}. */
  Fetch take(int connection) {
    boolean isLong = uses[1 - connection] == Use.FREE && served.isEmpty() && !isAnyNew;
    uses[connection] = isLong ? Use.LONG_POLL : Use.SHORT_POLL;
    idle.clear();
    boolean committedOnly = waiting.get(0).request().committedOnly();
    int waitMs = isLong ? longWaitMs : shortWaitMs;
    Map<TopicIdPartition, Read> reads = new LinkedHashMap<>();
    for (Read read : takeWaiting()) {
      ReadRequest request = read.request();
      if (request.committedOnly() == committedOnly
          && reads.putIfAbsent(request.partition(), read) == null) {
        waitMs = Math.min(waitMs, request.maxWaitMs());
      } else {
        add(read);
      }
    }
    return new Fetch(reads, committedOnly, waitMs);
  }

  /** Frees the connection of a fetch. */
  void finished(int connection, Fetch fetch, Set<TopicIdPartition> withRecords, long nowMs) {
    uses[connection] = Use.FREE;
    if (served.isEmpty()) {
      lingerUntilMs = nowMs + LINGER_MS;
    }
    fetch.reads().keySet().forEach(each -> (withRecords.contains(each) ? served : idle).add(each));
  }

  List<Read> takeWaiting() {
    areAllIdle = true;
    isAnyNew = false;
    List<Read> taken = waiting;
    waiting = new ArrayList<>();
    return taken;
  }
}
