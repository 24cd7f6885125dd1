package milena.broker.fetcher;

import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import milena.broker.controller.Stalls;
import milena.broker.partition.FetcherCommand;
import milena.broker.partition.FetcherCommand.Follow;
import milena.broker.partition.FetcherCommand.Position;
import milena.broker.partition.FetcherCommand.Rejected;
import milena.broker.partition.FetcherCommand.Unfollow;
import milena.broker.partition.PartitionReplica;
import milena.broker.partition.ResponseMemory;
import milena.common.Backoff;
import milena.common.OffsetAndEpoch;
import milena.common.OffsetRange;
import milena.common.TaggedField;
import milena.common.TopicIdPartition;
import milena.log.CompactedHistory;
import milena.log.TieredHistory;
import milena.metadata.BrokerImage.Endpoint;
import milena.replication.FollowerState.Response;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.ReplicaState;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/**
 * Fetches from one leading broker for its share of this node's followers: one request at a time, in
 * an incremental fetch session. It passes the records to the replicas, and sends the next request
 * when all of them have reported their new positions.
 *
 * <p>A partition that the leader rejects is paused, for up to {@code replica.fetch.backoff.ms}; by
 * then a newer image may have changed its leader. The others' fetches wait no longer than this
 * pause. A connection failure pauses all of them.
 *
 * <p>A fetch that waits at the leader doesn't include partitions added later. The fetcher then
 * closes the connection and sends a new request, so that a new leader's followers lose no time. The
 * more partitions it has, the later it does so; with thousands, it lets the fetch end.
 */
