package milena.kafka.api.admin.cluster;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import milena.common.Problem;
import milena.common.Problems;
import milena.common.TaggedField;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.RequestContext;
import milena.log.disk.DiskEncryption;
import milena.metadata.ImageSource;
import milena.metadata.keys.KeyStatus;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData.DescribableLogDirTopicCollection;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsResult;

/**
 * Extends DescribeLogDirs, from version 2, with queries for health problems, key status and disk
 * encryption. That API works without a controller and requires DESCRIBE on the cluster. A response
 * has a {@link TaggedField} only on request, because some clients fail on unknown tags.
 *
 * @param directories serves the requests for log directories
 */
public record LogDirsQueries(
    DescribeLogDirsHandler directories, Problems problems, ImageSource images)
    implements ApiHandler<DescribeLogDirsRequestData> {
  /** Builds a request with only this query. */
  public static DescribeLogDirsRequestData request(TaggedField query) {
    return query.put(
        new DescribeLogDirsRequestData().setTopics(new DescribableLogDirTopicCollection()));
  }

  /** Returns the reported problems. Apache Kafka and earlier releases report none. */
  public static List<Problem> problemsIn(DescribeLogDirsResponseData response) {
    byte[] lines = TaggedField.PROBLEMS.get(response);
    return lines == null ? List.of() : Problem.decode(new String(lines, StandardCharsets.UTF_8));
  }

  /** Empty from Apache Kafka and from earlier releases. */
  public static Optional<KeyStatus> keyStatusIn(DescribeLogDirsResponseData response)
      throws IOException {
    byte[] json = TaggedField.KEY_STATUS.get(response);
    return json == null
        ? Optional.empty()
        : Optional.of(
            new ObjectMapper()
                .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                .readValue(json, KeyStatus.class));
  }

  /** Returns a directory's status, which is UNKNOWN if an earlier release responded. */
  public static DiskEncryption encryptionOf(DescribeLogDirsResult directory) {
    byte[] number = TaggedField.DISK_ENCRYPTION.get(directory);
    return Arrays.stream(DiskEncryption.values())
        .filter(disk -> Arrays.equals(number, new byte[] {(byte) disk.number()}))
        .findAny()
        .orElse(DiskEncryption.UNKNOWN);
  }

  @Override
  public CompletionStage<DescribeLogDirsResponseData> handle(
      RequestContext context, DescribeLogDirsRequestData request) {
    DescribeLogDirsResponseData response = new DescribeLogDirsResponseData();
    if (TaggedField.KEY_STATUS.isIn(request)) {
      TaggedField.KEY_STATUS.put(response, keyStatusJson());
    } else if (TaggedField.PROBLEMS.isIn(request)) {
      byte[] lines = Problem.encode(problems.all()).getBytes(StandardCharsets.UTF_8);
      TaggedField.PROBLEMS.put(response, lines);
    } else {
      return directories.handle(context, request);
    }
    return CompletableFuture.completedFuture(response);
  }

  private byte[] keyStatusJson() {
    try {
      return new ObjectMapper().writeValueAsBytes(KeyStatus.of(images.current()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
