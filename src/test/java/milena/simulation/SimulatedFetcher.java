package milena.simulation;

import java.io.IOException;
import java.nio.ByteBuffer;
import milena.broker.controller.Stalls;
import milena.broker.partition.FetcherCommand;
import milena.broker.partition.FetcherCommand.Follow;
import milena.broker.partition.FetcherCommand.Position;
import milena.broker.partition.PartitionReplica.Fetched;
import milena.broker.partition.PartitionReplica.FollowerFetched;
import milena.broker.partition.PartitionView;
import milena.broker.partition.ResponseMemory;
import milena.broker.reading.FetchIsolation;
import milena.broker.reading.PartitionReader;
import milena.common.OffsetAndEpoch;
import milena.common.OffsetRange;
import milena.log.CompactedHistory;
import milena.log.LogSlice;
import milena.log.LogView;
import milena.log.TieredHistory;
import milena.replication.FollowerState.Response;
import org.apache.kafka.common.protocol.Errors;

/** Carries one follower's fetches over the simulated network, in place of the Fetch API. */
final class SimulatedFetcher {
  private static final int RETRY_MS = 200;
  private static final int MAX_WAIT_MS = 50;

  private record Request(Position position, long brokerEpoch) {}

  private final ReplicaDriver follower;
  private final ReplicationWorld world;

  /** {@code follower.fetch.last.tiered.offset.enable} */
  private final boolean skipsCopied;

  private int leaderId;

  /** Null unless the replica follows a leader. */
  private Position position;

  /** The request whose response is awaited; null for none. */
  private Request pending;

  private int servedEpoch = -1;

  private Response lastResponse;
  private long retryAtMs;

  /** Null before the replica first follows. */
  private Stalls.Wait responding;

  SimulatedFetcher(ReplicaDriver follower, ReplicationWorld world) {
    this.follower = follower;
    this.world = world;
    this.leaderId = follower.id;
    this.skipsCopied = world.random().nextBoolean();
  }

  /** The replica's leader; itself if it follows nobody. */
  ReplicaDriver leader() {
    return position == null ? follower : world.replica(leaderId, follower.partition);
  }

  /** The gap in remote storage that the leader has last reported; null for none. */
  OffsetRange reportedGap() {
    return lastResponse == null ? null : lastResponse.gap();
  }

  void follow(Follow follow) {
    endWait();
    leaderId = follow.leader();
    responding = follower.broker.process().stalls.forPeer(leaderId);
    position = follow.position();
    fetch();
  }

  private void endWait() {
    if (responding != null) {
      responding.end();
      responding.close();
    }
  }

  void unfollow() {
    endWait();
    position = null;
    pending = null;
    lastResponse = null;
  }

  private void onProcessed(FetcherCommand result) {
    if (result instanceof Position now) {
      position = now;
      fetch();
    } else {
      retryLater(MAX_WAIT_MS);
    }
  }

  private void retryLater(int ms) {
    Request request = new Request(position, follower.broker.brokerEpoch());
    pending = request;
    postponeRetry(request, ms);
  }

  private void postponeRetry(Request request, int ms) {
    retryAtMs = world.nowMs() + ms;
    world.happenings.in(
        ms,
        () -> {
          if (pending == request && world.nowMs() >= retryAtMs) {
            fetch();
          }
        });
  }

  private void fetch() {
    retryLater(RETRY_MS);
    Request request = pending;
    ReplicaDriver leader = leader();
    responding.begin(MAX_WAIT_MS);
    world.network.sendCarelessly(
        follower.id,
        leader.id,
        () -> {
          try {
            serve(leader, request);
          } catch (IOException e) {
            world.trace("%s can't serve %s: %s", leader, request, e);
          }
        });
  }

