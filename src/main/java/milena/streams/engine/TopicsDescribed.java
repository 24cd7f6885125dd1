package milena.streams.engine;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/** Topic metadata in the form that Kafka's assignors need. */
final class TopicsDescribed {
  private TopicsDescribed() {}

  /** Looks up these topics; missing ones are left out. */
  static CompletableFuture<Cluster> by(TopicDirectory directory, Collection<String> names) {
    return partitions(directory, names)
        .thenApply(
            all -> {
              Set<Node> leaders = new HashSet<>();
              all.stream()
                  .map(PartitionInfo::leader)
                  .filter(Objects::nonNull)
                  .forEach(leaders::add);
              return new Cluster(null, leaders, all, Set.of(), Set.of());
            });
  }

  /** The partitions of those topics that exist. */
  static CompletableFuture<List<PartitionInfo>> partitions(
      TopicDirectory directory, Collection<String> names) {
    List<CompletableFuture<Topic>> asked = new ArrayList<>();
    for (String name : names) {
      asked.add(
          directory
              .renew(name)
              .handle(
                  (found, failure) -> {
                    boolean isMissing =
                        failure != null
                            && Calls.cause(failure) instanceof UnknownTopicOrPartitionException;
                    if (failure != null && !isMissing) {
                      throw Calls.cause(failure);
                    }
                    return found;
                  })
              .toCompletableFuture());
    }
    return CompletableFuture.allOf(asked.toArray(CompletableFuture[]::new))
        .thenApply(
            all -> {
              List<PartitionInfo> partitions = new ArrayList<>();
              for (CompletableFuture<Topic> each : asked) {
                Topic topic = each.join();
                if (topic != null) {
                  partitions.addAll(topic.cluster().partitionsForTopic(topic.name()));
                }
              }
              return partitions;
            });
  }

  /** How many partitions each topic has. */
  static Map<String, Integer> sizes(Cluster cluster) {
    Map<String, Integer> sizes = new HashMap<>();
    cluster.topics().forEach(topic -> sizes.put(topic, cluster.partitionCountForTopic(topic)));
    return sizes;
  }
}
