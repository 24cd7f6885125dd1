package milena.kafka.api.data;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import milena.broker.fetcher.TierFields;
import milena.broker.partition.PartitionHandle;
import milena.broker.partition.PartitionView;
import milena.broker.reading.WholeLog;
import milena.broker.tier.cache.TierCache;
import milena.common.Keyed;
import milena.common.OffsetAndEpoch;
import milena.common.OffsetRange;
import milena.log.LogSlice;
import milena.log.LogView.AbortedTransaction;
import milena.log.segment.MissingKeyException;
import milena.log.segment.OffsetOutOfLogException;
import milena.metadata.PartitionImage;
import milena.metadata.TopicImage;
import milena.metrics.ReplicaCount;
import milena.metrics.ReplicaCounter;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.NodeEndpoint;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/** Reads the positions of a fetch once, from the partitions' published views, into an answer. */
final class FetchPass {
  private static final short STORAGE_ERRORS_SINCE_VERSION = 6;
  private static final short LEADER_HINTS_SINCE_VERSION = 12;

  /** A follower with this much to read is catching up, and is not delayed. */
  private static final int DELAYED_BYTES_MAX = 256 << 10;

  /** A position at the end of the view that was read. */
  record Exhausted(FetchPosition position, PartitionHandle handle, PartitionView view) {}

  /**
   * A partition in the answer.
   *
   * @param replica null if it isn't here
   * @param view from which its records were read
   */
  private record Listed(
      FetchPosition position, PartitionHandle replica, PartitionView view, PartitionData data) {}

  private final FetchParams params;
  private final boolean changesOnly;
  private final boolean awaitsStore;
  private final List<Exhausted> exhausted = new ArrayList<>();
  private final FetchAnswer answer = new FetchAnswer();
  private final List<FetchPosition> served = new ArrayList<>();
  private final List<Listed> listed = new ArrayList<>();
  private PartitionHandle replica; // that is being read; null if it isn't here
  private PartitionView replicaView;
  private FetchableTopicResponse topicResponse;
  private final Map<String, Boolean> readable = new HashMap<>();
  private final FetchedRecords records;
  private boolean mayBeDelayed;
  private boolean urgent; // the client needs this answer without waiting
  private int existing; // positions whose partitions exist

  /**
   * @param changesOnly whether to leave out partitions of which the client knows everything
   * @param awaitsStore whether an answer without records waits for those from the store
   * @param waiter called when old records that the answer lacks have been loaded
   */
  FetchPass(FetchParams params, boolean changesOnly, boolean awaitsStore, ReadAhead.Waiter waiter) {
    this.awaitsStore = awaitsStore;
    this.params = params;
    this.records = new FetchedRecords(params, waiter);
    this.changesOnly = changesOnly;
  }

  /**
   * Reads the positions.
   *
   * @param now whether to answer even with too little; records that are being loaded are waited for
   * @return null when the fetch has to wait
   */
  FetchAnswer read(Iterable<FetchPosition> positions, boolean now) {
    try {
      for (FetchPosition position : positions) {
        read(position);
      }
    } catch (RuntimeException e) {
      answer.close();
      throw e;
    }
    long bytes = records.bytes();
    mayBeDelayed =
        params.client().isFollower()
            && bytes > 0
            && bytes < DELAYED_BYTES_MAX
            && !records.areAwaited();
    boolean enough = now || records.areFull() || (bytes >= params.minBytes() && !mayBeDelayed);
    boolean isLoading = records.areLoading() || awaitsStore && records.heldBy() != null;
    if (urgent || existing == 0 || (enough && !isLoading)) {
      if (bytes > 0 && !params.context().quota().takeFetched(bytes, nowMs())) {
        tellMeters(false);
        return holdBack();
      }
      if (records.encryptedBytes() > 0) {
        decrypt();
      }
      tellMeters(true);
      rememberSent();
      records.sent();
      return answer;
    }
    answer.close();
    return null;
  }

  /** Decrypts only now, when the answer is certain to leave: a fetch may read many times. */
  private void decrypt() {
    try {
      params.context().connection().willSend(records.encryptedBytes(), completedFuture(null));
      listed.forEach(this::decrypt);
    } catch (RuntimeException | Error e) {
      answer.close();
      throw e;
    }
  }

