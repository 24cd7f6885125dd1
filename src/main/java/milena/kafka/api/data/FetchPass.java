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
import milena.broker.reading.Fillers;
import milena.broker.reading.PartitionReader;
import milena.broker.reading.ReadAhead;
import milena.broker.reading.ReadRecords;
import milena.broker.reading.ReadResult;
import milena.common.Keyed;
import milena.common.OffsetAndEpoch;
import milena.common.OffsetRange;
import milena.common.TaggedField;
import milena.log.CompactedHistory;
import milena.log.LogSlice;
import milena.log.LogView;
import milena.log.segment.MissingKeyException;
import milena.metadata.PartitionImage;
import milena.metadata.TopicImage;
import milena.metadata.mirror.MirrorSource;
import milena.metrics.ReplicaCount;
import milena.metrics.ReplicaCounter;
import milena.record.AbortedTransaction;
import milena.tiering.runtime.cache.TierCache;
import milena.tiering.runtime.upkeep.StoredImage;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.NodeEndpoint;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.FetchResponse;

/** Builds a Fetch response by reading each requested partition once, from its published view. */
final class FetchPass {
  private static final short STORAGE_ERRORS_SINCE_VERSION = 6;
  private static final short LEADER_HINTS_SINCE_VERSION = 12;
  private static final short TAGS_SINCE_VERSION = 12;

  /** A follower with this much to read is catching up, and is not delayed. */
  private static final int DELAYED_BYTES_MAX = 256 << 10;

  /** A response has about this many leader epochs of offsets that the follower has already. */
  private static final int EARLIER_EPOCHS_MAX = 10_000;

  /** A position at the end of the view that was read. */
  record Exhausted(FetchPosition position, PartitionHandle handle, PartitionView view) {}

  /**
   * A partition in the response.
   *
   * @param reader null if this broker has no replica
   * @param records null for none; they enter the data only when the response is sent
   */
  record Listed(
      FetchPosition position, PartitionReader reader, ReadRecords records, PartitionData data) {}

  private final FetchParams params;
  private final boolean changesOnly;
  private final boolean awaitsStore;
  private final List<Exhausted> exhausted = new ArrayList<>();
  private final FetchResult response = new FetchResult();
  private final List<Listed> served = new ArrayList<>();
  private final List<Listed> listed = new ArrayList<>();
  private PartitionReader reader; // of the current partition; null if it isn't here
  private FetchableTopicResponse topicResponse;
  private final Map<String, Boolean> readable = new HashMap<>();
  private final FetchedRecords records;
  private int earlierEpochs;
  private boolean mayBeDelayed;
  private boolean urgent; // the client needs this response without waiting
  private int existing; // positions whose partitions exist

