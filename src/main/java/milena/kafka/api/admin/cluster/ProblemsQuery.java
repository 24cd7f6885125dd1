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
 * Asks a broker for the problems of all nodes. The question is a tag in DescribeLogDirs: brokers
 * answer that without a controller, to those who may describe the cluster, and ignore a tag that
 * they don't know.
 *
 * @param directories serves the requests without the tag
 */
public record ProblemsQuery(DescribeLogDirsHandler directories, Problems problems)
    implements ApiHandler<DescribeLogDirsRequestData> {
  /** The question, for version 2 and later. */
  public static DescribeLogDirsRequestData request() {
    return TaggedField.PROBLEMS.put(
        new DescribeLogDirsRequestData().setTopics(new DescribableLogDirTopicCollection()));
  }

  /** The answer; none of Apache Kafka and of earlier releases. */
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
