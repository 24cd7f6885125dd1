package milena.balancer.runtime;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import milena.balancer.core.DiskReport;
import milena.client.BrokerClient;
import milena.common.TopicIdPartition;
import milena.metadata.AnnouncedLogDirs;
import milena.metadata.BrokerImage;
import milena.metadata.ClusterImage;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.protocol.Errors;

/** Asks all active brokers for their disks. */
final class DiskSurvey {
  private static final short VERSION = 4;
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private DiskSurvey() {}

  /** Leaves out the brokers that don't respond. */
  static CompletionStage<Map<Integer, DiskReport>> run(
      BrokerClient brokers, ClusterImage image, Executor executor) {
    Map<Integer, DiskReport> reports = new ConcurrentHashMap<>();
    return CompletableFuture.allOf(
            image.brokers().values().stream()
                .filter(BrokerImage::active)
                .map(
                    broker ->
                        brokers
                            .call(
                                broker.id(),
                                new DescribeLogDirsRequestData().setTopics(null),
                                VERSION,
                                TIMEOUT)
                            .thenAcceptAsync(
                                response ->
                                    reports.put(
                                        broker.id(),
                                        reportIn(
                                            (DescribeLogDirsResponseData) response,
                                            broker.id(),
                                            image)),
                                executor)
                            .toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new))
        .handle((done, failure) -> Map.copyOf(reports));
  }

  private static DiskReport reportIn(
      DescribeLogDirsResponseData response, int broker, ClusterImage image) {
    Errors.forCode(response.errorCode()).maybeThrow();
    List<DiskReport.Directory> online = new ArrayList<>();
    for (var directory : response.results()) {
      Map<TopicIdPartition, Long> sizes = new HashMap<>();
      for (var topic : directory.topics()) {
        for (var partition : topic.partitions()) {
          TopicIdPartition id = image.partitionId(topic.name(), partition.partitionIndex());
          if (id != null && !partition.isFutureKey()) {
            sizes.put(id, partition.partitionSize());
          }
        }
      }
      if (directory.errorCode() == Errors.NONE.code()) {
        boolean isCordoned =
            new AnnouncedLogDirs(image, broker).isCordoned(Path.of(directory.logDir()));
        online.add(
            new DiskReport.Directory(
                directory.totalBytes(), directory.usableBytes(), isCordoned, sizes));
      }
    }
    return new DiskReport(online);
  }
}
