package milena.cli.client;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import milena.kafka.api.RequestSender;
import milena.kafka.api.data.ReaderPace;
import milena.kafka.api.data.ReaderQuestion;
import milena.kafka.lag.ClusterOffsets;
import org.apache.kafka.clients.ApiVersions;
import org.apache.kafka.clients.ClientRequest;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.clients.DefaultHostResolver;
import org.apache.kafka.clients.ManualMetadataUpdater;
import org.apache.kafka.clients.NetworkClient;
import org.apache.kafka.clients.NetworkClientUtils;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.utils.LogContext;
import org.apache.kafka.common.utils.Time;

/**
 * Sends requests to brokers of the caller's choice, once each. Kafka's admin client picks brokers
 * itself, also dead ones, and can't carry Milena's tags.
 */
public final class BrokerQuestions implements AutoCloseable {
  private static final int POLL_MS = 20;

  private final Metrics metrics = new Metrics();
  private final AdminClientConfig config;
  private final NetworkClient client;

  /**
   * @param settings of a Kafka client
   */
  public BrokerQuestions(Properties settings) {
    config = new AdminClientConfig(settings);
    client =
        ClientUtils.createNetworkClient(
            config,
            config.getString(AdminClientConfig.CLIENT_ID_CONFIG),
            metrics,
            "milena-cli",
            new LogContext(),
            new ApiVersions(),
            Time.SYSTEM,
            1,
            timeoutMs(),
            null,
            new ManualMetadataUpdater(),
            new DefaultHostResolver(),
            null,
            null);
  }

  /** The longest wait for an answer that the settings allow. */
  public int timeoutMs() {
    return config.getInt(AdminClientConfig.REQUEST_TIMEOUT_MS_CONFIG);
  }

  /**
   * The first of the bootstrap servers that lets this client in.
   *
   * @throws KafkaException when none does in time
   */
  public Node first() {
    List<Node> nodes = new ArrayList<>();
    for (InetSocketAddress address : ClientUtils.parseAndValidateAddresses(config)) {
      nodes.add(new Node(-1 - nodes.size(), address.getHostString(), address.getPort()));
    }
    long endMs = System.currentTimeMillis() + timeoutMs();
    KafkaException refusal = null;
    while (!nodes.isEmpty() && System.currentTimeMillis() < endMs) {
      for (Node node : List.copyOf(nodes)) {
        if (client.authenticationException(node) != null) {
          refusal = client.authenticationException(node);
          nodes.remove(node);
        } else if (client.ready(node, System.currentTimeMillis())) {
          return node;
        }
      }
      client.poll(POLL_MS, System.currentTimeMillis());
    }
    throw refusal == null ? new TimeoutException("No broker accepts a connection.") : refusal;
  }

  /**
   * @param patienceMs the longest wait for the connection, and again for the answer
   * @throws KafkaException when the broker doesn't answer, refuses the login or lacks the API
   */
  public AbstractResponse ask(Node broker, AbstractRequest.Builder<?> question, int patienceMs) {
    try {
      if (!NetworkClientUtils.awaitReady(client, broker, Time.SYSTEM, patienceMs)) {
        throw new TimeoutException("The broker accepts no connection.");
      }
      ClientRequest request =
          client.newClientRequest(
              broker.idString(), question, System.currentTimeMillis(), true, patienceMs, null);
      ClientResponse response = NetworkClientUtils.sendAndReceive(client, request, Time.SYSTEM);
      return response.responseBody();
    } catch (IOException e) {
      throw new TimeoutException(e.getMessage());
    }
  }

  /**
   * Asks partitions' leaders how consumers read them. Only Milena's brokers answer that, and those
   * that fail are left out.
   */
  public Map<TopicPartition, ReaderPace> paces(
      Map<TopicPartition, Node> leaders, Map<TopicPartition, ReaderQuestion> questions) {
    Map<TopicPartition, Integer> ids = new HashMap<>();
    Map<Integer, Node> nodes = new HashMap<>();
    leaders.forEach((partition, leader) -> ids.put(partition, leader.id()));
    leaders.values().forEach(leader -> nodes.put(leader.id(), leader));
    // The client chooses the version, since the broker may be older.
    RequestSender sender =
        (id, request, version) -> listOffsets(nodes.get(id), (ListOffsetsRequestData) request);
    return new ClusterOffsets(sender, ids).paces(questions).toCompletableFuture().join();
  }

  private CompletionStage<ApiMessage> listOffsets(Node leader, ListOffsetsRequestData request) {
    ListOffsetsRequest.Builder question =
        ListOffsetsRequest.Builder.forConsumer(true, IsolationLevel.READ_UNCOMMITTED)
            .setTargetTimes(request.topics());
    try {
      return CompletableFuture.completedFuture(ask(leader, question, timeoutMs()).data());
    } catch (KafkaException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  @Override
  public void close() {
    client.close();
    metrics.close();
  }
}