  private void decrypt(Listed partition) {
    PartitionData data = partition.data;
    if (data.records() instanceof RecordsSlice stored) {
      try {
        data.setRecords(new RecordsSlice(stored.take().decrypted(stored.sizeInBytes())));
      } catch (IOException e) {
        setError(data, errorOf(partition.replica, partition.view, e));
      }
    }
  }

  /** Answers nothing, since the client has exceeded its quota. It gets the same later. */
  private FetchAnswer holdBack() {
    answer.close();
    served.clear();
    exhausted.clear();
    return new FetchAnswer();
  }

  /**
   * Tells those who measure the client what it gets.
   *
   * @param isSent false if its quota holds the records back
   */
  private void tellMeters(boolean isSent) {
    ReaderMeters readers = params.partitions().readers();
    if (readers.isIdle()) {
      return;
    }
    for (Listed each : listed) {
      if (each.data.records() instanceof RecordsSlice records) {
        readers.answered(
            each.replica.id(),
            params.context(),
            isSent ? records.sizeInBytes() : 0,
            records.slice().nextOffset(),
            nowMs());
      }
    }
  }

  /** The time for quotas and meters. */
  static long nowMs() {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
  }

  /** Counts idle positions, which are not read: their partitions exist. */
  void skip(int positions) {
    existing += positions;
  }

  /** The positions whose records are in the answer. */
  List<FetchPosition> served() {
    return served;
  }

  /** The positions at the end of their partitions. */
  List<Exhausted> exhausted() {
    return exhausted;
  }

  /**
   * Whether it found records whose replication no client awaits. If the follower waits a moment, it
   * gets more of them at once.
   */
  boolean mayBeDelayed() {
    return mayBeDelayed;
  }

  /** The cache that it waits for, if it has no records at all; else null. */
  TierCache heldBy() {
    return records.heldBy();
  }

  private void read(FetchPosition position) {
    replica = null;
    if (params.mayRead() != FetchParams.ANY_TOPIC && isForbidden(position)) {
      fail(position, Errors.TOPIC_AUTHORIZATION_FAILED);
      return;
    }
    PartitionHandle handle = params.find(position);
    if (handle == null) {
      missing(position);
      return;
    }
    replica = handle;
    existing++;
    PartitionView view = handle.view();
    replicaView = view;
    Errors error = params.check(handle, view, position.currentLeaderEpoch());
    if (error != Errors.NONE) {
      fail(position, error);
      return;
    }
    try {
      if (!diverges(position, view)) {
        readRecords(position, handle, view);
      }
    } catch (OffsetOutOfLogException e) {
      outOfRange(position, view);
    } catch (MissingKeyException e) {
      failLater(position, errorOf(handle, view, e));
    } catch (IOException e) {
      fail(position, errorOf(handle, view, e));
    }
  }

  private Errors errorOf(PartitionHandle handle, PartitionView view, IOException failure) {
    Errors error = params.partitions().readErrors().of(handle, view, failure);
    if (error != Errors.KAFKA_STORAGE_ERROR) {
      handle.counter().one(ReplicaCount.FETCH_FAILED);
    }
    return error;
  }

  /** Asks once for each topic. A topic id that doesn't exist is no secret. */
  private boolean isForbidden(FetchPosition position) {
    TopicImage topic = topic(position);
    String name = topic == null ? position.key.topic() : topic.name();
    return !name.isEmpty() && !readable.computeIfAbsent(name, params.mayRead()::test);
  }

