package milena.streams.core;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.function.Predicate;

/**
 * Decides which records are processed in parallel, and which offsets may be committed.
 *
 * <p>The window holds each partition's records from the oldest unfinished one to the newest. A
 * record starts when all earlier records of its key are finished, the oldest first. Its offset is
 * released when all records up to it in its partition are finished. Only the order of arrival
 * counts, so offsets may have gaps.
 *
 * @param <A> one assignment of a partition; a partition that is assigned again is another one
 * @param <R> type of the records
 * @param <O> type of their offsets
 */
public final class KeyedWindow<A, R, O> {
  private enum State {
    WAITING,
    STARTED,
    FINISHED
  }

  /** A record in the window. */
  public final class Entry {
    private final long sequence = arrivals++;
    private final A assignment;
    private final O offset;
    private final int bytes;
    private Object key;
    private R record;
    private State state = State.WAITING;

    private Entry(A assignment, Object key, R record, int bytes, O offset) {
      this.assignment = assignment;
      this.key = key;
      this.record = record;
      this.bytes = bytes;
      this.offset = offset;
    }

    public A assignment() {
      return assignment;
    }

    public O offset() {
      return offset;
    }

    /** Null when the record is finished. */
    public R record() {
      return record;
    }
  }

  private final int parallelism;
  private final int maxRecords;
  private final long maxWaitingBytes;
  private final Map<A, ArrayDeque<Entry>> partitions = new LinkedHashMap<>();

  /** The unfinished records of each key; the first one is ready or started. */
  private final Map<Object, ArrayDeque<Entry>> keys = new HashMap<>();

  private final PriorityQueue<Entry> ready =
      new PriorityQueue<>(Comparator.comparingLong(entry -> entry.sequence));
  private final ArrayDeque<O> released = new ArrayDeque<>();
  private long arrivals;
  private long startLimit = Long.MAX_VALUE;
  private int unreleased;
  private int running;
  private long waitingBytes;

  /**
   * @param maxRecords of all partitions together, including released offsets that nobody has taken
   * @param maxWaitingBytes of records that have not started; the last record may exceed it
   */
  public KeyedWindow(int parallelism, int maxRecords, long maxWaitingBytes) {
    this.parallelism = parallelism;
    this.maxRecords = maxRecords;
    this.maxWaitingBytes = maxWaitingBytes;
  }

  /** Whether another record may be added. */
  public boolean hasRoom() {
    return unreleased + released.size() < maxRecords && waitingBytes < maxWaitingBytes;
  }

  /**
   * @param key compared with {@code equals}, a byte array by its content; a record with null waits
   *     for no other
   */
  public void add(A assignment, Object key, R record, int bytes, O offset) {
    Entry entry = new Entry(assignment, identity(key), record, bytes, offset);
    partitions.computeIfAbsent(assignment, first -> new ArrayDeque<>()).add(entry);
    unreleased++;
    waitingBytes += bytes;
    ArrayDeque<Entry> sameKey = keys.computeIfAbsent(entry.key, first -> new ArrayDeque<>(1));
    sameKey.add(entry);
    if (sameKey.size() == 1) {
      ready.add(entry);
    }
  }

  private static Object identity(Object key) {
    if (key instanceof byte[] bytes) {
      return ByteBuffer.wrap(bytes.clone());
    }
    if (key instanceof ByteBuffer buffer) {
      // A step that reads the buffer moves its position, which changes its hash code.
      return buffer.duplicate();
    }
    return key == null ? new Object() : key;
  }

  /** Returns the next record to process, or null if none may start now. */
  public Entry start() {
    if (running == parallelism || !hasReady()) {
      return null;
    }
    Entry entry = ready.remove();
    entry.state = State.STARTED;
    running++;
    waitingBytes -= entry.bytes;
    return entry;
  }

  private boolean hasReady() {
    return !ready.isEmpty() && ready.peek().sequence < startLimit;
  }

  /** Ends a started record, so that the next one of its key can start. */
  public void finish(Entry entry) {
    running--;
    ArrayDeque<Entry> sameKey = keys.get(entry.key);
    sameKey.remove();
    if (sameKey.isEmpty()) {
      keys.remove(entry.key);
    } else {
      ready.add(sameKey.peek());
    }
    entry.state = State.FINISHED;
    entry.key = null;
    entry.record = null;
    release(entry.assignment);
  }

  private void release(A assignment) {
    ArrayDeque<Entry> partition = partitions.get(assignment);
    if (partition == null) {
      return;
    }
    while (!partition.isEmpty() && partition.peek().state == State.FINISHED) {
      released.add(partition.remove().offset);
      unreleased--;
    }
    if (partition.isEmpty()) {
      partitions.remove(assignment);
    }
  }

  /**
   * Ends a started record without releasing its offset. From now on only older records start, so
   * that everything before the failure can be committed.
   */
  public void fail(Entry entry) {
    running--;
    startLimit = Math.min(startLimit, entry.sequence);
  }

  /** Starts no further record. */
  public void stop() {
    startLimit = 0;
  }

  /**
   * Forgets the records of lost assignments. A started record keeps its key until it ends, also
   * against the records of a later assignment.
   *
   * @return the assignments that had records
   */
  public List<A> drop(Predicate<A> isLost) {
    List<A> lost = partitions.keySet().stream().filter(isLost).toList();
    if (lost.isEmpty()) {
      return lost;
    }
    for (A assignment : lost) {
      for (Entry entry : partitions.remove(assignment)) {
        unreleased--;
        waitingBytes -= entry.state == State.WAITING ? entry.bytes : 0;
      }
    }
    ready.clear();
    for (ArrayDeque<Entry> sameKey : keys.values()) {
      sameKey.removeIf(
          entry -> entry.state == State.WAITING && !partitions.containsKey(entry.assignment));
      if (!sameKey.isEmpty() && sameKey.peek().state == State.WAITING) {
        ready.add(sameKey.peek());
      }
    }
    keys.values().removeIf(ArrayDeque::isEmpty);
    return lost;
  }

  /** Takes the next offset that may be committed, or returns null. */
  public O nextOffset() {
    return released.poll();
  }

  /** Whether nothing runs, nothing can start and all released offsets are taken. */
  public boolean isDrained() {
    return running == 0 && !hasReady() && released.isEmpty();
  }
}
