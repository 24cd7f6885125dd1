package milena.kafka.api.admin.cluster;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import milena.broker.partition.PartitionHandle;
import milena.broker.partition.PartitionRegistry;
import milena.broker.partition.PartitionView;
import milena.broker.partition.ReplicaDirectory;
import milena.common.TaggedField;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.RequestContext;
import milena.log.disk.DiskEncryption;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsPartition;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsResult;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsTopic;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles DescribeLogDirs, which returns the replicas and free space of this broker's log
 * directories.
 */
record DescribeLogDirsHandler(
    PartitionRegistry registry,
    List<ReplicaDirectory> directories,
    Predicate<ReplicaDirectory> isCordoned)
    implements ApiHandler<DescribeLogDirsRequestData> {
  DescribeLogDirsHandler {
    directories = List.copyOf(directories);
  }

  /** File system calls may block, so they don't run on the event loop. */
  @Override
  public CompletionStage<DescribeLogDirsResponseData> handle(
      RequestContext context, DescribeLogDirsRequestData request) {
    return CompletableFuture.supplyAsync(() -> respond(request));
  }

  private DescribeLogDirsResponseData respond(DescribeLogDirsRequestData request) {
    Map<ReplicaDirectory, Map<String, DescribeLogDirsTopic>> topics = new HashMap<>();
    Set<TopicPartition> wanted = wanted(request);
    for (PartitionHandle handle : registry.all()) {
      PartitionView view = handle.view();
      if (!handle.isOffline() && (wanted == null || wanted.contains(view.name()))) {
        ReplicaDirectory directory = handle.directory();
        partitions(topics, directory, view).add(partition(view));
        PartitionRegistry.Copy copy = registry.copyOf(handle.id());
        if (copy != null && copy.directory() != directory) {
          partitions(topics, copy.directory(), view).add(copied(view, copy));
        }
      }
    }
    DescribeLogDirsResponseData response = new DescribeLogDirsResponseData();
    for (ReplicaDirectory directory : directories) {
      DescribeLogDirsResult result = describe(directory);
      if (result.errorCode() == Errors.NONE.code()) {
        result.topics().addAll(topics.getOrDefault(directory, Map.of()).values());
        result.setIsCordoned(isCordoned.test(directory));
        if (TaggedField.DISK_ENCRYPTION.isIn(request)) {
          DiskEncryption disk = DiskEncryption.of(directory.path());
          TaggedField.DISK_ENCRYPTION.put(result, (byte) disk.number());
        }
      }
      response.results().add(result);
    }
    return response;
  }

  /** The list for a replica's topic in a directory. */
  private static List<DescribeLogDirsPartition> partitions(
      Map<ReplicaDirectory, Map<String, DescribeLogDirsTopic>> topics,
      ReplicaDirectory directory,
      PartitionView view) {
    return topics
        .computeIfAbsent(directory, any -> new TreeMap<>())
        .computeIfAbsent(view.name().topic(), name -> new DescribeLogDirsTopic().setName(name))
        .partitions();
  }

  private static DescribeLogDirsResult describe(ReplicaDirectory directory) {
    DescribeLogDirsResult result =
        new DescribeLogDirsResult().setLogDir(directory.path().toString());
    return directory
        .space()
        .usage()
        .filter(any -> directory.isOnline())
        .map(usage -> result.setTotalBytes(usage.totalBytes()).setUsableBytes(usage.freeBytes()))
        .orElseGet(() -> result.setErrorCode(Errors.KAFKA_STORAGE_ERROR.code()));
  }

  /** Null for all partitions. */
  private static Set<TopicPartition> wanted(DescribeLogDirsRequestData request) {
    if (request.topics() == null) {
      return null;
    }
    Set<TopicPartition> wanted = new HashSet<>();
    for (DescribeLogDirsRequestData.DescribableLogDirTopic topic : request.topics()) {
      topic.partitions().forEach(i -> wanted.add(new TopicPartition(topic.topic(), i)));
    }
    return wanted;
  }

  private static DescribeLogDirsPartition copied(PartitionView view, PartitionRegistry.Copy copy) {
    return new DescribeLogDirsPartition()
        .setPartitionIndex(view.name().partition())
        .setPartitionSize(copy.sizeInBytes())
        .setOffsetLag(Math.max(view.log().logEndOffset() - copy.logEnd(), 0))
        .setIsFutureKey(true);
  }

  private static DescribeLogDirsPartition partition(PartitionView view) {
    return new DescribeLogDirsPartition()
        .setPartitionIndex(view.name().partition())
        .setPartitionSize(view.log().sizeInBytes())
        .setOffsetLag(Math.max(view.highWatermark() - view.log().logEndOffset(), 0))
        .setIsFutureKey(false);
  }
}
