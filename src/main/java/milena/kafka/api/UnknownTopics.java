package milena.kafka.api;

import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import milena.metadata.ClusterImage;
import milena.metadata.TopicImage;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;

/**
 * Limits the unknown or repeated topics in a request that describes topics. Kafka's collection of
 * topics in the response takes quadratic time to fill if names have equal hashes, as the missing
 * names of unknown ids do.
 */
public final class UnknownTopics {
  public static final int MAX = 32_768;

  private UnknownTopics() {}

  /**
   * @throws ConnectionClosing beyond the limit
   */
  public static void requireFew(MetadataRequestData request, ClusterImage image) {
    if (request.topics() != null) {
      requireFew(
          request.topics(),
          topic ->
              topic.topicId().equals(Uuid.ZERO_UUID) && topic.name() != null
                  ? image.topic(topic.name())
                  : image.topic(topic.topicId()));
    }
  }

  /**
   * @throws ConnectionClosing beyond the limit
   */
  public static void requireFew(DescribeTopicPartitionsRequestData request, ClusterImage image) {
    requireFew(request.topics(), topic -> image.topic(topic.name()));
  }

  private static <T> void requireFew(List<T> topics, Function<T, TopicImage> find) {
    if (topics.size() <= MAX) {
      return;
    }
    long known =
        topics.stream().map(find).filter(Objects::nonNull).map(TopicImage::id).distinct().count();
    if (topics.size() - known > MAX) {
      throw new ConnectionClosing(
          "its request has more than " + MAX + " unknown or repeated topics");
    }
  }
}
