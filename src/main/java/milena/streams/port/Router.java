package milena.streams.port;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import milena.client.network.BrokerLanes;
import milena.client.network.CallQueue;
import milena.client.network.Network;
import milena.client.network.NetworkCall;
import milena.client.network.NetworkLoop;
import milena.common.TopicIdPartition;
import milena.streams.link.BrokerLink;
import milena.streams.link.ReadRequest;
import milena.streams.link.ReadResponse;
import milena.streams.link.WriteRequest;
import milena.streams.link.WriteResponse;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/**
 * Routes a stream's requests to brokers. It learns their advertised addresses from the Metadata and
 * FindCoordinator responses that pass through it, and returns to the bootstrap servers when no
 * known broker responds.
 */
final class Router implements NetworkLoop.Routes {
  /** Brokers take turns at the calls for any broker, so that stale metadata doesn't persist. */
  private static final int TURN_MS = 1_000;

  private static final int INQUIRY_TIMEOUT_MS = 5_000;

  private static final Comparator<BrokerLanes> PREFERENCE =
      Comparator.comparingLong(BrokerLanes::troubleMs)
          .thenComparing(BrokerLanes::isBootstrapServer)
          .thenComparingLong(BrokerLanes::chosenMs);

  private final Network network;
  private final ClusterCheck clusterCheck;
  private final KnownTopics topics = new KnownTopics();
  private final ReadReplicas replicas;
  private final CallQueue anyCalls = new CallQueue();

  /** By id; bootstrap servers have negative ids. */
  private final Map<Integer, StreamLanes> brokers = new HashMap<>();

  /** The brokers of the latest metadata, which leaves out fenced ones. */
  private Set<Integer> inService = Set.of();

  private BrokerLanes chosen;
  private long nextInquiryMs;

  Router(Network network) {
    this.network = network;
    this.replicas =
        new ReadReplicas(
            network.config().getString("client.rack"),
            network.config().getLong("metadata.max.age.ms"));
    this.clusterCheck = new ClusterCheck(network.config().checksCluster());
    network.config().bootstrapNodes().forEach(each -> locate(each.id(), each.host(), each.port()));
  }

  /** Completes after the router has learnt from the response. */
  CompletionStage<ApiMessage> call(int broker, NetworkCall call) {
    if (broker == BrokerLink.ANY) {
      anyCalls.add(call);
    } else if (brokers.containsKey(broker)) {
      brokers.get(broker).call(call);
    } else {
      throw new DisconnectException("Broker " + broker + " is unknown");
    }
    return call.responseData().thenApply(this::learn);
  }

  CompletionStage<ReadResponse> read(int leader, ReadRequest request) {
    TopicIdPartition partition = request.partition();
    if (!brokers.containsKey(leader) || !topics.isLedBy(partition, leader)) {
      return CompletableFuture.completedFuture(wrongBroker());
    }
    int replica =
        replicas.select(
            partition, leader, topics.leaderEpoch(partition), System.currentTimeMillis());
    if (replica == leader) {
      return fetch(leader, request);
    }
    if (!brokers.containsKey(replica) || !inService.contains(replica)) {
      return CompletableFuture.completedFuture(followerFailed(partition));
    }
    return fetch(replica, request)
        .handle(
            (response, failure) ->
                failure == null && response.error() == Errors.NONE
                    ? response
                    : followerFailed(partition));
  }

  /** Hides the follower's error: only the leader can tell that an offset is out of range. */
  private ReadResponse followerFailed(TopicIdPartition partition) {
    replicas.failed(partition, System.currentTimeMillis());
    return wrongBroker();
  }

  /** Makes the stream refresh its metadata, and retry after a backoff. */
  private static ReadResponse wrongBroker() {
    return ReadResponse.empty(Errors.NOT_LEADER_OR_FOLLOWER, -1);
  }

  private CompletionStage<ReadResponse> fetch(int broker, ReadRequest request) {
    var read = new FetchSchedule.Read(request, new CompletableFuture<>());
    brokers.get(broker).fetches.add(read);
    return read.response();
  }

  CompletionStage<WriteResponse> write(int broker, WriteRequest request) {
    if (!brokers.containsKey(broker)) {
      return CompletableFuture.completedFuture(
          WriteResponse.rejected(Errors.NOT_LEADER_OR_FOLLOWER));
    }
    var write = new ProduceQueue.Write(request, new CompletableFuture<>());
    brokers.get(broker).writes.add(write);
    return write.response();
  }

