package milena.kafka.api.admin.cluster;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import milena.common.Problem;
import milena.common.Problems;
import milena.common.TaggedField;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.RequestContext;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData.DescribableLogDirTopicCollection;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Queries a broker for the health problems of all nodes. The query is a tagged field in
 * DescribeLogDirs, because that API works without a controller and requires DESCRIBE on the
 * cluster. Brokers that don't know the tag ignore it.
 *
 * @param directories serves the requests without the tag
 */
public record ProblemsQuery(DescribeLogDirsHandler directories, Problems problems)
    implements ApiHandler<DescribeLogDirsRequestData> {
  /** Builds the request, which needs version 2 or later. */
  public static DescribeLogDirsRequestData request() {
    return TaggedField.PROBLEMS.put(
        new DescribeLogDirsRequestData().setTopics(new DescribableLogDirTopicCollection()));
  }

  /** Returns the reported problems. Apache Kafka and earlier releases report none. */
  public static List<Problem> in(DescribeLogDirsResponseData response) {
    byte[] lines = TaggedField.PROBLEMS.get(response);
    return lines == null ? List.of() : Problem.decode(new String(lines, StandardCharsets.UTF_8));
  }

  @Override
  public CompletionStage<? extends ApiMessage> handle(
      RequestContext context, DescribeLogDirsRequestData request) {
    if (!TaggedField.PROBLEMS.isIn(request)) {
      return directories.handle(context, request);
    }
    DescribeLogDirsResponseData response = new DescribeLogDirsResponseData();
    byte[] lines = Problem.encode(problems.all()).getBytes(StandardCharsets.UTF_8);
    TaggedField.PROBLEMS.put(response, lines);
    return CompletableFuture.completedFuture(response);
  }
}
