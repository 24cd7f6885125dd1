package milena.testkit.inside;

import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import milena.kafka.api.ConnectionClosing;
import milena.kafka.api.RequestContext;
import milena.metadata.ClusterImage;
import milena.metadata.TopicImage;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.utils.Utils;

/**
 * Delays and drops responses. The decision is made when a response is ready, so a fault also
 * affects requests that were already waiting. It is thread-safe.
 */
final class ResponseFaults {
  private final Map<ApiKeys, Integer> drops = new EnumMap<>(ApiKeys.class);
  private final Map<ApiKeys, Long> delaysMs = new EnumMap<>(ApiKeys.class);
  private final Map<TopicPartition, Long> slowMs = new HashMap<>();

  /** One future per delayed response. Completing the future sends the response. */
  private final Set<CompletableFuture<Void>> held = ConcurrentHashMap.newKeySet();

  synchronized void drop(ApiKeys api, int count) {
    drops.merge(api, count, (a, b) -> (int) Math.min(Integer.MAX_VALUE, (long) a + b));
  }

  synchronized void delay(ApiKeys api, long ms) {
    delaysMs.put(api, ms);
  }

  synchronized void slow(TopicPartition partition, long ms) {
    slowMs.put(partition, ms);
  }

  void clear() {
    List<CompletableFuture<Void>> due;
    synchronized (this) {
      drops.clear();
      delaysMs.clear();
      slowMs.clear();
      due = List.copyOf(held);
    }
    due.forEach(each -> each.complete(null));
  }

  /** Applies the faults to a response. Cancelling the result cancels the request. */
  CompletableFuture<ApiMessage> pass(
      RequestContext context, ClusterImage image, CompletableFuture<? extends ApiMessage> served) {
    CompletableFuture<ApiMessage> reply = new CompletableFuture<>();
    reply.whenComplete((response, failure) -> served.cancel(false));
    served.whenComplete(
        (response, failure) -> {
          if (failure != null) {
            reply.completeExceptionally(failure);
          } else if (response == null) {
            reply.complete(null);
          } else if (takeDrop(context.api())) {
            discard(response);
            reply.completeExceptionally(new ConnectionClosing("the test has dropped a response"));
          } else {
            CompletableFuture<Void> due = hold(context, image, response);
            reply.whenComplete((sent, cancelled) -> due.complete(null));
            due.thenRun(() -> send(response, reply));
          }
        });
    return reply;
  }

  private synchronized boolean takeDrop(ApiKeys api) {
    boolean isDropped = drops.containsKey(api);
    drops.computeIfPresent(api, (any, left) -> left == 1 ? null : left - 1);
    return isDropped;
  }

  /** Completes when the response may leave. */
  private synchronized CompletableFuture<Void> hold(
      RequestContext context, ClusterImage image, ApiMessage response) {
    long ms = Math.max(delaysMs.getOrDefault(context.api(), 0L), slowestMs(image, response));
    if (ms == 0) {
      return CompletableFuture.completedFuture(null);
    }
    CompletableFuture<Void> due = new CompletableFuture<>();
    held.add(due);
    due.completeOnTimeout(null, ms, TimeUnit.MILLISECONDS).thenRun(() -> held.remove(due));
    return due;
  }

  private long slowestMs(ClusterImage image, ApiMessage response) {
    long ms = 0;
    if (response instanceof ProduceResponseData produced) {
      for (var topic : produced.responses()) {
        for (var partition : topic.partitionResponses()) {
          ms = Math.max(ms, slowMs(image.topic(topic.name(), topic.topicId()), partition.index()));
        }
      }
    } else if (response instanceof FetchResponseData fetched) {
      for (var topic : fetched.responses()) {
        for (var partition : topic.partitions()) {
          if (hasRecords(partition.records())) {
            TopicImage known = image.topic(topic.topic(), topic.topicId());
            ms = Math.max(ms, slowMs(known, partition.partitionIndex()));
          }
        }
      }
    } else if (response instanceof ShareFetchResponseData shared) {
      for (var topic : shared.responses()) {
        for (var partition : topic.partitions()) {
          if (hasRecords(partition.records())) {
            ms = Math.max(ms, slowMs(image.topic(topic.topicId()), partition.partitionIndex()));
          }
        }
      }
    }
    return ms;
  }

  private long slowMs(TopicImage topic, int partition) {
    return topic == null ? 0 : slowMs.getOrDefault(new TopicPartition(topic.name(), partition), 0L);
  }

  private static boolean hasRecords(BaseRecords records) {
    return records != null && records.sizeInBytes() > 0;
  }

  /** Discards the response if its request was cancelled. */
  static void send(ApiMessage response, CompletableFuture<ApiMessage> reply) {
    if (!reply.complete(response)) {
      discard(response);
    }
  }

  /** A response with records keeps their files open. */
  static void discard(ApiMessage response) {
    if (response instanceof AutoCloseable closeable) {
      Utils.closeQuietly(closeable, "a response that isn't sent");
    }
  }
}
