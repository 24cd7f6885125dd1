package milena.testkit.inside;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import milena.common.TopicIdPartition;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.ConnectionClosing;
import milena.kafka.api.RequestContext;
import milena.metadata.ClusterImage;
import milena.metadata.TopicImage;
import milena.node.actors.BrokerParts;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/** Removes the writes that a test wants rejected from Produce requests. It is thread-safe. */
final class RejectedWrites {
  private final Map<String, Queue<Order>> orders = new HashMap<>();

  private static final class Order {
    final Errors error;
    int left;

    Order(Errors error, int count) {
      this.error = error;
      this.left = count;
    }
  }

  synchronized void reject(String topic, int count, Errors error) {
    orders.computeIfAbsent(topic, any -> new ArrayDeque<>()).add(new Order(error, count));
  }

  synchronized void clear() {
    orders.clear();
  }

  /** Forwards the accepted writes, and adds the errors for the others to the response. */
  CompletionStage<? extends ApiMessage> serve(
      RequestContext context,
      ProduceRequestData request,
      BrokerParts broker,
      ApiHandler<ApiMessage> handler) {
    List<WriteRejection> rejections = take(request, broker);
    CompletionStage<? extends ApiMessage> served = handler.handle(context, request);
    if (rejections.isEmpty()) {
      return served;
    }
    return served.thenApply(
        response -> {
          if (request.acks() == 0) {
            throw new ConnectionClosing("Produce with acks=0 failed: " + rejections.get(0).error());
          }
          rejections.forEach(each -> each.addTo((ProduceResponseData) response, context, broker));
          return response;
        });
  }

  private synchronized List<WriteRejection> take(ProduceRequestData request, BrokerParts broker) {
    ClusterImage image = broker.core().images().current();
    List<WriteRejection> rejections = new ArrayList<>();
    for (TopicProduceData data : request.topicData()) {
      TopicImage topic = image.topic(data.name(), data.topicId());
      Errors error = topic == null ? Errors.NONE : next(topic.name());
      if (error != Errors.NONE) {
        for (PartitionProduceData write : data.partitionData()) {
          rejections.add(new WriteRejection(data, topic, write.index(), error));
          rememberFirstBatch(broker, topic, write);
        }
        data.setPartitionData(List.of());
      }
    }
    return rejections;
  }

  /** The replica keeps a new producer's next batches from overtaking the rejected one. */
  private static void rememberFirstBatch(
      BrokerParts broker, TopicImage topic, PartitionProduceData write) {
    if (topic.partition(write.index()) != null
        && write.records() instanceof MemoryRecords records) {
      broker
          .registry()
          .rejectedFirstBatches()
          .add(
              new TopicIdPartition(topic.id(), write.index()), records.buffer(), System.nanoTime());
    }
  }

  private Errors next(String topic) {
    Queue<Order> waiting = orders.get(topic);
    Order order = waiting == null ? null : waiting.peek();
    if (order == null) {
      return Errors.NONE;
    }
    if (--order.left == 0) {
      waiting.remove();
    }
    return order.error;
  }
}
