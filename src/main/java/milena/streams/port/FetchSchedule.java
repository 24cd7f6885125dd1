package milena.streams.port;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import milena.common.TopicIdPartition;
import milena.streams.link.ReadAnswer;
import milena.streams.link.ReadRequest;

/**
 * Gathers the reads for one broker into fetches on two connections.
 *
 * <p>A fetch in flight can't be extended, and a partition is read again only when the stream has
 * taken its records. So at most one connection has a long poll, with only idle partitions: those
 * whose last fetch brought no record at all. All other fetches are short, and a partition with
 * records never waits for a long poll. Idle partitions wait for a short fetch in flight, so that
 * they merge into one long poll.
 */
final class FetchSchedule {
  static final int NONE = -1;

  record Read(ReadRequest request, CompletableFuture<ReadAnswer> answer) {}

  /** Reads of distinct partitions, with one isolation level. */
  record Fetch(Map<TopicIdPartition, Read> reads, boolean committedOnly, int waitMs) {}

  private enum Use {
    FREE,
    SHORT_POLL,
    LONG_POLL
  }

  private final int shortWaitMs;
  private final Use[] uses = {Use.FREE, Use.FREE};
  private final Set<TopicIdPartition> idle = new HashSet<>();
  private List<Read> waiting = new ArrayList<>();

  FetchSchedule(int shortWaitMs) {
    this.shortWaitMs = shortWaitMs;
  }

  void add(Read read) {
    waiting.add(read);
  }

  /** The connection on which a fetch is due, or {@link #NONE}. */
  int due() {
    int free = uses[0] == Use.FREE ? 0 : 1;
    if (waiting.isEmpty() || uses[free] != Use.FREE) {
      return NONE;
    }
    return uses[1 - free] == Use.SHORT_POLL && areAllIdle() ? NONE : free;
  }

  private boolean areAllIdle() {
    return waiting.stream().allMatch(read -> idle.contains(read.request().partition()));
  }

  /** Takes the fetch that is {@link #due}. */
  Fetch take(int connection) {
    boolean isLong = uses[1 - connection] == Use.FREE && areAllIdle();
    uses[connection] = isLong ? Use.LONG_POLL : Use.SHORT_POLL;
    idle.clear();
    boolean committedOnly = waiting.get(0).request().committedOnly();
    int waitMs = isLong ? Integer.MAX_VALUE : shortWaitMs;
    Map<TopicIdPartition, Read> reads = new LinkedHashMap<>();
    for (Read read : takeWaiting()) {
      ReadRequest request = read.request();
      if (request.committedOnly() == committedOnly
          && reads.putIfAbsent(request.partition(), read) == null) {
        waitMs = Math.min(waitMs, request.maxWaitMs());
      } else {
        waiting.add(read);
      }
    }
    return new Fetch(reads, committedOnly, waitMs);
  }

  /** Frees the connection of a fetch. */
  void finished(int connection, Fetch fetch, boolean hadRecords) {
    uses[connection] = Use.FREE;
    if (!hadRecords) {
      idle.addAll(fetch.reads().keySet());
    }
  }

  List<Read> takeWaiting() {
    List<Read> taken = waiting;
    waiting = new ArrayList<>();
    return taken;
  }
}