  private void readRecords(FetchPosition position, PartitionHandle handle, PartitionView view)
      throws IOException {
    long offset = position.fetchOffset();
    long logStart = view.log().logStartOffset();
    if (offset < logStart || offset > view.log().logEndOffset()) {
      outOfRange(position, view);
      return;
    }
    if (params.client().isFollower() && offset < view.log().localStartOffset()) {
      PartitionData moved = fail(position, Errors.OFFSET_MOVED_TO_TIERED_STORAGE);
      answer.moved().add(params.client().followerId(), position, handle, view, moved);
      return;
    }
    if (!view.leading() && WholeLog.isStored(view, offset)) {
      fail(position, Errors.NOT_LEADER_OR_FOLLOWER); // only the leader reads the store
      return;
    }
    if (redirects(position, handle, view)) {
      return;
    }
    long end = params.client().end(view);
    if (changesOnly && offset >= end && !params.mayRedirect()) {
      exhausted.add(new Exhausted(position, handle, view));
    }
    LogSlice slice = records.read(position, handle, view, end);
    long tieredEnd = params.client().tieredEnd(view);
    if (slice == null
        && changesOnly
        && position.isSent(view.highWatermark(), logStart, tieredEnd, params.client().gap(view))) {
      return;
    }
    urgent |=
        params.client().servesConsumers() && position.isHighWatermarkOld(view.highWatermark());
    PartitionData data = empty(position, view);
    if (params.client().committedOnly()) {
      data.setAbortedTransactions(aborted(slice));
    }
    if (slice != null) {
      data.setRecords(new RecordsSlice(slice));
      served.add(position);
    }
    // Added before the next read, so that closing the answer closes the slice if that read fails.
    add(position, data);
  }

  /** Sends a consumer to the follower that the replica selector chooses, if any. */
  private boolean redirects(FetchPosition position, PartitionHandle handle, PartitionView view) {
    if (!params.mayRedirect() || !view.leading()) {
      return false;
    }
    OptionalInt nearer = params.selection().follower(params, handle, view, position.fetchOffset());
    if (nearer.isEmpty()) {
      return false;
    }
    urgent = true;
    add(position, empty(position, view).setPreferredReadReplica(nearer.getAsInt()));
    return true;
  }

  private PartitionData empty(FetchPosition position, PartitionView view) {
    return new PartitionData()
        .setPartitionIndex(position.key.partition())
        .setHighWatermark(view.highWatermark())
        .setLastStableOffset(view.lastStableOffset())
        .setLogStartOffset(view.log().logStartOffset())
        .setAbortedTransactions(null)
        .setRecords(MemoryRecords.EMPTY);
  }

  /** Reports where the logs diverge if this one lacks the client's last record (KIP-320, -595). */
  private boolean diverges(FetchPosition position, PartitionView view) {
    if (position.lastFetchedEpoch() < 0) {
      return false;
    }
    OffsetAndEpoch end = position.epochEnd(view);
    if (end.leaderEpoch() < 0) {
      outOfRange(position, view);
      return true;
    }
    if (!position.diverges(end)) {
      return false;
    }
    PartitionData data = empty(position, view);
    data.divergingEpoch().setEpoch(end.leaderEpoch()).setEndOffset(end.offset());
    urgent = true;
    add(position, data);
    return true;
  }

  private void outOfRange(FetchPosition position, PartitionView view) {
    boolean isAhead = position.fetchOffset() > view.log().logEndOffset();
    if (isAhead && !params.client().isFollower() && replica.mayHaveSuccessor()) {
      fail(position, Errors.NOT_LEADER_OR_FOLLOWER);
      return;
    }
    PartitionData data = fail(position, Errors.OFFSET_OUT_OF_RANGE);
    if (params.client().isFollower()) {
      // The follower restarts its log there, without a ListOffsets.
      data.setHighWatermark(view.highWatermark()).setLogStartOffset(view.log().logStartOffset());
    }
  }

  private void missing(FetchPosition position) {
    TopicImage topic = topic(position);
    Errors error =
        LocalPartitions.whyMissing(topic, position.key.topicId(), position.key.partition());
    if (error == Errors.NOT_LEADER_OR_FOLLOWER) {
      existing++;
      fail(position, error);
    } else {
      failLater(position, error);
    }
  }

  /** Lists an error that doesn't end the wait, since Kafka's clients retry it without a pause. */
  private void failLater(FetchPosition position, Errors error) {
    boolean wasUrgent = urgent;
    fail(position, error);
    urgent = wasUrgent;
  }

  private PartitionData fail(FetchPosition position, Errors cause) {
    urgent = true;
    PartitionData data = new PartitionData().setPartitionIndex(position.key.partition());
    Errors error = setError(data, cause);
    boolean moved = error == Errors.NOT_LEADER_OR_FOLLOWER || error == Errors.FENCED_LEADER_EPOCH;
    if (moved && params.context().apiVersion() >= LEADER_HINTS_SINCE_VERSION) {
      hint(position, data);
    }
    add(position, data);
    return data;
  }

