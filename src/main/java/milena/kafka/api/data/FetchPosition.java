package milena.kafka.api.data;

import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import milena.broker.fetcher.TierFields;
import milena.broker.partition.PartitionView;
import milena.common.OffsetAndEpoch;
import milena.common.OffsetRange;
import milena.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;

/**
 * Holds a client's fetch position in one partition, and the offsets that the client was last sent.
 * It belongs to one request, or to a session whose lock guards it.
 */
final class FetchPosition {
  /** How a request identifies the partition: by topic name below version 13, then by topic id. */
  record Key(String topic, Uuid topicId, int partition) {
    /** The heap that a session needs for the position, with its watch. */
    long bytes() {
      return 400 + 2L * topic.length();
    }
  }

  private static final long UNSENT = -1;

  final Key key;

  /** Whether the partition has changed since its session last read it. */
  final AtomicBoolean changed = new AtomicBoolean();

  /** Null while the session doesn't watch the partition. */
  SessionWatch watch;

  private int currentLeaderEpoch;
  private volatile long fetchOffset; // read by the partition's thread, too
  private int lastFetchedEpoch;
  private int maxBytes;
  private long followerLogStart;
  private boolean skipsCopied;
  private TopicIdPartition id;
  private long sentHighWatermark = UNSENT;
  private long sentLogStart = UNSENT;
  private long sentTieredEnd = -1;
  private OffsetRange sentGap;
  private boolean wasTiered;
  private int knownLeaderEpoch = -1;

  FetchPosition(Key key, FetchPartition wanted) {
    this.key = key;
    moveTo(wanted);
  }

  void moveTo(FetchPartition wanted) {
    // Unlike ListOffsets, Fetch treats every negative epoch as unknown.
    currentLeaderEpoch = Math.max(-1, wanted.currentLeaderEpoch());
    fetchOffset = wanted.fetchOffset();
    lastFetchedEpoch = wanted.lastFetchedEpoch();
    maxBytes = wanted.partitionMaxBytes();
    followerLogStart = wanted.logStartOffset();
    skipsCopied = followerLogStart >= 0 && lastFetchedEpoch < 0 && TierFields.skipsCopied(wanted);
    if (wasTiered) {
      // The follower may have dropped the last response, or forgotten it with its leader epoch.
      sentTieredEnd = Long.MIN_VALUE;
    }
  }

  int currentLeaderEpoch() {
    return currentLeaderEpoch;
  }

  long fetchOffset() {
    return fetchOffset;
  }

  int lastFetchedEpoch() {
    return lastFetchedEpoch;
  }

  /** The end, in this replica's log, of the epoch of the client's last record. */
  OffsetAndEpoch epochEnd(PartitionView view) {
    return view.log().endOffsetForEpoch(lastFetchedEpoch);
  }

  /** Whether a log whose epoch ends there lacks the client's last record. */
  boolean diverges(OffsetAndEpoch end) {
    return lastFetchedEpoch >= 0
        && (end.leaderEpoch() < lastFetchedEpoch || end.offset() < fetchOffset);
  }

  int maxBytes() {
    return maxBytes;
  }

  /** The follower's log start offset; -1 for a consumer. */
  long followerLogStart() {
    return followerLogStart;
  }

  /** Whether an empty follower wants to begin where remote storage ends. */
  boolean skipsCopied() {
    return skipsCopied;
  }

  /** The partition's id in a topic of this id; cached. */
  TopicIdPartition id(Uuid topicId) {
    if (id == null || !id.topicId().equals(topicId)) {
      id = new TopicIdPartition(topicId, key.partition());
    }
    return id;
  }

  /** Whether the client knows these offsets. */
  boolean isSent(long highWatermark, long logStart, long tieredEnd, OffsetRange gap) {
    return sentHighWatermark == highWatermark
        && sentLogStart == logStart
        && sentTieredEnd == tieredEnd
        && Objects.equals(sentGap, gap);
  }

  /** Whether the client knows another high watermark than this. */
  boolean isHighWatermarkOld(long highWatermark) {
    return sentHighWatermark != UNSENT && sentHighWatermark != highWatermark;
  }

  void sent(long highWatermark, long logStart, long tieredEnd, OffsetRange gap) {
    sentHighWatermark = highWatermark;
    sentLogStart = logStart;
    sentTieredEnd = tieredEnd;
    sentGap = gap;
    wasTiered |= tieredEnd >= 0 || gap != null;
  }

  /** Returns true once in each leader epoch. */
  boolean takeFirstOfEpoch() {
    boolean isFirst = knownLeaderEpoch != currentLeaderEpoch;
    knownLeaderEpoch = currentLeaderEpoch;
    return isFirst;
  }

  /** After an error or a divergence, the next response lists the partition in any case. */
  void sentError() {
    sentHighWatermark = UNSENT;
    sentLogStart = UNSENT;
  }
}
