package milena.http.console;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.IntStream;
import milena.client.BrokerClient;
import milena.common.Keyed;
import milena.common.TaggedField;
import milena.kafka.api.Responses;
import milena.kafka.api.share.group.LostDeadLetters;
import milena.lag.ClusterOffsets;
import milena.lag.GroupSurvey;
import milena.metadata.BrokerImage;
import milena.metadata.ClusterImage;
import milena.metadata.TopicImage;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData.DescribableLogDirTopic;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeQuorumRequestData;
import org.apache.kafka.common.message.DescribeQuorumRequestData.PartitionData;
import org.apache.kafka.common.message.DescribeQuorumRequestData.TopicData;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.protocol.Errors;

/** Sends requests to brokers and waits for the responses, on the console's own threads. */
public final class BrokerQueries {
  /** A page with a gap is better than one that comes late. */
  private static final Duration SHORT_TIMEOUT = Duration.ofSeconds(3);

  private static final short DIRECTORIES_VERSION = 4;
  private static final short QUORUM_VERSION = 2;

  private BrokerQueries() {}

  /** The brokers that are up, by ascending id. */
  public static List<Integer> live(ClusterImage image) {
    return image.brokers().values().stream()
        .filter(broker -> !broker.fenced())
        .map(BrokerImage::id)
        .sorted()
        .toList();
  }

  /** Asks several brokers at the same time. Those that fail are left out. */
  static <R> Map<Integer, R> each(
      Collection<Integer> brokers, Function<Integer, CompletionStage<R>> ask) {
    Map<Integer, R> responses =
        Responses.byKey(brokers, broker -> ask.apply(broker).exceptionally(failure -> null)).join();
    responses.values().removeIf(Objects::isNull);
    return responses;
  }

  /**
   * The log directories of the brokers that respond.
   *
   * @param topics whose replicas are listed; null for all
   */
  static Map<Integer, DescribeLogDirsResponseData> directories(
      ClusterAccess cluster, Collection<Integer> brokers, List<TopicImage> topics) {
    return each(
        brokers,
        broker ->
            withShortTimeout(cluster)
                .call(broker, directoriesRequest(topics), DIRECTORIES_VERSION)
                .thenApply(DescribeLogDirsResponseData.class::cast));
  }

  private static DescribeLogDirsRequestData directoriesRequest(List<TopicImage> topics) {
    DescribeLogDirsRequestData request =
        TaggedField.DISK_ENCRYPTION.put(new DescribeLogDirsRequestData());
    if (topics == null) {
      return request.setTopics(null);
    }
    for (TopicImage topic : topics) {
      List<Integer> all = IntStream.range(0, topic.partitions().size()).boxed().toList();
      Keyed.add(
          request.topics(), new DescribableLogDirTopic().setTopic(topic.name()).setPartitions(all));
    }
    return request;
  }

  /** Fetches the followers' progress in some partitions of a topic from their leaders. */
  static Collection<DescribeQuorumResponseData> followers(
      ClusterAccess cluster, String topic, Map<Integer, List<Integer>> byLeader) {
    return each(
            byLeader.keySet(),
            leader ->
                withShortTimeout(cluster)
                    .call(leader, quorumRequest(topic, byLeader.get(leader)), QUORUM_VERSION)
                    .thenApply(DescribeQuorumResponseData.class::cast))
        .values();
  }

  private static DescribeQuorumRequestData quorumRequest(String topic, List<Integer> partitions) {
    TopicData requested = new TopicData().setTopicName(topic);
    partitions.forEach(
        index -> requested.partitions().add(new PartitionData().setPartitionIndex(index)));
    return new DescribeQuorumRequestData().setTopics(List.of(requested));
  }

  /** Asks the cluster for offsets. Brokers that fail or are too slow are left out. */
  static ClusterOffsets offsets(ClusterAccess cluster) {
    return new ClusterOffsets(withShortTimeout(cluster), cluster::image);
  }

  /** Asks the cluster about groups, in the same way. */
  static GroupSurvey groups(ClusterAccess cluster) {
    return new GroupSurvey(withShortTimeout(cluster), offsets(cluster));
  }

  /** How many dead-letter records of a share group the brokers that respond have given up. */
  static long lostDeadLetters(ClusterAccess cluster, String group) {
    return one(LostDeadLetters.of(group, live(cluster.image()), withShortTimeout(cluster)));
  }

  public static BrokerClient withShortTimeout(ClusterAccess cluster) {
    return cluster.withDefaultTimeout(SHORT_TIMEOUT);
  }

  /** Waits for one response, and fails with Kafka's reason. */
  @SuppressWarnings("unchecked")
  public static <R> R one(CompletionStage<?> response) {
    try {
      return (R) response.toCompletableFuture().copy().orTimeout(10, TimeUnit.SECONDS).join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof HttpFailure failure) {
        throw failure;
      }
      Errors error = Errors.forException(e.getCause());
      throw HttpFailure.of(
          error, error == Errors.UNKNOWN_SERVER_ERROR ? null : e.getCause().getMessage());
    }
  }
}
