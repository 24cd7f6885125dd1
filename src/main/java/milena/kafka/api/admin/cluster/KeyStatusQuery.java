package milena.kafka.api.admin.cluster;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import milena.common.TaggedField;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.RequestContext;
import milena.metadata.ImageSource;
import milena.metadata.keys.KeyStatus;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData.DescribableLogDirTopicCollection;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Queries which encryption keys the cluster needs. Like {@link ProblemsQuery}, it uses a tagged
 * field in DescribeLogDirs. The response carries a {@link KeyStatus} as JSON.
 *
 * @param next serves the requests without the tag
 */
public record KeyStatusQuery(ApiHandler<DescribeLogDirsRequestData> next, ImageSource images)
    implements ApiHandler<DescribeLogDirsRequestData> {
  public static DescribeLogDirsRequestData request() {
    return TaggedField.KEY_STATUS.put(
        new DescribeLogDirsRequestData().setTopics(new DescribableLogDirTopicCollection()));
  }

  /** Empty from Apache Kafka and from earlier releases. */
  public static Optional<KeyStatus> in(DescribeLogDirsResponseData response) throws IOException {
    byte[] json = TaggedField.KEY_STATUS.get(response);
    return json == null
        ? Optional.empty()
        : Optional.of(
            new ObjectMapper()
                .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                .readValue(json, KeyStatus.class));
  }

  @Override
  public CompletionStage<? extends ApiMessage> handle(
      RequestContext context, DescribeLogDirsRequestData request) {
    if (!TaggedField.KEY_STATUS.isIn(request)) {
      return next.handle(context, request);
    }
    DescribeLogDirsResponseData response = new DescribeLogDirsResponseData();
    try {
      byte[] json = new ObjectMapper().writeValueAsBytes(KeyStatus.of(images.current()));
      TaggedField.KEY_STATUS.put(response, json);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return CompletableFuture.completedFuture(response);
  }
}
