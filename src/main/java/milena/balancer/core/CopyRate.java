package milena.balancer.core;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import milena.common.TopicIdPartition;
import milena.metadata.BalancerStep.Start;
import milena.metadata.ClusterImage;

/** Measures how fast the moves copy, and how fast they gain on their growing partitions. */
final class CopyRate {
  /** Several of a throttle's windows, since it lets the bytes through in bursts. */
  private static final long WINDOW_MS = 60_000;

  private static final long SHORTEST_MS = 10_000;

  private record Copy(TopicIdPartition id, int broker) {}

  private record Sizes(long copiedBytes, long leftBytes) {}

  /** The totals since the first sample. */
  private record Sample(long ms, long copiedBytes, long gainedBytes, long gainedByRunningBytes) {}

  private final Deque<Sample> samples = new ArrayDeque<>();
  private Map<Copy, Sizes> copies = Map.of();

  /** Those of the copies that have begun, and are not in sync yet. */
  private final Set<Copy> running = new HashSet<>();

  /**
   * @param moves the running and the planned ones
   */
  void update(ClusterImage image, List<Start> moves, ClusterUsage usage) {
    if (moves.isEmpty()) {
      clear();
    } else if (samples.isEmpty() || usage.reportedMs() > samples.getLast().ms) {
      addSample(usage);
      copies = new HashMap<>();
      running.clear();
      for (Start move : moves) {
        move.added().stream()
            .map(broker -> new Copy(move.id(), broker))
            .forEach(copy -> copies.put(copy, sizes(copy, usage)));
        MoveQueue.copying(image.partition(move.id()))
            .forEach(broker -> running.add(new Copy(move.id(), broker)));
      }
    }
  }

  void clear() {
    samples.clear();
    copies = Map.of();
    running.clear();
  }

  private void addSample(ClusterUsage usage) {
    Sample last = samples.isEmpty() ? new Sample(0, 0, 0, 0) : samples.getLast();
    long copiedBytes = last.copiedBytes;
    long gainedBytes = last.gainedBytes;
    long gainedByRunningBytes = last.gainedByRunningBytes;
    for (Map.Entry<Copy, Sizes> each : copies.entrySet()) {
      Sizes before = each.getValue();
      Sizes now = sizes(each.getKey(), usage);
      if (now.copiedBytes >= before.copiedBytes) { // else it was cancelled, or retention has run
        copiedBytes += now.copiedBytes - before.copiedBytes;
        long gainBytes = before.leftBytes - now.leftBytes;
        gainedBytes += gainBytes;
        gainedByRunningBytes += running.contains(each.getKey()) ? gainBytes : 0;
      }
    }
    long nowMs = usage.reportedMs();
    samples.add(new Sample(nowMs, copiedBytes, gainedBytes, gainedByRunningBytes));
    samples.removeIf(each -> nowMs - each.ms > WINDOW_MS);
  }

  private static Sizes sizes(Copy copy, ClusterUsage usage) {
    return new Sizes(usage.of(copy.broker).bytes(copy.id), usage.bytesLeft(copy.id, copy.broker));
  }

  private long spanMs() {
    return samples.isEmpty() ? 0 : samples.getLast().ms - samples.getFirst().ms;
  }

  /** 0 until it is measured. */
  long bytesPerSecond() {
    return spanMs() < SHORTEST_MS
        ? 0
        : (samples.getLast().copiedBytes - samples.getFirst().copiedBytes) * 1000 / spanMs();
  }

  /** The time for these bytes at the measured gain; 0 if there is none. */
  long secondsFor(long bytes) {
    return spanMs() < SHORTEST_MS || gainedBytes() <= 0
        ? 0
        : (long) Math.ceil((double) bytes / gainedBytes() * spanMs() / 1000);
  }

  /** Whether the partitions have outgrown their running copies. Others grow until their turn. */
  boolean isFallingBehind() {
    return spanMs() >= WINDOW_MS / 2
        && bytesPerSecond() > 0
        && samples.getLast().gainedByRunningBytes < samples.getFirst().gainedByRunningBytes;
  }

  private long gainedBytes() {
    return samples.getLast().gainedBytes - samples.getFirst().gainedBytes;
  }
}
