package milena.cli.client;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import milena.kafka.api.data.ReaderPace;
import milena.kafka.api.data.ReaderQuestion;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListOffsetsResponse;

/**
 * Asks partitions' leaders how consumers read them and what holds them up. Kafka's admin client
 * can't carry this question, and only Milena's brokers answer it.
 */
final class ReaderPaces implements AutoCloseable {
  private final BrokerQuestions brokers;
  private final Map<TopicPartition, Node> leaders;

  /**
   * @param settings of a Kafka client
   * @param leaders of the partitions to ask about
   */
  ReaderPaces(Properties settings, Map<TopicPartition, Node> leaders) {
    this.leaders = leaders;
    this.brokers = new BrokerQuestions(settings);
  }

  /** Asks about some consumers; those of other brokers than Milena's are missing. */
  Map<TopicPartition, ReaderPace> ask(Map<TopicPartition, ReaderQuestion> questions) {
    Map<Node, List<TopicPartition>> byLeader = new HashMap<>();
    for (TopicPartition each : questions.keySet()) {
      if (leaders.containsKey(each)) {
        byLeader.computeIfAbsent(leaders.get(each), any -> new ArrayList<>()).add(each);
      }
    }
    Map<TopicPartition, ReaderPace> paces = new HashMap<>();
    byLeader.forEach(
        (leader, partitions) -> {
          try {
            ask(leader, partitions, questions, paces);
          } catch (KafkaException e) {
            // The table shows the offsets without this.
          }
        });
    return paces;
  }

  private void ask(
      Node leader,
      Collection<TopicPartition> partitions,
      Map<TopicPartition, ReaderQuestion> questions,
      Map<TopicPartition, ReaderPace> paces) {
    Map<String, ListOffsetsTopic> topics = new HashMap<>();
    for (TopicPartition each : partitions) {
      topics
          .computeIfAbsent(each.topic(), name -> new ListOffsetsTopic().setName(name))
          .partitions()
          .add(
              questions
                  .get(each)
                  .addTo(
                      new ListOffsetsPartition()
                          .setPartitionIndex(each.partition())
                          .setTimestamp(ListOffsetsRequest.LATEST_TIMESTAMP)));
    }
    ListOffsetsRequest.Builder request =
        ListOffsetsRequest.Builder.forConsumer(true, IsolationLevel.READ_UNCOMMITTED)
            .setTargetTimes(List.copyOf(topics.values()));
    ListOffsetsResponse response =
        (ListOffsetsResponse) brokers.ask(leader, request, brokers.timeoutMs());
    for (ListOffsetsTopicResponse topic : response.topics()) {
      for (ListOffsetsPartitionResponse answer : topic.partitions()) {
        ReaderPace.in(answer)
            .ifPresent(
                pace -> paces.put(new TopicPartition(topic.name(), answer.partitionIndex()), pace));
      }
    }
  }

  @Override
  public void close() {
    brokers.close();
  }
}