  private void serve(ReplicaDriver leader, Request request) throws IOException {
    Position at = request.position();
    PartitionView view = leader.view();
    if (!leader.leads() || view.leaderEpoch() != at.leaderEpoch()) {
      if (leader.broker.isUp()) {
        world.network.send(leader.id, follower.id, responding::end); // an error code
      }
      return;
    }
    LogView log = view.log();
    Errors error =
        new PartitionReader(leader.handle(), view, FetchIsolation.FOLLOWER)
            .checkFetch(at.offset(), at.lastEpoch());
    if (at.lastEpoch() >= 0 && world.bug != Bug.NO_EPOCH_CHECK) {
      OffsetAndEpoch end = log.endOffsetForEpoch(at.lastEpoch());
      if (end.leaderEpoch() < 0) {
        error = Errors.OFFSET_OUT_OF_RANGE;
      } else if (end.leaderEpoch() < at.lastEpoch() || end.offset() < at.offset()) {
        respond(
            leader, request, new Response(view.highWatermark(), log.logStartOffset(), end, false));
        return;
      }
    }
    if (error == Errors.OFFSET_OUT_OF_RANGE) {
      respond(
          leader, request, new Response(view.highWatermark(), log.logStartOffset(), null, true));
      return;
    }
    leader
        .handle()
        .onFollowerFetched(
            new FollowerFetched(
                follower.id, request.brokerEpoch(), at.leaderEpoch(), at.offset(), at.logStart()));
    if (error == Errors.NONE) {
      sendRecords(leader, request);
    } else if (at.lastEpoch() < 0 || !leader.handle().listsFirstFor(follower.id)) {
      sendHistory(leader, request);
    }
  }

  private void sendHistory(ReplicaDriver leader, Request request) throws IOException {
    PartitionView view = leader.view();
    boolean skips = skipsCopied && request.position().lastEpoch() < 0;
    TieredHistory history =
        view.log()
            .historyUpTo(
                skips ? Math.min(view.stored().settledEnd(), view.lastStableOffset()) : -1);
    OffsetRange gap = view.stored().lastGapBelow(request.position().offset());
    respond(
        leader,
        request,
        new Response(
            view.highWatermark(),
            history.logStart(),
            null,
            false,
            leader.handle().listedEndFor(follower.id),
            history,
            gap));
  }

  /** As with sendfile, the bytes are read when they are sent, perhaps after a truncation. */
  private void sendRecords(ReplicaDriver leader, Request request) throws IOException {
    PartitionView view = leader.view();
    long tieredEnd =
        world.has(TierBug.DELETE_UNCOPIED) ? view.highWatermark() : view.stored().verifiedEnd();
    Position at = request.position();
    LogSlice slice = view.log().read(at.offset(), Long.MAX_VALUE, world.fetchBytes, true);
    slice.close(); // a file in memory stays readable
    long historyFrom = at.leaderEpoch() == servedEpoch ? at.offset() : 0;
    servedEpoch = at.leaderEpoch();
    Response response =
        new Response(
            view.highWatermark(),
            view.log().logStartOffset(),
            null,
            false,
            tieredEnd,
            null,
            view.stored().lastGap(),
            CompactedHistory.of(view.log(), historyFrom, slice.nextOffset()));
    world.happenings.in(
        slice.sizeInBytes() == 0 ? MAX_WAIT_MS : world.sendingMs(),
        leader.broker.alive(
            () -> {
              try {
                respond(leader, request, response, slice.readBatches());
              } catch (IOException e) {
                world.trace("%s closes the connection: %s", leader, e);
              }
            }));
  }

  private void respond(ReplicaDriver leader, Request request, Response response) {
    respond(leader, request, response, ByteBuffer.allocate(0));
  }

  private void respond(
      ReplicaDriver leader, Request request, Response response, ByteBuffer records) {
    world.network.stream(
        leader.id,
        follower.id,
        records.remaining(),
        () -> {
          if (pending == request && leader.broker.isUp()) {
            responding.progress();
            postponeRetry(request, RETRY_MS);
          }
        },
        () -> {
          if (pending == request) {
            pending = null;
            responding.progress();
            responding.end();
            Position at = request.position();
            ResponseMemory memory =
                new ResponseMemory(() -> lastResponse = position == null ? null : response);
            follower.tell(
                new Fetched(
                    at.leaderEpoch(),
                    at.offset(),
                    withBug(response),
                    records,
                    memory,
                    this::onProcessed));
          }
        });
  }

  private Response withBug(Response response) {
    return world.has(TierBug.DELETE_THE_GAPS_LAST_COPY)
        ? new Response(
            response.highWatermark(),
            response.logStart(),
            response.diverging(),
            response.outOfRange(),
            response.tieredEnd(),
            response.moved(),
            null)
        : response;
  }
}
