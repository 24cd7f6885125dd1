package milena.mirror.runtime.source;

import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import milena.broker.partition.PartitionHandle;
import milena.broker.partition.PartitionReplica.Append;
import milena.broker.partition.PartitionReplica.AppendListener;
import milena.broker.partition.PartitionReplica.AppendResult;
import milena.broker.partition.PartitionView;
import milena.common.config.MirrorConfig;
import milena.common.config.MirrorConfig.StopReason;
import milena.mirror.core.FetchedBatches;
import milena.mirror.core.MirrorState;
import milena.mirror.core.MirrorState.Compare;
import milena.mirror.core.MirrorState.Copy;
import milena.mirror.core.MirrorState.Step;
import milena.mirror.core.OverlapCheck;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchRequest;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes the decisions of a {@link MirrorState}: it runs the overlap check on a blocking thread,
 * and sends the copies to the replica's actor. Only the thread of the {@link SourceClient} uses it.
 */
final class MirroredPartition {
  private static final Logger LOG = LoggerFactory.getLogger(MirroredPartition.class);

  /** The partition is not fetched while this much waits for its followers. */
  private static final int UNREPLICATED_MAX_BYTES = 16 << 20;

  private static final long APPEND_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(30);
  private static final short ACKS_ALL = -1;

  final PartitionHandle replica;
  final TopicPartition name;
  final MirrorState state;
  private final MirrorConfig config;
  private final SourceClient client;
  private final Executor blocking;
  private SourceLeader leader;
  private OverlapCheck check;
  private int leaderEpoch;
  private long unreplicatedBytes;

  /** The comparisons and appends that still use the memory of a response. */
  private int responseUsers;

  MirroredPartition(
      PartitionHandle replica, MirrorConfig config, SourceClient client, Executor blocking) {
    this.replica = replica;
    this.name = replica.view().name();
    this.state = new MirrorState(System.currentTimeMillis());
    this.config = config;
    this.client = client;
    this.blocking = blocking;
    estimateLag();
  }

  /** The previous leader's measurement is not stored. */
  private void estimateLag() {
    long end = replica.view().highWatermark();
    MirrorReads.onThread(blocking, () -> MirrorReads.lastTimestampBefore(replica, end, blocking))
        .thenCompose(timeMs -> timeMs)
        .thenAcceptAsync(
            timeMs -> {
              if (timeMs >= 0) {
                state.onLastRecordTime(Math.max(timeMs, config.sinceMs()));
              }
            },
            client::execute);
  }

  /** Whether the topic is still the same mirror, and was not promoted and adopted meanwhile. */
  boolean belongsTo(MirrorConfig current) {
    return current.firstEpoch() == config.firstEpoch();
  }

  /** The source's leader in the current attempt. */
  SourceLeader leader() {
    return leader;
  }

  boolean isReplicated() {
    return unreplicatedBytes == 0;
  }

  boolean usesResponse() {
    return responseUsers > 0;
  }

  /** Takes the source's newest metadata, and starts an attempt if one is due. */
  void onLeader(SourceLeader found, long nowMs) {
    if (state.isActive() && !found.equals(leader) && !isOutdated(found)) {
      state.restart();
    }
    if (!state.isDue(nowMs)) {
      return;
    }
    Uuid topicId = config.sourceTopicId();
    PartitionView view = replica.view();
    if (found.hasTopicId() && !topicId.equals(Uuid.ZERO_UUID) && !topicId.equals(found.topicId())) {
      state.stop(StopReason.RECREATED);
    } else if (view.lastStableOffset() < view.log().logEndOffset()) {
      state.onError("the mirror's last records are not committed yet; check its ISR", nowMs);
    } else {
      leader = found;
      leaderEpoch = view.leaderEpoch();
      check = MirrorReads.overlapOf(replica, view);
      state.begin(leaderEpoch, check.logStart(), check.end());
      read(check::lastRecords, last -> state.onOverlapFound(last, System.currentTimeMillis()));
    }
  }

  private boolean isOutdated(SourceLeader found) {
    return found.topicId().equals(leader.topicId())
        && found.epoch().orElse(-1) < leader.epoch().orElse(-1);
  }

  /** Returns the partition's part of the next fetch; null if it has none. */
  FetchRequest.PartitionData nextFetch(int maxBytes, long nowMs) {
    OptionalLong offset = state.nextFetch(nowMs);
    return offset.isEmpty() || unreplicatedBytes >= UNREPLICATED_MAX_BYTES
        ? null
        : leader.fetchAt(
            offset.getAsLong(), state.isCopying() ? maxBytes : MirrorReads.OVERLAP_BYTES);
  }

  void onFetched(FetchedBatches fetched, long nowMs) {
    Step step = state.onFetched(fetched, nowMs).orElse(null);
    if (step instanceof Copy copy) {
      append(copy);
    } else if (step instanceof Compare compare) {
      OverlapCheck current = check;
      responseUsers++;
      read(() -> current.compare(fetched, compare.from()), this::onCompared)
          .thenRun(() -> responseUsers--);
    }
  }

  private void onCompared(OverlapCheck.Comparison result) {
    if (result.diverges()) {
      LOG.warn("The mirror {} differs from its source at offset {}.", name, result.offset());
    }
    state.onCompared(result, System.currentTimeMillis());
  }

  private <T> CompletableFuture<?> read(Callable<T> read, Consumer<T> onResult) {
    int attempt = state.attempt();
    return MirrorReads.onThread(blocking, read)
        .handleAsync(
            (result, failure) -> {
              if (attempt == state.attempt() && failure == null) {
                onResult.accept(result);
              } else if (attempt == state.attempt()) {
                state.onFailure(failure.getCause(), System.currentTimeMillis());
              }
              return null;
            },
            client::execute);
  }

  private void append(Copy copy) {
    responseUsers++;
    unreplicatedBytes += copy.records().remaining();
    long deadlineNanos = System.nanoTime() + APPEND_TIMEOUT_NANOS;
    replica
        .replica()
        .tell(
            new Append(
                copy.records(),
                ACKS_ALL,
                copy.origin(),
                leaderEpoch,
                deadlineNanos,
                new CopyListener(copy)));
  }

  private void onWritten(Copy copy) {
    if (copy.skippedOffsets() > 0) {
      LOG.warn(
          "The mirror {} skipped offsets {} to {}: the source '{}' deleted them before they were copied.",
          name,
          copy.origin().expectedEnd(),
          copy.origin().expectedEnd() + copy.skippedOffsets() - 1,
          config.source());
    }
    state.onWritten(copy, System.currentTimeMillis());
  }

  /** Passes the replica's results to the client's thread. */
  private final class CopyListener implements AppendListener {
    private final int attempt = state.attempt();
    private final int bytes;

    /** Cleared after the write, so that the response is not kept until the followers have it. */
    private Copy unwritten;

    CopyListener(Copy copy) {
      this.unwritten = copy;
      this.bytes = copy.records().remaining();
    }

    @Override
    public void released() {
      client.execute(() -> responseUsers--);
    }

    @Override
    public void written(long baseOffset) {
      client.execute(
          () -> {
            responseUsers--;
            if (attempt == state.attempt()) {
              onWritten(unwritten);
            }
            unwritten = null;
          });
    }

    @Override
    public void completed(AppendResult result) {
      client.execute(
          () -> {
            unreplicatedBytes -= bytes;
            if (result.error() != Errors.NONE && attempt == state.attempt()) {
              String reason = Objects.requireNonNullElse(result.message(), result.error().name());
              state.onError("the mirror cannot append: " + reason, System.currentTimeMillis());
            }
          });
    }
  }
}
