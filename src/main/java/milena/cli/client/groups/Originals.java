package milena.cli.client.groups;

import static milena.cli.client.Results.await;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import milena.cli.client.ClusterOptions;
import milena.cli.client.OffsetQueries;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;

/**
 * Finds the original records that dead-letter records refer to. Share groups read uncommitted
 * records by default, so such a record may belong to a transaction that is aborted or still open.
 */
final class Originals implements AutoCloseable {
  /** What the source partition has at the offset. */
  sealed interface Original {}

  record Committed(ConsumerRecord<byte[], byte[]> record) implements Original {}

  enum Unavailable implements Original {
    GONE,
    ABORTED,
    /** At or after the last stable offset. */
    UNDECIDED
  }

  private record Ends(long stable, long all) {}

  private final Admin admin;
  private final SeekingConsumer committed;
  private final SeekingConsumer uncommitted;
  private final Map<TopicPartition, Ends> ends = new HashMap<>();

  Originals(ClusterOptions cluster, Admin admin) {
    this.admin = admin;
    this.committed = new SeekingConsumer(cluster, IsolationLevel.READ_COMMITTED);
    this.uncommitted = new SeekingConsumer(cluster, IsolationLevel.READ_UNCOMMITTED);
  }

  /**
   * @throws org.apache.kafka.common.KafkaException when the partition can't be read in time
   */
  Original find(DeadLetter dead) {
    Ends end = ends.computeIfAbsent(dead.source(), this::endsOf);
    long offset = dead.sourceOffset();
    if (offset >= end.all()) {
      return Unavailable.GONE;
    } else if (offset >= end.stable()) {
      return Unavailable.UNDECIDED;
    }
    ConsumerRecord<byte[], byte[]> found = committed.first(dead.source(), offset, offset + 1);
    if (found != null) {
      return dead.mayBeAbout(found) ? new Committed(found) : Unavailable.GONE;
    }
    ConsumerRecord<byte[], byte[]> hidden = uncommitted.first(dead.source(), offset, offset + 1);
    return hidden != null && dead.mayBeAbout(hidden) ? Unavailable.ABORTED : Unavailable.GONE;
  }

  /** Reads the end offset first, so that new records don't look like an open transaction. */
  private Ends endsOf(TopicPartition partition) {
    long all = OffsetQueries.ends(admin, List.of(partition)).get(partition);
    ListOffsetsOptions stable = new ListOffsetsOptions(IsolationLevel.READ_COMMITTED);
    var offsets = admin.listOffsets(Map.of(partition, OffsetSpec.latest()), stable);
    return new Ends(await(offsets.partitionResult(partition)).offset(), all);
  }

  @Override
  public void close() {
    committed.close();
    uncommitted.close();
  }
}