final class ReplicaFetcher extends AbstractBehavior<FetcherCommand> {
  private static final long SHORTEST_PAUSE_MS = FetcherPartitions.SHORTEST_PAUSE_MS;
  private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);
  private static final Duration MIN_BETWEEN_DISCONNECTS = Duration.ofMillis(100);

  /**
   * A new connection must name all partitions again. So the fetcher waits 1 ms longer for this many
   * partitions before it disconnects.
   */
  private static final int PARTITIONS_PER_MS = 10;

  private record Responded(
      FetcherConnection by, FetcherConnection.Response reply, Throwable failure)
      implements FetcherCommand {}

  private enum Due implements FetcherCommand {
    FETCH,
    RESUME,
    RECONNECT,
    RECONNECT_EARLY
  }

  private final int leader;
  private final ReplicaFetchers.Setup setup;
  private final TimerScheduler<FetcherCommand> timers;
  private final FetcherPartitions partitions;
  private final Stalls.Wait responding;
  private FetcherConnection connection;
  private boolean requestPending;
  private boolean backingOff;
  private boolean fetchScheduled;
  private int failures;

  /** How long the leader may hold a fetch. It doubles with each empty response. */
  private long maxWaitMs;

  private ReplicaFetcher(
      ActorContext<FetcherCommand> context,
      TimerScheduler<FetcherCommand> timers,
      int leader,
      ReplicaFetchers.Setup setup) {
    super(context);
    // Otherwise the first timer names the logger after a class of Akka, whose INFO lines are off.
    context.setLoggerName(ReplicaFetcher.class);
    this.leader = leader;
    this.setup = setup;
    this.timers = timers;
    this.responding = setup.stalls().forPeer(leader);
    this.maxWaitMs = setup.settings().maxWaitMs();
    this.partitions = new FetcherPartitions(setup.settings().backoffMs());
  }

  static Behavior<FetcherCommand> create(int leader, ReplicaFetchers.Setup setup) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(timers -> new ReplicaFetcher(context, timers, leader, setup)));
  }

  @Override
  public Receive<FetcherCommand> createReceive() {
    return newReceiveBuilder()
        .onMessage(Position.class, this::onProcessed)
        .onMessage(Responded.class, this::onResponded)
        .onMessage(Due.class, this::onDue)
        .onMessage(Follow.class, this::onFollow)
        .onMessage(Unfollow.class, this::onUnfollow)
        .onMessage(Rejected.class, this::onRejected)
        .onSignal(PostStop.class, stop -> onPostStop())
        .build();
  }

  private Behavior<FetcherCommand> onFollow(Follow follow) {
    partitions.add(follow);
    if (requestPending && !timers.isTimerActive(Due.RECONNECT_EARLY)) {
      long waitMs =
          (failures == 0 ? 5 : MIN_BETWEEN_DISCONNECTS.toMillis())
              + partitions.size() / PARTITIONS_PER_MS;
      if (waitMs < maxWaitMs) {
        timers.startSingleTimer(Due.RECONNECT_EARLY, Duration.ofMillis(waitMs));
      }
    }
    fetchSoon();
    return this;
  }

  private Behavior<FetcherCommand> onUnfollow(Unfollow unfollow) {
    partitions.remove(unfollow.id());
    if (partitions.isEmpty()) {
      disconnect();
    }
    fetchSoon();
    return this;
  }

  private Behavior<FetcherCommand> onProcessed(Position processed) {
    if (partitions.processed(processed)) {
      fetchNow();
    }
    return this;
  }

  private Behavior<FetcherCommand> onRejected(Rejected rejected) {
    if (partitions.rejected(rejected, System.nanoTime())) {
      fetchNow();
    }
    return this;
  }

  private Behavior<FetcherCommand> onDue(Due due) {
    switch (due) {
      case FETCH -> {
        fetchScheduled = false;
        fetchNow();
      }
      case RESUME -> fetchNow();
      case RECONNECT -> {
        backingOff = false;
        fetchNow();
      }
      case RECONNECT_EARLY -> {
        if (requestPending && partitions.isAnyChanged()) {
          disconnect();
          fetchNow();
        }
      }
    }
    return this;
  }

  /** Sends the next request after the messages that are already queued. */
  private void fetchSoon() {
    if (!fetchScheduled && !requestPending && !partitions.isAnyProcessing()) {
      fetchScheduled = true;
      getContext().getSelf().tell(Due.FETCH);
    }
  }

  private void fetchNow() {
    if (partitions.isAnyProcessing() || requestPending || backingOff) {
      return;
    }
    long nowNanos = System.nanoTime();
    partitions.resume(nowNanos);
    partitions.throttle(setup.throttles().followers(), nowNanos);
    partitions.throttle(setup.throttles().copies(), nowNanos);
    long untilResumeMs = partitions.msUntilResume(nowNanos);
    if (!partitions.isAnyActive()) {
      if (partitions.isAnyPaused()) {
        timers.startSingleTimer(Due.RESUME, Duration.ofMillis(untilResumeMs));
      }
      return;
    }
    long brokerEpoch = setup.brokerEpoch().getAsLong();
    Optional<Endpoint> endpoint = setup.endpointOf(leader);
    if (brokerEpoch < 0 || endpoint.isEmpty()) {
      failed("the broker is not known yet");
      return;
    }
    if (connection == null) {
      connection = setup.dialer().dial(endpoint.get());
    }
    if (partitions.isAnyChanged()) {
      maxWaitMs = setup.settings().maxWaitMs();
    }
    FetchRequestData request =
        new FetchRequestData()
            .setReplicaState(
                new ReplicaState().setReplicaId(setup.brokerId()).setReplicaEpoch(brokerEpoch))
            .setMaxWaitMs((int) Math.min(maxWaitMs, untilResumeMs))
            .setMinBytes(setup.settings().minBytes())
            .setMaxBytes(setup.responseMaxBytes());
    partitions.fill(request, setup.settings().partitionMaxBytes());
    if (setup.hasStore()) {
      TierFields.skipCopied(request, setup.skipsCopied());
    }
    requestPending = true;
    responding.begin(request.maxWaitMs());
    FetcherConnection by = connection;
    getContext()
        .pipeToSelf(
            by.fetch(request, responding::progress).thenApply(this::onArrived),
            (response, failure) -> new Responded(by, response, failure));
  }

  /** Runs on the connection's thread, because a wait in this actor's mailbox is no stall. */
  private FetcherConnection.Response onArrived(FetcherConnection.Response response) {
    responding.end();
    return response;
  }

  private Behavior<FetcherCommand> onResponded(Responded responded) {
    if (responded.by() != connection) {
      return this; // from a closed connection
    }
    requestPending = false;
    if (responded.failure() != null) {
      failed(responded.failure().toString());
      return this;
    }
    onResponse(responded.reply());
    responded.reply().memory().release();
    fetchNow();
    return this;
  }

  private void onResponse(FetcherConnection.Response reply) {
    FetchResponseData response = reply.response();
    Errors error = Errors.forCode(response.errorCode());
    if (error != Errors.NONE) {
      boolean sessionLost =
          error == Errors.FETCH_SESSION_ID_NOT_FOUND || error == Errors.INVALID_FETCH_SESSION_EPOCH;
      if (!sessionLost || !partitions.sessionLost()) {
        failed("it returned " + error);
      }
      return;
    }
    failures = 0;
    maxWaitMs =
        response.responses().isEmpty()
            ? Math.min(2 * maxWaitMs, setup.idleWaitMs())
            : setup.settings().maxWaitMs();
    partitions.responded(response);
    for (FetchableTopicResponse topic : response.responses()) {
      for (PartitionData data : topic.partitions()) {
        onPartition(
            new TopicIdPartition(topic.topicId(), data.partitionIndex()), data, reply.memory());
      }
    }
  }

  private void onPartition(TopicIdPartition id, PartitionData data, ResponseMemory memory) {
    FetcherPartition partition = partitions.awaiting(id);
    if (partition == null) {
      return;
    }
    Errors error = Errors.forCode(data.errorCode());
    if (error == Errors.OFFSET_MOVED_TO_TIERED_STORAGE) {
      onMoved(partition, data, memory);
      return;
    }
    boolean outOfRange = error == Errors.OFFSET_OUT_OF_RANGE && data.logStartOffset() >= 0;
    if (error != Errors.NONE && !outOfRange) {
      getContext().getLog().debug("Broker {} rejected the fetch of {}: {}", leader, id, error);
      partitions.pause(partition, System.nanoTime());
      return;
    }
    OffsetAndEpoch diverging =
        data.divergingEpoch().endOffset() < 0
            ? null
            : new OffsetAndEpoch(data.divergingEpoch().endOffset(), data.divergingEpoch().epoch());
    CompactedHistory compacted =
        CompactedHistory.parse(TaggedField.COMPACTED_HISTORY.getLongs(data)).orElse(null);
    if (compacted == null) {
      onInvalidHistory(partition);
      return;
    }
    long tieredEnd = setup.hasStore() ? TierFields.tieredEnd(data) : -1;
    OffsetRange gap = setup.hasStore() ? TierFields.gap(data) : null;
    Response response =
        new Response(
            data.highWatermark(),
            data.logStartOffset(),
            diverging,
            outOfRange,
            tieredEnd,
            null,
            gap,
            compacted);
    pass(partition, response, data, memory);
  }

  /** Only remote storage has the records that the replica lacks. */
  private void onMoved(FetcherPartition partition, PartitionData data, ResponseMemory memory) {
    byte[] bytes = TierFields.history(data);
    if (bytes == null) {
      partitions.postpone(partition, System.nanoTime());
      return;
    }
    TieredHistory history = TieredHistory.parse(bytes).orElse(null);
    if (history == null) {
      onInvalidHistory(partition);
      return;
    }
    Response response =
        new Response(
            data.highWatermark(),
            history.logStart(),
            null,
            false,
            TierFields.tieredEnd(data),
            history,
            TierFields.gap(data));
    pass(partition, response, data, memory);
  }

  private void onInvalidHistory(FetcherPartition partition) {
    getContext().getLog().warn("Broker {} sent an invalid history of {}.", leader, partition.id());
    partitions.pause(partition, System.nanoTime());
  }

  private void pass(
      FetcherPartition partition, Response response, PartitionData data, ResponseMemory memory) {
    ByteBuffer records =
        data.records() instanceof MemoryRecords inMemory ? inMemory.buffer() : NOTHING;
    if (setup.throttles().followers().covers(partition.id())) {
      setup.throttles().followers().moved(records.remaining());
    }
    if (setup.throttles().copies().covers(partition.id())
        && partition.position().offset() < data.highWatermark()) {
      setup.throttles().copies().moved(records.remaining());
    }
    partitions.startProcessing(partition, data.highWatermark());
    memory.retain();
    partition
        .replica()
        .tell(
            new PartitionReplica.Fetched(
                partition.position().leaderEpoch(),
                partition.position().offset(),
                response,
                records,
                memory,
                getContext().getSelf()::tell));
  }

  private void failed(String why) {
    long pauseMs =
        new Backoff(SHORTEST_PAUSE_MS, setup.settings().backoffMs()).afterFailures(++failures);
    if (failures == 1) {
      getContext().getLog().info("Can't fetch from broker {}; retrying: {}", leader, why);
    }
    disconnect();
    backingOff = true;
    timers.startSingleTimer(Due.RECONNECT, Duration.ofMillis(pauseMs));
  }

  private void disconnect() {
    responding.end(); // a connection that is refused or rejected at once is no stall
    requestPending = false;
    partitions.disconnected();
    if (connection != null) {
      connection.close();
      connection = null;
    }
  }

  private Behavior<FetcherCommand> onPostStop() {
    responding.close();
    disconnect();
    return this;
  }
}
