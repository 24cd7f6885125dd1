package milena.streams.share;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import milena.common.Keyed;
import milena.common.TopicIdPartition;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData.AcknowledgePartition;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData.AcknowledgeTopic;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData.AcknowledgeTopicCollection;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData.AcknowledgementBatch;

/** Collects the acknowledgements of one ShareAcknowledge request. */
final class Acknowledgements {
  /** The protocol's type for offsets without a record, which {@code AcknowledgeType} lacks. */
  private static final byte GAP = 0;

  /**
   * @param lock null for a gap
   */
  private record Range(long last, byte type, RecordLock lock) {}

  private final Map<TopicIdPartition, TreeMap<Long, Range>> ranges = new HashMap<>();

  void add(RecordLock lock, byte type) {
    Range expired = of(lock.partition).put(lock.offset, new Range(lock.offset, type, lock));
    if (expired != null && expired.lock != null) {
      expired.lock.result.complete(false); // the record was delivered again meanwhile
    }
  }

  void addGap(TopicIdPartition partition, long first, long last) {
    of(partition).put(first, new Range(last, GAP, null));
  }

  private TreeMap<Long, Range> of(TopicIdPartition partition) {
    return ranges.computeIfAbsent(partition, first -> new TreeMap<>());
  }

  boolean isEmpty() {
    return ranges.isEmpty();
  }

  /** Removes a partition's acknowledgements, and returns their locks. */
  List<RecordLock> take(TopicIdPartition partition) {
    TreeMap<Long, Range> taken = ranges.remove(partition);
    return taken == null
        ? List.of()
        : taken.values().stream().map(Range::lock).filter(lock -> lock != null).toList();
  }

  /** Forgets all acknowledgements, whose records may be delivered again. */
  void lose() {
    for (TopicIdPartition partition : List.copyOf(ranges.keySet())) {
      take(partition).forEach(lock -> lock.result.complete(false));
    }
  }

  AcknowledgeTopicCollection topics() {
    AcknowledgeTopicCollection topics = new AcknowledgeTopicCollection();
    TopicIdPartition.byTopic(ranges.keySet())
        .forEach(
            (id, indexes) -> {
              AcknowledgeTopic topic = new AcknowledgeTopic().setTopicId(id);
              for (int index : indexes) {
                Keyed.add(
                    topic.partitions(),
                    new AcknowledgePartition()
                        .setPartitionIndex(index)
                        .setAcknowledgementBatches(
                            batches(ranges.get(new TopicIdPartition(id, index)))));
              }
              Keyed.add(topics, topic);
            });
    return topics;
  }

  /** Joins adjacent offsets of one type. */
  private static List<AcknowledgementBatch> batches(TreeMap<Long, Range> ranges) {
    List<AcknowledgementBatch> batches = new ArrayList<>();
    AcknowledgementBatch last = null;
    for (Map.Entry<Long, Range> each : ranges.entrySet()) {
      Range range = each.getValue();
      if (last == null
          || last.lastOffset() + 1 != each.getKey()
          || last.acknowledgeTypes().get(0) != range.type) {
        last =
            new AcknowledgementBatch()
                .setFirstOffset(each.getKey())
                .setAcknowledgeTypes(List.of(range.type));
        batches.add(last);
      }
      last.setLastOffset(range.last);
    }
    return batches;
  }
}
