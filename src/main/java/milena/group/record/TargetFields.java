package milena.group.record;

import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import milena.common.Encoding;
import milena.common.TopicIdPartition;
import milena.group.modern.ModernEvent.TargetEpoch;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Readable;
import org.apache.kafka.common.protocol.Writable;

/** What the newer kinds of groups store alike about their target assignments. */
final class TargetFields {
  private static final int COMPUTED_TAG = 0;

  private TargetFields() {}

  static void writeEpoch(Writable out, TargetEpoch target) {
    out.writeInt(target.epoch());
    out.writeUnsignedVarint(target.computedMs() == 0 ? 0 : 1);
    if (target.computedMs() != 0) {
      Encoding.writeTag(out, COMPUTED_TAG, tag -> tag.writeLong(target.computedMs()));
    }
  }

  static TargetEpoch readEpoch(Readable in) {
    int epoch = in.readInt();
    long[] computedMs = new long[1];
    Encoding.readTags(
        in,
        (tag, content) -> {
          if (tag == COMPUTED_TAG) {
            computedMs[0] = content.readLong();
          }
        });
    return new TargetEpoch(epoch, computedMs[0]);
  }

  /** Writes partitions by topic, in order. */
  static void writePartitions(Writable out, Set<TopicIdPartition> partitions) {
    Map<Uuid, Set<Integer>> topics = new TreeMap<>();
    for (TopicIdPartition each : partitions) {
      topics.computeIfAbsent(each.topicId(), id -> new TreeSet<>()).add(each.partition());
    }
    Encoding.writeArray(
        out,
        topics.entrySet(),
        (each, topic) -> {
          each.writeUuid(topic.getKey());
          Encoding.writeArray(each, topic.getValue(), Writable::writeInt);
          each.writeUnsignedVarint(0);
        });
  }

  static Set<TopicIdPartition> readPartitions(Readable in) {
    Set<TopicIdPartition> partitions = new HashSet<>();
    for (int topics = in.readUnsignedVarint() - 1; topics > 0; topics--) {
      Uuid topic = in.readUuid();
      Encoding.readArray(in, Readable::readInt)
          .forEach(each -> partitions.add(new TopicIdPartition(topic, each)));
      Encoding.skipTags(in);
    }
    return partitions;
  }
}
