package milena.kafka.api;

import java.util.Objects;
import milena.metadata.ClusterImage;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.MetadataRequestData;

/**
 * Limits the topics of a Metadata request that don't exist or are repeated. Kafka's list of topics
 * in the answer takes the square of its length to fill if names have equal hashes, as the missing
 * names of unknown ids do.
 */
public final class UnknownTopics {
  public static final int MAX = 32_768;

  private UnknownTopics() {}

  /**
   * @throws ConnectionClosing beyond the limit
   */
  public static void requireFew(MetadataRequestData request, ClusterImage image) {
    if (request.topics() == null || request.topics().size() <= MAX) {
      return;
    }
    long known =
        request.topics().stream()
            .map(
                topic ->
                    topic.topicId().equals(Uuid.ZERO_UUID) && topic.name() != null
                        ? image.topic(topic.name())
                        : image.topic(topic.topicId()))
            .filter(Objects::nonNull)
            .map(topic -> topic.id())
            .distinct()
            .count();
    if (request.topics().size() - known > MAX) {
      throw new ConnectionClosing(
          "its Metadata request has more than " + MAX + " unknown or repeated topics");
    }
  }
}