  /**
   * @param changesOnly whether to leave out partitions of which the client knows everything
   * @param awaitsStore whether a response without records waits for those from remote storage
   * @param waiter called when old records that the response lacks have been loaded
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
   * @param now whether to respond even with too little; records that are being loaded are waited
   *     for
   * @return null when the fetch has to wait
   */
  FetchResult read(Iterable<FetchPosition> positions, boolean now) {
    try {
      for (FetchPosition position : positions) {
        read(position);
      }
    } catch (RuntimeException e) {
      discard();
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

        return holdBack();
      }
      takeRecords();
      rememberSent();
      records.sent();
      return response;
    }
    discard();
    return null;
  }

  /** Decrypts only now, when the response is certain to be sent: a fetch may read many times. */
  private void takeRecords() {
    try {
      if (records.encryptedBytes() > 0) {
        params.context().connection().willSend(records.encryptedBytes(), completedFuture(null));
      }
      // A mirror compares the fillers with its own.
      boolean seesFillers = params.client().isFollower() || isMirror();
      long restoredMs = seesFillers ? 0 : StoredImage.owner(params.partitions().image()).sinceMs();
      for (Listed each : served) {
        takeRecords(each, seesFillers, restoredMs);
      }
    } catch (RuntimeException | Error e) {
      discard();
      throw e;
    }
  }

  private void takeRecords(Listed partition, boolean seesFillers, long restoredMs) {
    try {
      LogSlice slice = partition.records.take(partition.records.sizeInBytes());
      List<LogSlice> parts =
          seesFillers
              ? List.of(slice)
              : Fillers.omit(slice, partition.reader, partition.position.fetchOffset(), restoredMs);
      RecordsSlice sent = new RecordsSlice(parts);
      partition.data.setRecords(sent);
      meter(partition, sent.sizeInBytes(), parts.get(parts.size() - 1).nextOffset());
    } catch (IOException e) {
      setError(partition.data, counted(partition.reader, partition.reader.errorOf(e)));
    }
  }

  private void discard() {
    served.forEach(each -> each.records.close());
    response.close();
  }

  /** Returns an empty response, since the client has exceeded its quota. */
  private FetchResult holdBack() {
    served.forEach(each -> meter(each, 0, each.records.nextOffset()));
    discard();
    served.clear();
    exhausted.clear();
    return new FetchResult();
  }

  private void meter(Listed partition, int sentBytes, long nextOffset) {
    ConsumerMeters meters = params.partitions().readers();
    if (!meters.isIdle()) {
      meters.responded(
          partition.reader.replica().id(), params.context(), sentBytes, nextOffset, nowMs());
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

  /** The partitions whose records are in the response. */
  List<Listed> served() {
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
    reader = null;
    if (params.mayRead() != FetchParams.ANY_TOPIC && isForbidden(position)) {
      fail(position, Errors.TOPIC_AUTHORIZATION_FAILED);
      return;
    }
    PartitionHandle handle = params.find(position);
    if (handle == null) {
      missing(position);
      return;
    }
    existing++;
    PartitionView view = handle.view();
    reader = new PartitionReader(handle, view, params.client().isolation());
    Errors error = params.check(handle, view, position.currentLeaderEpoch());
    if (error != Errors.NONE) {
      fail(position, error);
    } else if (!diverges(position, view)) {
      readRecords(position, handle, view);
    }
  }

  private static Errors counted(PartitionReader failed, Errors error) {
    if (error != Errors.KAFKA_STORAGE_ERROR && error != Errors.OFFSET_OUT_OF_RANGE) {
      failed.replica().counter().one(ReplicaCount.FETCH_FAILED);
    }
    return error;
  }

  /** Authorizes each topic once. A topic id that doesn't exist is no secret. */
  private boolean isForbidden(FetchPosition position) {
    TopicImage topic = topic(position);
    String name = topic == null ? position.key.topic() : topic.name();
    return !name.isEmpty() && !readable.computeIfAbsent(name, params.mayRead()::test);
  }

  private void readRecords(FetchPosition position, PartitionHandle handle, PartitionView view) {
    if (position.fetchOffset() > view.log().logEndOffset()
        && view.isReadOnly()
        && !params.client().isFollower()) {
      // A consumer that comes from the source may be ahead of the mirror, and must not reset.
      failLater(position, Errors.OFFSET_NOT_AVAILABLE);
      return;
    }
    if (!reader.isolation().knowsEnd(view)) {
      failLater(position, Errors.OFFSET_NOT_AVAILABLE);
      return;
    }
    Errors error = reader.checkFetch(position.fetchOffset(), position.lastFetchedEpoch());
    if (error != Errors.NONE) {
      fail(position, error);
      return;
    }
    if (redirects(position, handle, view)) {
      return;
    }
    if (changesOnly && position.fetchOffset() >= reader.end() && !params.mayRedirect()) {
      exhausted.add(new Exhausted(position, handle, view));
    }
    ReadResult result = records.read(position, reader);
    if (result instanceof ReadRecords found) {
      served.add(succeed(position, view, found));
    } else if (result instanceof ReadResult.Failed failed) {
      urgent |= !(failed.cause() instanceof MissingKeyException);
      failLater(position, counted(reader, failed.error()));
    } else if (!changesOnly || !isKnownToClient(position, view)) {
      succeed(position, view, null);
    }
  }

  private boolean isKnownToClient(FetchPosition position, PartitionView view) {
    FetchClient client = params.client();
    return position.isSent(
        client.isolation().highWatermark(view, position.fetchOffset()),
        view.log().logStartOffset(),
        client.tieredEnd(view),
        client.gap(view));
  }

  private Listed succeed(FetchPosition position, PartitionView view, ReadRecords found) {
    urgent |=
        params.client().servesConsumers() && position.isHighWatermarkOld(view.highWatermark());
    PartitionData data = empty(position, view);
    if (params.client().committedOnly()) {
      data.setAbortedTransactions(toResponse(found == null ? List.of() : found.aborted()));
    }
    if (view.due().hasDelay()
        && isMirror()
        && params.context().apiVersion() >= TAGS_SINCE_VERSION) {
      TaggedField.DELIVERY_DELAY.putLongs(data, view.due().delayMs());
    }
    return add(position, data, found);
  }

  private boolean isMirror() {
    return MirrorSource.CLIENT_ID.equals(params.client().clientId());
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
    add(position, empty(position, view).setPreferredReadReplica(nearer.getAsInt()), null);
    return true;
  }

  private PartitionData empty(FetchPosition position, PartitionView view) {
    long highWatermark = reader.isolation().highWatermark(view, position.fetchOffset());
    return new PartitionData()
        .setPartitionIndex(position.key.partition())
        .setHighWatermark(highWatermark)
        .setLastStableOffset(Math.min(highWatermark, view.lastStableOffset()))
        .setLogStartOffset(view.log().logStartOffset())
        .setAbortedTransactions(null)
        .setRecords(MemoryRecords.EMPTY);
  }

  /** Reports where the logs diverge if this one lacks the client's last record (KIP-320, -595). */
  private boolean diverges(FetchPosition position, PartitionView view) {
    if (position.lastFetchedEpoch() < 0) {
      return false;
    }
    OffsetAndEpoch end =
        params.client().isFollower()
            ? position.epochEnd(view)
            : view.consumerEpochEnd(position.lastFetchedEpoch());
    if (end.leaderEpoch() < 0) {
      fail(position, reader.outOfRange(position.fetchOffset()));
      return true;
    }
    if (!position.diverges(end)) {
      return false;
    }
    PartitionData data = empty(position, view);
    data.divergingEpoch().setEpoch(end.leaderEpoch()).setEndOffset(end.offset());
    urgent = true;
    add(position, data, null);
    return true;
  }

  private void missing(FetchPosition position) {
    TopicImage topic = topic(position);
    Errors error =
        LocalPartitions.whyMissing(topic, position.key.topicId(), position.key.partition());
    if (error == Errors.NOT_LEADER_OR_FOLLOWER) {
      existing++;
      fail(position, error);
    } else if (params.client().isFollower()) {
      // If the topic appeared during the wait, the follower would get no error, and never repeat
      // the offset that this broker has missed.
      fail(position, error);
    } else {
      failLater(position, error);
    }
  }

  private void fail(FetchPosition position, Errors error) {
    urgent = true;
    failLater(position, error);
  }

  /**
   * Lists an error without ending the wait, for errors that Kafka's clients retry without backoff.
   */
  private void failLater(FetchPosition position, Errors cause) {
    PartitionData data = new PartitionData().setPartitionIndex(position.key.partition());
    Errors error = setError(data, cause);
    boolean moved = error == Errors.NOT_LEADER_OR_FOLLOWER || error == Errors.FENCED_LEADER_EPOCH;
    if (moved && params.context().apiVersion() >= LEADER_HINTS_SINCE_VERSION) {
      hint(position, data);
    } else if (error == Errors.OFFSET_MOVED_TO_TIERED_STORAGE) {
      response.moved().add(params.client().followerId(), position, reader, data);
    } else if (error == Errors.OFFSET_OUT_OF_RANGE && params.client().isFollower()) {
      // The follower restarts its log there, without a ListOffsets.
      data.setHighWatermark(reader.view().highWatermark())
          .setLogStartOffset(reader.view().log().logStartOffset());
    }
    add(position, data, null);
  }

  /**
   * Replaces a partition's data with an error, and returns the code that this client's version
   * gets.
   */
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
        && response.nodeEndpoints().find(hint.leaderId()) == null) {
      Keyed.add(
          response.nodeEndpoints(),
          new NodeEndpoint()
              .setNodeId(hint.leaderId())
              .setHost(hint.endpoint().get().host())
              .setPort(hint.endpoint().get().port())
              .setRack(hint.rack().orElse(null)));
    }
  }

  private Listed add(FetchPosition position, PartitionData data, ReadRecords found) {
    FetchPosition.Key key = position.key;
    if (topicResponse == null
        || !topicResponse.topicId().equals(key.topicId())
        || !topicResponse.topic().equals(key.topic())) {
      topicResponse = new FetchableTopicResponse().setTopic(key.topic()).setTopicId(key.topicId());
      response.responses().add(topicResponse);
    }
    topicResponse.partitions().add(data);
    Listed partition = new Listed(position, reader, found, data);
    listed.add(partition);
    return partition;
  }

  /** Remembers what the client knows from this response. */
  private void rememberSent() {
    for (Listed each : listed) {
      PartitionData data = each.data;
      if (each.reader != null) {
        count(each.reader.replica(), data.records().sizeInBytes());
      }
      if (data.errorCode() == Errors.NONE.code()) {
        long tieredEnd = params.client().tieredEnd(each.reader.view());
        OffsetRange gap = params.client().gap(each.reader.view());
        if (gap == null) {
          TierFields.putTieredEnd(data, tieredEnd);
        } else {
          TierFields.putGap(data, tieredEnd, gap);
        }
        if (params.client().isFollower() && each.records != null) {
          putCompactedHistory(each);
        }
        each.position.sent(data.highWatermark(), data.logStartOffset(), tieredEnd, gap);
      }
      if (data.errorCode() != Errors.NONE.code() || FetchResponse.isDivergingEpoch(data)) {
        each.position.sentError();
      }
    }
  }

  /**
   * A follower gets the epochs of the earlier offsets, too, once in each leader epoch. It may have
   * rebuilt its own from compacted batches.
   */
  private void putCompactedHistory(Listed partition) {
    LogView log = partition.reader.view().log();
    if (!log.compaction().hasBegun()) {
      return;
    }
    boolean isWhole = earlierEpochs < EARLIER_EPOCHS_MAX && partition.position.takeFirstOfEpoch();
    long from = isWhole ? 0 : partition.position.fetchOffset();
    CompactedHistory history = CompactedHistory.of(log, from, partition.records.nextOffset());
    if (history != CompactedHistory.NONE) {
      TaggedField.COMPACTED_HISTORY.putLongs(partition.data, history.toLongs());
      earlierEpochs += isWhole ? history.epochs().starts().size() : 0;
    }
  }

  private void count(PartitionHandle responded, int bytes) {
    ReplicaCounter counter = responded.counter();
    counter.one(ReplicaCount.FETCHED);
    if (bytes == 0) {
      return;
    }
    if (!params.client().isFollower()) {
      counter.add(ReplicaCount.BYTES_OUT, bytes);
      return;
    }
    counter.add(ReplicaCount.REPLICATION_BYTES_OUT, bytes);
    PartitionImage partition = params.partitions().image().partition(responded.id());
    if (partition != null
        && partition.reassignment().adding().contains(params.client().followerId())) {
      counter.add(ReplicaCount.REASSIGNMENT_BYTES_OUT, bytes);
    }
  }

  private TopicImage topic(FetchPosition position) {
    return params.partitions().image().topic(position.key.topic(), position.key.topicId());
  }

  private static List<FetchResponseData.AbortedTransaction> toResponse(
      List<AbortedTransaction> all) {
    List<FetchResponseData.AbortedTransaction> list = new ArrayList<>(all.size());
    for (AbortedTransaction aborted : all) {
      list.add(
          new FetchResponseData.AbortedTransaction()
              .setProducerId(aborted.producerId())
              .setFirstOffset(aborted.firstOffset()));
    }
    return list;
  }
}
