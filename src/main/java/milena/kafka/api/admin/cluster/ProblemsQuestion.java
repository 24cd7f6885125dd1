package milena.kafka.api.admin.cluster;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import milena.common.Problem;
import milena.common.Problems;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.RequestContext;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData.DescribableLogDirTopicCollection;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/**
 * Asks a broker for the problems of all nodes. The question is a tag in DescribeLogDirs: brokers
 * answer that without a controller, to those who may describe the cluster, and ignore a tag that
 * they don't know.
 *
 * @param directories serves the requests without the tag
 */
public record ProblemsQuestion(DescribeLogDirsHandler directories, Problems problems)
    implements ApiHandler<DescribeLogDirsRequestData> {
  static final int TAG = 10_000;

  /** The question, for version 2 and later. */
  public static DescribeLogDirsRequestData request() {
    DescribeLogDirsRequestData request =
        new DescribeLogDirsRequestData().setTopics(new DescribableLogDirTopicCollection());
    request.unknownTaggedFields().add(new RawTaggedField(TAG, new byte[0]));
    return request;
  }

  /** The answer; none of Apache Kafka and of earlier releases. */
  public static List<Problem> in(DescribeLogDirsResponseData response) {
    return tag(response)
        .map(field -> Problem.decode(new String(field.data(), StandardCharsets.UTF_8)))
        .orElse(List.of());
  }

  private static Optional<RawTaggedField> tag(ApiMessage message) {
    return message.unknownTaggedFields().stream().filter(field -> field.tag() == TAG).findFirst();
  }

  @Override
  public CompletionStage<? extends ApiMessage> handle(
      RequestContext context, DescribeLogDirsRequestData request) {
    if (tag(request).isEmpty()) {
      return directories.handle(context, request);
    }
    DescribeLogDirsResponseData response = new DescribeLogDirsResponseData();
    byte[] lines = Problem.encode(problems.all()).getBytes(StandardCharsets.UTF_8);
    response.unknownTaggedFields().add(new RawTaggedField(TAG, lines));
    return CompletableFuture.completedFuture(response);
  }
}
