package milena.tiering.store.plugin;

import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import milena.log.ClosedSegment;
import milena.log.segment.LeaderEpochs;
import milena.tiering.core.StoredSegment;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentId;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState;

/** Converts between Kafka's {@code RemoteLogSegmentMetadata} and Milena's values. */
final class SegmentRecords {
  private SegmentRecords() {}

  /** The record of an upload that begins now. */
  static RemoteLogSegmentMetadata started(
      RemoteLogSegmentId id, ClosedSegment segment, boolean hasAborted, int brokerId)
      throws IOException {
    Map<Integer, Long> epochs = new TreeMap<>();
    for (LeaderEpochs.Start start : segment.epochs().startingAt(segment.baseOffset()).starts()) {
      epochs.put(start.epoch(), start.offset());
    }
    if (epochs.isEmpty()) {
      throw new IOException("the segment has no leader epoch");
    }
    return new RemoteLogSegmentMetadata(
        id,
        segment.baseOffset(),
        segment.nextOffset() - 1,
        segment.newestMs(),
        brokerId,
        System.currentTimeMillis(),
        segment.sizeInBytes(),
        epochs,
        !hasAborted);
  }

  static boolean isCopied(RemoteLogSegmentMetadata segment) {
    return segment.state() == RemoteLogSegmentState.COPY_SEGMENT_FINISHED;
  }

  /**
   * Converts Kafka's metadata, which lacks the transactions aborted in later segments and the epoch
   * of the upload. The segment's last epoch replaces the latter.
   */
  static StoredSegment stored(RemoteLogSegmentMetadata segment) {
    LeaderEpochs epochs = epochs(segment);
    return new StoredSegment(
        id(segment),
        segment.startOffset(),
        segment.endOffset() + 1,
        segment.maxTimestampMs(),
        segment.segmentSizeInBytes(),
        epochs.checksum(segment.startOffset(), segment.endOffset() + 1),
        true,
        epochs.latest());
  }

  static LeaderEpochs epochs(RemoteLogSegmentMetadata segment) {
    LeaderEpochs epochs = LeaderEpochs.EMPTY;
    for (Map.Entry<Integer, Long> start : segment.segmentLeaderEpochs().entrySet()) {
      epochs = epochs.with(start.getKey(), start.getValue());
    }
    return epochs;
  }

  static String id(RemoteLogSegmentMetadata segment) {
    return segment.remoteLogSegmentId().id().toString();
  }

  /** For operators. */
  static String name(RemoteLogSegmentMetadata segment) {
    return "%s/%d-%s"
        .formatted(segment.topicIdPartition().topicPartition(), segment.startOffset(), id(segment));
  }
}