  private ApiMessage learn(ApiMessage response) {
    if (response instanceof MetadataResponseData metadata) {
      Iterable<MetadataResponseBroker> listed = metadata.brokers();
      Set<Integer> ids = new HashSet<>();
      for (MetadataResponseBroker broker : listed) {
        ids.add(broker.nodeId());
        locate(broker.nodeId(), broker.host(), broker.port());
      }
      inService = ids;
      Iterable<MetadataResponseTopic> described = metadata.topics();
      described.forEach(topics::update);
    } else if (response instanceof FindCoordinatorResponseData found) {
      found.coordinators().stream()
          .filter(each -> each.errorCode() == Errors.NONE.code())
          .forEach(each -> locate(each.nodeId(), each.host(), each.port()));
    }
    return response;
  }

  private void locate(int id, String host, int port) {
    Node node = new Node(id, host, port);
    BrokerLanes known = brokers.get(id);
    if (node.isEmpty() || known != null && known.node().equals(node)) {
      return;
    }
    brokers.put(id, new StreamLanes(network, node, topics, replicas, clusterCheck));
    if (known != null) {
      chosen = null;
      known.disconnect(new DisconnectException("Broker " + id + " has a new address"));
    }
  }

  @Override
  public void send(long nowMs) {
    boolean isAnySilent = false;
    for (BrokerLanes broker : brokers.values()) {
      broker.send(nowMs);
      isAnySilent |= broker.isSilent(nowMs);
    }
    if (isAnySilent && nowMs >= nextInquiryMs) {
      inquire(nowMs);
    }
    if (!anyCalls.isEmpty()) {
      anyBroker(nowMs).serve(anyCalls, nowMs);
    }
  }

  @Override
  public long wakeMs() {
    long wakeMs = Long.MAX_VALUE;
    for (StreamLanes broker : brokers.values()) {
      wakeMs = Math.min(wakeMs, broker.fetches.wakeMs());
    }
    return wakeMs;
  }

  @Override
  public void closing(long nowMs) {
    brokers.values().forEach(broker -> broker.closeFetchSessions(nowMs));
  }

  private BrokerLanes anyBroker(long nowMs) {
    if (chosen == null
        || chosen.troubleMs() >= chosen.chosenMs()
        || nowMs - chosen.chosenMs() > TURN_MS) {
      List<BrokerLanes> candidates = new ArrayList<>(brokers.values());
      boolean mayBootstrap = inService.isEmpty() || network.config().rebootstraps();
      candidates.removeIf(
          each -> each.isBootstrapServer() ? !mayBootstrap : !inService.contains(each.node().id()));
      // Streams that start together should not all choose the same broker.
      Collections.shuffle(candidates);
      chosen = Collections.min(candidates, PREFERENCE);
      chosen.choose(nowMs);
    }
    return chosen;
  }

  /**
   * Silence is no proof of failure, since a leader may wait for its followers. But if another
   * broker says that a silent one is fenced, its requests fail without waiting for their timeouts.
   */
  private void inquire(long nowMs) {
    nextInquiryMs = Long.MAX_VALUE;
    call(BrokerLink.ANY, NetworkCall.brokers(nowMs + INQUIRY_TIMEOUT_MS))
        .whenComplete(
            (response, failure) -> {
              long responseMs = System.currentTimeMillis();
              nextInquiryMs = responseMs + BrokerLanes.SILENCE_MS;
              if (failure == null && !inService.isEmpty()) {
                disconnectFenced(responseMs);
              }
            });
  }

  private void disconnectFenced(long nowMs) {
    brokers.forEach(
        (id, broker) -> {
          if (!broker.isBootstrapServer() && !inService.contains(id) && broker.isSilent(nowMs)) {
            broker.disconnect(new DisconnectException("Broker " + id + " is fenced"));
          }
        });
  }

  @Override
  public boolean delaysClose() {
    return brokers.values().stream().anyMatch(BrokerLanes::hasCalls);
  }

  @Override
  public void disconnect(RuntimeException cause) {
    anyCalls.fail(cause);
    brokers.values().forEach(broker -> broker.disconnect(cause));
  }
}