  /** Replaces all that a partition's data say by an error; returns it as the client knows it. */
  private Errors setError(PartitionData data, Errors cause) {
    boolean isUnknownToClient =
        cause == Errors.KAFKA_STORAGE_ERROR
            && params.context().apiVersion() < STORAGE_ERRORS_SINCE_VERSION;
    Errors error = isUnknownToClient ? Errors.NOT_LEADER_OR_FOLLOWER : cause;
    data.setErrorCode(error.code())
        .setHighWatermark(-1)
        .setLastStableOffset(-1)
        .setLogStartOffset(-1)
        .setAbortedTransactions(null)
        .setRecords(MemoryRecords.EMPTY);
    return error;
  }

  private void hint(FetchPosition position, PartitionData data) {
    LeaderHint hint =
        LeaderHint.of(
            params.partitions().image(),
            topic(position),
            position.key.partition(),
            params.context().listenerName());
    data.currentLeader().setLeaderId(hint.leaderId()).setLeaderEpoch(hint.leaderEpoch());
    if (params.context().apiVersion() >= 16
        && hint.endpoint().isPresent()
        && answer.nodeEndpoints().find(hint.leaderId()) == null) {
      Keyed.add(
          answer.nodeEndpoints(),
          new NodeEndpoint()
              .setNodeId(hint.leaderId())
              .setHost(hint.endpoint().get().host())
              .setPort(hint.endpoint().get().port())
              .setRack(hint.rack().orElse(null)));
    }
  }

  private void add(FetchPosition position, PartitionData data) {
    FetchPosition.Key key = position.key;
    if (topicResponse == null
        || !topicResponse.topicId().equals(key.topicId())
        || !topicResponse.topic().equals(key.topic())) {
      topicResponse = new FetchableTopicResponse().setTopic(key.topic()).setTopicId(key.topicId());
      answer.responses().add(topicResponse);
    }
    topicResponse.partitions().add(data);
    listed.add(new Listed(position, replica, replicaView, data));
  }

  /** Remembers what the client knows from this answer. */
  private void rememberSent() {
    for (Listed each : listed) {
      PartitionData data = each.data;
      if (each.replica != null) {
        count(each.replica, data.records().sizeInBytes());
      }
      if (data.errorCode() == Errors.NONE.code()) {
        long tieredEnd = params.client().tieredEnd(each.view);
        OffsetRange gap = params.client().gap(each.view);
        if (gap == null) {
          TierFields.putTieredEnd(data, tieredEnd);
        } else {
          TierFields.putGap(data, tieredEnd, gap);
        }
        each.position.sent(data.highWatermark(), data.logStartOffset(), tieredEnd, gap);
      } else {
        each.position.sentError();
      }
    }
  }

  private void count(PartitionHandle answered, int bytes) {
    ReplicaCounter counter = answered.counter();
    counter.one(ReplicaCount.FETCHED);
    if (bytes == 0) {
      return;
    }
    if (!params.client().isFollower()) {
      counter.add(ReplicaCount.BYTES_OUT, bytes);
      return;
    }
    counter.add(ReplicaCount.REPLICATION_BYTES_OUT, bytes);
    PartitionImage partition = params.partitions().image().partition(answered.id());
    if (partition != null
        && partition.reassignment().adding().contains(params.client().followerId())) {
      counter.add(ReplicaCount.REASSIGNMENT_BYTES_OUT, bytes);
    }
  }

  private TopicImage topic(FetchPosition position) {
    return params.partitions().image().topic(position.key.topic(), position.key.topicId());
  }

  /** The aborted transactions of which the slice may have records. */
  private List<FetchResponseData.AbortedTransaction> aborted(LogSlice slice) {
    List<FetchResponseData.AbortedTransaction> list = new ArrayList<>(0);
    if (slice == null) {
      return list;
    }
    for (AbortedTransaction aborted : records.aborted()) {
      // A slice that is decrypted may have become shorter.
      if (aborted.firstOffset() < slice.nextOffset()) {
        list.add(
            new FetchResponseData.AbortedTransaction()
                .setProducerId(aborted.producerId())
                .setFirstOffset(aborted.firstOffset()));
      }
    }
    return list;
  }
}
