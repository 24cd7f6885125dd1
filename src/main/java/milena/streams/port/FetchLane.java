package milena.streams.port;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import milena.client.network.Lane;
import milena.client.network.NetworkCall;
import milena.client.network.PortConfig;
import milena.client.network.PortConnection;
import milena.common.TopicIdPartition;
import milena.streams.link.ReadResponse;
import milena.streams.port.FetchSchedule.Fetch;
import milena.streams.port.FetchSchedule.Read;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;

/** Turns the reads for one broker into Fetch requests, as its {@link FetchSchedule} says. */
final class FetchLane implements Lane {
  private static final short LATEST_VERSION = 17;
  private static final int SHORT_WAIT_MS = 10;

  private final List<PortConnection> connections;
  private final List<ReadSession> sessions;
  private final KnownTopics topics;
  private final ReadReplicas replicas;
  private final FetchSchedule schedule;
  private final int minBytes;
  private final int maxBytes;
  private final int timeoutMs;

  /** The network client throttles only the connection of the response; a quota covers both. */
  private long throttledUntilMs;

  FetchLane(
      List<PortConnection> connections,
      KnownTopics topics,
      ReadReplicas replicas,
      PortConfig config) {
    this.connections = connections;
    this.sessions = connections.stream().map(each -> new ReadSession(topics)).toList();
    this.topics = topics;
    this.replicas = replicas;
    this.minBytes = config.getInt("fetch.min.bytes");
    this.maxBytes = config.getInt("fetch.max.bytes");
    this.timeoutMs = config.getInt("request.timeout.ms");
    int maxWaitMs = config.getInt("fetch.max.wait.ms");
    // An application that sets a minimum size prefers few fetches to low latency.
    this.schedule =
        new FetchSchedule(minBytes > 1 ? maxWaitMs : Math.min(maxWaitMs, SHORT_WAIT_MS), maxWaitMs);
  }

  void add(Read read) {
    schedule.add(read);
  }

  @Override
  public boolean send(long nowMs) {
    int due = schedule.due(nowMs);
    if (due == FetchSchedule.NONE || nowMs < throttledUntilMs) {
      return true;
    }
    if (!connections.get(due).isReady(nowMs)) {
      return false;
    }
    Fetch fetch = schedule.take(due);
    ReadSession session = sessions.get(due);
    FetchRequestData message =
        session
            .request(fetch.reads())
            .setMaxWaitMs(fetch.waitMs())
            .setMinBytes(minBytes)
            .setMaxBytes(maxBytes)
            .setIsolationLevel((byte) (fetch.committedOnly() ? 1 : 0))
            .setRackId(replicas.rack(nowMs));
    NetworkCall request =
        NetworkCall.of(message, LATEST_VERSION, nowMs + fetch.waitMs() + timeoutMs);
    request
        .responseData()
        .thenApply(response -> complete(fetch, session, (FetchResponseData) response))
        .whenComplete(
            (withRecords, failure) -> {
              schedule.finished(
                  due, fetch, failure == null ? withRecords : Set.of(), System.currentTimeMillis());
              if (failure != null) {
                session.failed();
                fetch
                    .reads()
                    .values()
                    .forEach(read -> read.response().completeExceptionally(failure));
              }
            });
    connections.get(due).send(request, nowMs);
    return true;
  }

  /** When {@link #send} has more to do without another event. */
  long wakeMs() {
    return schedule.wakeMs();
  }

  /** Completes all reads of the fetch, and returns the partitions that got records. */
  private Set<TopicIdPartition> complete(
      Fetch fetch, ReadSession session, FetchResponseData response) {
    long nowMs = System.currentTimeMillis();
    if (response.throttleTimeMs() > 0) {
      throttledUntilMs = nowMs + response.throttleTimeMs();
    }
    Set<TopicIdPartition> withRecords = new HashSet<>();
    session
        .received(response)
        .forEach(
            (partition, data) -> {
              if (data.preferredReadReplica() >= 0) {
                replicas.prefer(
                    partition, data.preferredReadReplica(), topics.leaderEpoch(partition), nowMs);
              }
              ReadResponse reply = FetchResults.respond(data);
              if (reply.records().hasRemaining()) {
                withRecords.add(partition);
              }
              fetch.reads().get(partition).response().complete(reply);
            });
    fetch
        .reads()
        .forEach((partition, read) -> read.response().complete(session.unlisted(partition)));
    return withRecords;
  }

  /** Stops fetching, and returns the calls that close the fetch sessions. */
  List<NetworkCall> close(long nowMs) {
    throttledUntilMs = Long.MAX_VALUE;
    return sessions.stream()
        .flatMap(session -> session.close().stream())
        .map(message -> NetworkCall.of(message, LATEST_VERSION, nowMs + timeoutMs))
        .toList();
  }

  @Override
  public void failWaiting(RuntimeException cause) {
    schedule.takeWaiting().forEach(read -> read.response().completeExceptionally(cause));
  }
}
