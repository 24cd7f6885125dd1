package milena.kafka.mirror;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import milena.mirror.FetchBudget;
import milena.mirror.FetchedBatches;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListOffsetsResponse;

/**
 * Fetches the partitions that one source broker leads. It sends one request at a time, and the next
 * only after the records are written. Only the thread of the {@link SourceClient} uses it.
 */
final class MirrorFetcher {
  private static final int WAIT_MS = 500;

  /** The wait while a partition is about to rejoin the fetches. */
  private static final int SHORT_WAIT_MS = 20;

  /** Larger requests follow only fast responses, so that a slow network causes no timeouts. */
  private static final int FIRST_FETCH_BYTES = 1 << 20;

  private static final int FAST_RESPONSE_MS = 5_000;

  /** A partition in a request. The response counts only within the same attempt. */
  private record Requested(MirroredPartition partition, int attempt) {
    boolean isCurrent() {
      return partition.state.attempt() == attempt;
    }

    void fail(String reason) {
      if (isCurrent()) {
        partition.state.onError(reason, System.currentTimeMillis());
      }
    }
  }

  private final Node broker;
  private final SourceClient client;
  private final FetchBudget budget;
  private final SourceSession session = new SourceSession();

  /** Partitions move to the end when they get records, so that none starves. */
  private final Set<MirroredPartition> partitions = new LinkedHashSet<>();

  private final List<MirroredPartition> served = new ArrayList<>();
  private boolean isInFlight;
  private int fetchBytes = FIRST_FETCH_BYTES;

  MirrorFetcher(Node broker, SourceClient client, FetchBudget budget) {
    this.broker = broker;
    this.client = client;
    this.budget = budget;
  }

  /** Adds a partition until its attempt ends. */
  void add(MirroredPartition partition) {
    partitions.add(partition);
  }

  boolean isUnused() {
    return partitions.isEmpty() && !isInFlight;
  }

  /** Sends the next fetch if the last one is finished. */
  void fetch(int maxBytes, long nowMs) {
    served.removeIf(each -> !each.usesResponse() || !each.state.isActive());
    if (isInFlight || !served.isEmpty()) {
      return;
    }
    partitions.removeIf(each -> !each.state.isActive() || !each.leader().broker().equals(broker));
    Map<TopicPartition, FetchRequest.PartitionData> wanted = new LinkedHashMap<>();
    List<Requested> requested = new ArrayList<>();
    for (MirroredPartition each : partitions) {
      FetchRequest.PartitionData position = each.nextFetch(maxBytes, nowMs);
      if (position != null) {
        wanted.put(each.name, position);
        requested.add(new Requested(each, each.state.attempt()));
      }
    }
    if (wanted.isEmpty()) {
      return;
    }
    isInFlight = true;
    fetchBytes = Math.min(fetchBytes, maxBytes);
    int waitMs = wanted.size() < partitions.size() ? SHORT_WAIT_MS : WAIT_MS;
    client
        .fetch(broker, session.request(wanted, waitMs).setMaxBytes(fetchBytes))
        .thenCompose(response -> onResponse(response, requested))
        .whenComplete(
            (done, failure) -> {
              isInFlight = false;
              boolean wasFast = System.currentTimeMillis() - nowMs < FAST_RESPONSE_MS;
              fetchBytes = wasFast ? 2 * fetchBytes : FIRST_FETCH_BYTES;
              if (failure != null) {
                session.reset();
                requested.forEach(each -> each.fail(SourceClient.reason(failure)));
              }
            });
  }

  private CompletableFuture<Void> onResponse(FetchResponse response, List<Requested> requested) {
    if (response.error() != Errors.NONE) {
      throw new KafkaException(MirrorReads.reason(response.error()));
    }
    long nowMs = System.currentTimeMillis();
    Map<TopicPartition, PartitionData> listed = session.onResponse(response);
    Map<TopicPartition, Requested> outOfRange = new HashMap<>();
    for (Requested each : requested) {
      if (!each.isCurrent()) {
        continue;
      }
      MirroredPartition partition = each.partition();
      PartitionData data = listed.get(partition.name);
      if (data == null) {
        // A throttled response omits partitions that have changed, too.
        if (response.throttleTimeMs() == 0) {
          session.unchanged(partition.name).ifPresent(same -> partition.onFetched(same, nowMs));
        }
      } else if (data.errorCode() == Errors.NONE.code()) {
        serve(partition, MirrorReads.batchesOf(data), nowMs);
      } else if (data.errorCode() == Errors.OFFSET_OUT_OF_RANGE.code()) {
        outOfRange.put(partition.name, each);
      } else {
        each.fail(MirrorReads.reason(Errors.forCode(data.errorCode())));
      }
    }
    return outOfRange.isEmpty() ? CompletableFuture.completedFuture(null) : findStarts(outOfRange);
  }

  private void serve(MirroredPartition partition, FetchedBatches fetched, long nowMs) {
    partition.onFetched(fetched, nowMs);
    if (fetched.records().hasRemaining()) {
      // Checks are free: at a low rate, their own pause would make the next check due.
      budget.spend(partition.state.isCopying() ? fetched.records().remaining() : 0, nowMs);
      partitions.remove(partition);
      partitions.add(partition);
      served.add(partition);
    }
  }

  private CompletableFuture<Void> findStarts(Map<TopicPartition, Requested> outOfRange) {
    Map<TopicPartition, ListOffsetsPartition> wanted = new HashMap<>();
    outOfRange.forEach(
        (name, each) ->
            wanted.put(
                name,
                new ListOffsetsPartition()
                    .setPartitionIndex(name.partition())
                    .setCurrentLeaderEpoch(each.partition().leader().epoch().orElse(-1))
                    .setTimestamp(ListOffsetsRequest.EARLIEST_TIMESTAMP)));
    ListOffsetsRequest.Builder request =
        ListOffsetsRequest.Builder.forConsumer(true, IsolationLevel.READ_UNCOMMITTED)
            .setTargetTimes(ListOffsetsRequest.toListOffsetsTopics(wanted));
    return client
        .<ListOffsetsResponse>send(broker, request)
        .thenAccept(response -> onStarts(response, outOfRange));
  }

  private static void onStarts(ListOffsetsResponse response, Map<TopicPartition, Requested> asked) {
    for (ListOffsetsTopicResponse topic : response.topics()) {
      for (ListOffsetsPartitionResponse start : topic.partitions()) {
        Requested each = asked.get(new TopicPartition(topic.name(), start.partitionIndex()));
        if (start.errorCode() != Errors.NONE.code()) {
          each.fail(MirrorReads.reason(Errors.forCode(start.errorCode())));
        } else if (each.isCurrent()) {
          each.partition().state.onOutOfRange(start.offset(), System.currentTimeMillis());
        }
      }
    }
  }
}
