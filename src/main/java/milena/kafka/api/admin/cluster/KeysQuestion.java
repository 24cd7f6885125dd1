package milena.kafka.api.admin.cluster;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.RequestContext;
import milena.metadata.ImageSource;
import milena.metadata.keys.KeyStatus;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData.DescribableLogDirTopicCollection;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/**
 * Asks a broker which encryption keys the cluster needs. Like {@link ProblemsQuestion}, it is a tag
 * in DescribeLogDirs; the response's tag has a {@link KeyStatus} in JSON.
 *
 * @param next serves the requests without the tag
 */
public record KeysQuestion(ApiHandler<DescribeLogDirsRequestData> next, ImageSource images)
    implements ApiHandler<DescribeLogDirsRequestData> {
  private static final int TAG = ProblemsQuestion.TAG + 10;

  public static DescribeLogDirsRequestData request() {
    DescribeLogDirsRequestData request =
        new DescribeLogDirsRequestData().setTopics(new DescribableLogDirTopicCollection());
    request.unknownTaggedFields().add(new RawTaggedField(TAG, new byte[0]));
    return request;
  }

  /** Empty from Apache Kafka and from earlier releases. */
  public static Optional<KeyStatus> in(DescribeLogDirsResponseData response) throws IOException {
    Optional<RawTaggedField> tag = tag(response);
    return tag.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new ObjectMapper()
                .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                .readValue(tag.get().data(), KeyStatus.class));
  }

  private static Optional<RawTaggedField> tag(ApiMessage message) {
    return message.unknownTaggedFields().stream().filter(field -> field.tag() == TAG).findFirst();
  }

  @Override
  public CompletionStage<? extends ApiMessage> handle(
      RequestContext context, DescribeLogDirsRequestData request) {
    if (tag(request).isEmpty()) {
      return next.handle(context, request);
    }
    DescribeLogDirsResponseData response = new DescribeLogDirsResponseData();
    try {
      byte[] json = new ObjectMapper().writeValueAsBytes(KeyStatus.of(images.current()));
      response.unknownTaggedFields().add(new RawTaggedField(TAG, json));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return CompletableFuture.completedFuture(response);
  }
}
