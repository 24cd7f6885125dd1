package milena.testkit.inside;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import milena.common.TopicIdPartition;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.ConnectionClosing;
import milena.kafka.api.RequestContext;
import milena.metadata.ClusterImage;
import milena.metadata.TopicImage;
import milena.node.actors.BrokerParts;
import milena.record.RecordBatch;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/** Takes the writes that a test wants refused out of Produce requests. Thread-safe. */
final class RefusedWrites {
  private final Map<String, Queue<Order>> orders = new HashMap<>();

  /**
   * The producers whose first batch was refused. The log knows nothing of them, and would take
   * their second batch, which may be on its way already. They would then lose their order.
   */
  private final Set<Writer> awaitingFirst = new HashSet<>();

  private static final class Order {
    final Errors error;
    int left;

    Order(Errors error, int count) {
      this.error = error;
      this.left = count;
    }
  }

  private record Writer(TopicIdPartition partition, long producerId, short epoch) {}

  synchronized void refuse(String topic, int count, Errors error) {
    orders.computeIfAbsent(topic, any -> new ArrayDeque<>()).add(new Order(error, count));
  }

  synchronized void clear() {
    orders.clear();
  }

  /** Hands on what isn't refused, and adds the refusals to its answer. */
  CompletionStage<? extends ApiMessage> serve(
      RequestContext context,
      ProduceRequestData request,
      BrokerParts broker,
      ApiHandler<ApiMessage> handler) {
    List<WriteRefusal> refusals = take(request, broker.core().images().current());
    CompletionStage<? extends ApiMessage> served = handler.handle(context, request);
    if (refusals.isEmpty()) {
      return served;
    }
    return served.thenApply(
        response -> {
          if (request.acks() == 0) {
            throw new ConnectionClosing("Produce with acks=0 failed: " + refusals.get(0).error());
          }
          refusals.forEach(each -> each.addTo((ProduceResponseData) response, context, broker));
          return response;
        });
  }

  private synchronized List<WriteRefusal> take(ProduceRequestData request, ClusterImage image) {
    List<WriteRefusal> refusals = new ArrayList<>();
    for (TopicProduceData data : request.topicData()) {
      TopicImage topic = image.topic(data.name(), data.topicId());
      if (topic == null) {
        continue;
      }
      Errors ordered = next(topic.name());
      List<PartitionProduceData> passed = new ArrayList<>();
      for (PartitionProduceData partition : data.partitionData()) {
        Errors error = keepOrder(topic, partition, ordered);
        if (error == Errors.NONE) {
          passed.add(partition);
        } else {
          refusals.add(new WriteRefusal(data, topic, partition.index(), error));
        }
      }
      data.setPartitionData(passed);
    }
    return refusals;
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

  /** The ordered error; without one, that of a batch which has overtaken its producer's first. */
  private Errors keepOrder(TopicImage topic, PartitionProduceData partition, Errors ordered) {
    if (topic.partition(partition.index()) == null
        || !(partition.records() instanceof MemoryRecords records)
        || records.sizeInBytes() < RecordBatch.HEADER_SIZE) {
      return ordered;
    }
    RecordBatch batch = RecordBatch.at(records.buffer(), records.buffer().position());
    Writer writer =
        new Writer(
            new TopicIdPartition(topic.id(), partition.index()),
            batch.producerId(),
            batch.producerEpoch());
    if (batch.baseSequence() != 0) {
      boolean overtakes = ordered == Errors.NONE && awaitingFirst.contains(writer);
      return overtakes ? Errors.OUT_OF_ORDER_SEQUENCE_NUMBER : ordered;
    }
    if (ordered == Errors.NONE) {
      awaitingFirst.remove(writer);
    } else if (batch.hasProducerId()) {
      awaitingFirst.add(writer);
    }
    return ordered;
  }
}
