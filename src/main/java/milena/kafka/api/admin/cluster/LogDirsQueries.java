package milena.kafka.api.admin.cluster;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import milena.broker.partition.ReplicaDirectory;
import milena.common.Problem;
import milena.common.Problems;
import milena.common.TaggedField;
import milena.common.TopicIdPartition;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.RequestContext;
import milena.log.disk.DiskEncryption;
import milena.metadata.ImageSource;
import milena.metadata.keys.KeyStatus;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData.DescribableLogDirTopicCollection;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsResult;

/**
 * Extends DescribeLogDirs, from version 2, with queries for health problems, key status, deleted
 * topics and disk encryption. That API works without a controller and requires DESCRIBE on the
 * cluster. A response has a {@link TaggedField} only on request, because some clients fail on
 * unknown tags.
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

  /** Returns the reported problems. Apache Kafka reports none. */
  public static List<Problem> problemsIn(DescribeLogDirsResponseData response) {
    byte[] lines = TaggedField.PROBLEMS.get(response);
    return lines == null ? List.of() : Problem.decode(new String(lines, StandardCharsets.UTF_8));
  }

  /** Empty from Apache Kafka. */
  public static Optional<KeyStatus> keyStatusIn(DescribeLogDirsResponseData response)
      throws IOException {
    return fromJson(TaggedField.KEY_STATUS.get(response), KeyStatus.class);
  }

  /** Empty from Apache Kafka. */
  public static Optional<List<DeletedTopicStatus>> deletedTopicsIn(
      DescribeLogDirsResponseData response) throws IOException {
    return fromJson(TaggedField.DELETED_TOPICS.get(response), DeletedTopicStatus[].class)
        .map(List::of);
  }

  private static <T> Optional<T> fromJson(byte[] json, Class<T> type) throws IOException {
    return json == null
        ? Optional.empty()
        : Optional.of(
            new ObjectMapper()
                .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                .readValue(json, type));
  }

  /** Returns a directory's status, which is UNKNOWN from Apache Kafka. */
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
      TaggedField.KEY_STATUS.put(response, toJson(KeyStatus.of(images.current())));
    } else if (TaggedField.DELETED_TOPICS.isIn(request)) {
      return CompletableFuture.supplyAsync(
          () -> TaggedField.DELETED_TOPICS.put(response, toJson(deletedTopics())));
    } else if (TaggedField.PROBLEMS.isIn(request)) {
      byte[] lines = Problem.encode(problems.all()).getBytes(StandardCharsets.UTF_8);
      TaggedField.PROBLEMS.put(response, lines);
    } else {
      return directories.handle(context, request);
    }
    return CompletableFuture.completedFuture(response);
  }

  /** Blocks. The open replicas come first, because they may be closing just now. */
  private List<DeletedTopicStatus> deletedTopics() {
    Set<TopicIdPartition> onDisk = new HashSet<>();
    directories.registry().all().forEach(replica -> onDisk.add(replica.id()));
    Set<Uuid> withRemains = new HashSet<>();
    Map<Uuid, List<String>> leftovers = new HashMap<>();
    for (ReplicaDirectory each : directories.directories()) {
      onDisk.addAll(each.deleted().onDisk());
      try {
        withRemains.addAll(each.topicsWithRemains());
        each.addLeftovers(leftovers);
      } catch (IOException e) {
        leftovers.computeIfAbsent(Uuid.ZERO_UUID, any -> new ArrayList<>()).add(each.toString());
      }
    }
    return DeletedTopicStatus.all(
        images.current(),
        problems.nodeId(),
        onDisk,
        withRemains,
        id ->
            Stream.of(id, Uuid.ZERO_UUID)
                .flatMap(topic -> leftovers.getOrDefault(topic, List.of()).stream())
                .map(path -> path + " on broker " + problems.nodeId())
                .toList());
  }

  private static byte[] toJson(Object value) {
    try {
      return new ObjectMapper().writeValueAsBytes(value);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
