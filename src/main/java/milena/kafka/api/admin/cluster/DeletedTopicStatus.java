package milena.kafka.api.admin.cluster;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import milena.common.TopicIdPartition;
import milena.metadata.ClusterImage;
import milena.metadata.DeletedAssignment;
import milena.metadata.DeletedTopic;
import org.apache.kafka.common.Uuid;

/**
 * Describes what one broker has of a deleted topic. Field names are part of the wire format.
 *
 * @param name null if the grace period has ended, but the files are not erased yet
 * @param hasFiles whether this broker has any records that it will erase by itself
 * @param complete the partitions whose files it has with all committed records
 * @param leftovers the files that may have records, and that only an operator deletes; null before
 *     release 0.8
 */
public record DeletedTopicStatus(
    String id,
    String name,
    long deletedMs,
    int partitions,
    boolean tiered,
    boolean hasFiles,
    List<Integer> complete,
    List<String> leftovers) {

  /**
   * @param onDisk the replicas whose files the broker has, whether open or kept
   * @param withRemains the topics with records in other files
   */
  static List<DeletedTopicStatus> all(
      ClusterImage image,
      int brokerId,
      Set<TopicIdPartition> onDisk,
      Set<Uuid> withRemains,
      Function<Uuid, List<String>> leftovers) {
    Set<Uuid> withFiles = new HashSet<>(withRemains);
    onDisk.forEach(replica -> withFiles.add(replica.topicId()));
    List<DeletedTopicStatus> all = new ArrayList<>();
    for (DeletedTopic topic : DeletedTopic.all(image)) {
      List<DeletedAssignment.Replicas> replicas =
          topic.assignment().map(DeletedAssignment::partitions).orElse(List.of());
      List<Integer> complete =
          IntStream.range(0, replicas.size())
              .filter(i -> replicas.get(i).complete().contains(brokerId))
              .filter(i -> onDisk.contains(new TopicIdPartition(topic.id(), i)))
              .boxed()
              .toList();
      all.add(
          new DeletedTopicStatus(
              topic.id().toString(),
              topic.name(),
              topic.deletedMs(),
              topic.partitions(),
              topic.isTiered(),
              withFiles.remove(topic.id()),
              complete,
              leftovers.apply(topic.id())));
    }
    withFiles.removeIf(id -> image.topic(id) != null);
    withFiles.forEach(
        id ->
            all.add(
                new DeletedTopicStatus(
                    id.toString(), null, 0, 0, false, true, List.of(), List.of())));
    return all;
  }
}
