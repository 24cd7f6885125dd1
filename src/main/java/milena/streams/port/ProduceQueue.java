package milena.streams.port;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import milena.common.TopicIdPartition;
import milena.streams.link.WriteRequest;
import milena.streams.link.WriteResponse;

/** Gathers the writes for one broker into requests, and keeps each partition's writes in order. */
final class ProduceQueue {
  record Write(WriteRequest request, CompletableFuture<WriteResponse> response) {}

  private final int requestBytesMax;
  private List<Write> waiting = new ArrayList<>();

  ProduceQueue(int requestBytesMax) {
    this.requestBytesMax = requestBytesMax;
  }

  void add(Write write) {
    waiting.add(write);
  }

  boolean isEmpty() {
    return waiting.isEmpty();
  }

  /** Takes the oldest write, and the first of each other partition that fits into its request. */
  Map<TopicIdPartition, Write> take() {
    WriteRequest first = waiting.get(0).request();
    Map<TopicIdPartition, Write> taken = new LinkedHashMap<>();
    Set<TopicIdPartition> seen = new HashSet<>();
    long bytes = 0;
    for (Write write : takeAll()) {
      WriteRequest request = write.request();
      int size = request.batch().remaining();
      if (seen.add(request.partition())
          && (taken.isEmpty() || bytes + size <= requestBytesMax && mayShare(first, request))) {
        taken.put(request.partition(), write);
        bytes += size;
      } else {
        waiting.add(write);
      }
    }
    return taken;
  }

  private static boolean mayShare(WriteRequest one, WriteRequest other) {
    return one.acks() == other.acks()
        && one.timeoutMs() == other.timeoutMs()
        && Objects.equals(one.transactionalId(), other.transactionalId());
  }

  List<Write> takeAll() {
    List<Write> taken = waiting;
    waiting = new ArrayList<>();
    return taken;
  }
}
