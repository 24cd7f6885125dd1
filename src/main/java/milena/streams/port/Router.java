package milena.streams.port;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import milena.connection.PortConfig;
import milena.streams.link.BrokerLink;
import milena.streams.link.ReadAnswer;
import milena.streams.link.WriteAnswer;
import org.apache.kafka.clients.NetworkClient;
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
final class Router {
  /** Brokers take turns at the calls for any broker, so that stale metadata doesn't persist. */
  private static final int TURN_MS = 1_000;

  private static final int INQUIRY_TIMEOUT_MS = 5_000;

  private static final Comparator<BrokerLanes> PREFERENCE =
      Comparator.comparingLong(BrokerLanes::troubleMs)
          .thenComparing(BrokerLanes::isBootstrapServer)
          .thenComparingLong(BrokerLanes::chosenMs);

  private final NetworkClient client;
  private final PortConfig config;
  private final ClusterCheck clusterCheck;
  private final KnownTopics topics = new KnownTopics();
  private final CallQueue anyCalls = new CallQueue();

  /** By id; bootstrap servers have negative ids. */
  private final Map<Integer, BrokerLanes> brokers = new HashMap<>();

  /** The brokers of the latest metadata, which leaves out fenced ones. */
  private Set<Integer> inService = Set.of();

  private BrokerLanes chosen;
  private long nextInquiryMs;

  Router(NetworkClient client, PortConfig config, List<InetSocketAddress> bootstrapServers) {
    this.client = client;
    this.config = config;
    this.clusterCheck = new ClusterCheck(config.checksCluster());
    int id = BrokerLink.ANY;
    for (InetSocketAddress server : bootstrapServers) {
      locate(--id, server.getHostString(), server.getPort());
    }
  }

  /**
   * @param result completed after the router has learnt from the response
   */
  void call(int broker, Request call, CompletableFuture<ApiMessage> result) {
    call.response()
        .thenApply(this::learn)
        .whenComplete(
            (response, failure) -> {
              if (failure == null) {
                result.complete(response);
              } else {
                result.completeExceptionally(failure);
              }
            });
    if (broker == BrokerLink.ANY) {
      anyCalls.add(call);
    } else if (brokers.containsKey(broker)) {
      brokers.get(broker).call(call);
    } else {
      result.completeExceptionally(new DisconnectException("Broker " + broker + " is unknown"));
    }
  }

  void read(int broker, FetchSchedule.Read read) {
    if (brokers.containsKey(broker) && topics.isLedBy(read.request().partition(), broker)) {
      brokers.get(broker).read(read);
    } else {
      read.answer().complete(ReadAnswer.empty(Errors.NOT_LEADER_OR_FOLLOWER, -1));
    }
  }

  void write(int broker, ProduceQueue.Write write) {
    if (brokers.containsKey(broker)) {
      brokers.get(broker).write(write);
    } else {
      write.answer().complete(WriteAnswer.refused(Errors.NOT_LEADER_OR_FOLLOWER));
    }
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
    brokers.put(id, new BrokerLanes(client, node, topics, config, clusterCheck));
    if (known != null) {
      chosen = null;
      known.disconnect(new DisconnectException("Broker " + id + " has a new address"));
    }
  }

  /** Sends what can be sent now. */
  void send(long nowMs) {
    boolean isAnySilent = false;
    for (BrokerLanes broker : brokers.values()) {
      broker.send(nowMs);
      if (broker.isSilent(nowMs)) {
        broker.suspect(nowMs);
        isAnySilent = true;
      }
    }
    if (isAnySilent && nowMs >= nextInquiryMs) {
      inquire(nowMs);
    }
    if (!anyCalls.isEmpty()) {
      anyBroker(nowMs).serve(anyCalls, nowMs);
    }
  }

  private BrokerLanes anyBroker(long nowMs) {
    if (chosen == null
        || chosen.troubleMs() >= chosen.chosenMs()
        || nowMs - chosen.chosenMs() > TURN_MS) {
      List<BrokerLanes> candidates = new ArrayList<>(brokers.values());
      boolean mayBootstrap = inService.isEmpty() || config.rebootstraps();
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
    CompletableFuture<ApiMessage> result = new CompletableFuture<>();
    result.whenComplete(
        (response, failure) -> {
          long answeredMs = System.currentTimeMillis();
          nextInquiryMs = answeredMs + BrokerLanes.PATIENCE_MS;
          if (failure == null && !inService.isEmpty()) {
            disconnectFenced(answeredMs);
          }
        });
    call(BrokerLink.ANY, Request.brokers(nowMs + INQUIRY_TIMEOUT_MS), result);
  }

  private void disconnectFenced(long nowMs) {
    brokers.forEach(
        (id, broker) -> {
          if (!broker.isBootstrapServer() && !inService.contains(id) && broker.isSilent(nowMs)) {
            broker.disconnect(new DisconnectException("Broker " + id + " is fenced"));
          }
        });
  }

  /** Whether a call to a certain broker is unfinished. */
  boolean hasCalls() {
    return brokers.values().stream().anyMatch(BrokerLanes::hasCalls);
  }

  /** Fails all requests. */
  void fail(RuntimeException cause) {
    anyCalls.fail(cause);
    brokers.values().forEach(broker -> broker.fail(cause));
  }
}
