package milena.cli.client;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import milena.client.BrokerClient;
import org.apache.kafka.clients.ApiVersions;
import org.apache.kafka.clients.ClientRequest;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.clients.DefaultHostResolver;
import org.apache.kafka.clients.ManualMetadataUpdater;
import org.apache.kafka.clients.NetworkClient;
import org.apache.kafka.clients.NetworkClientUtils;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.OffsetFetchRequest;
import org.apache.kafka.common.requests.OffsetFetchResponse;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;

/**
 * Sends requests to specific brokers, without retries. Kafka's admin client can't be used for this:
 * it chooses brokers itself, including dead ones, and drops Milena's tagged fields.
 */
public final class DirectBrokerClient implements AutoCloseable {
  private static final int POLL_MS = 20;

  private final Metrics metrics = new Metrics();
  private final AdminClientConfig config;
  private final NetworkClient client;

  /**
   * @param settings of a Kafka client
   */
  public DirectBrokerClient(Properties settings) {
    config = new AdminClientConfig(settings);
    client =
        ClientUtils.createNetworkClient(
            config,
            servers(),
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

  private List<String> servers() {
    return config.getList(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG);
  }

  /** Returns the configured request timeout. */
  public int timeoutMs() {
    return config.getInt(AdminClientConfig.REQUEST_TIMEOUT_MS_CONFIG);
  }

  /**
   * Returns the first bootstrap server that accepts and authenticates this client.
   *
   * @throws KafkaException when none does in time
   */
  public Node first() {
    List<Node> nodes = new ArrayList<>();
    for (InetSocketAddress address :
        ClientUtils.parseAndValidateAddresses(
            servers(), config.getString(AdminClientConfig.CLIENT_DNS_LOOKUP_CONFIG))) {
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

  /** Returns a blocking sender for these brokers, which falls back to older API versions. */
  public BrokerClient to(Collection<Node> brokers) {
    Map<Integer, Node> byId = new HashMap<>();
    brokers.forEach(broker -> byId.put(broker.id(), broker));
    return (id, request, version, timeout) -> {
      try {
        return CompletableFuture.completedFuture(send(byId.get(id), request, version));
      } catch (KafkaException e) {
        return CompletableFuture.failedFuture(e);
      }
    };
  }

  private ApiMessage send(Node broker, ApiMessage request, short newestVersion) {
    if (request instanceof OffsetFetchRequestData fetch) {
      // Before Kafka 3.0 this request had other fields, which the library translates.
      OffsetFetchResponse answer =
          (OffsetFetchResponse)
              ask(broker, OffsetFetchRequest.Builder.forTopicNames(fetch, false), timeoutMs());
      return new OffsetFetchResponseData()
          .setGroups(fetch.groups().stream().map(each -> answer.group(each.groupId())).toList());
    }
    ApiKeys api = ApiKeys.forId(request.apiKey());
    AbstractRequest.Builder<?> question =
        new AbstractRequest.Builder<>(api, api.oldestVersion(), newestVersion) {
          @Override
          public AbstractRequest build(short version) {
            ByteBufferAccessor bytes = MessageUtil.toByteBufferAccessor(request, version);
            return AbstractRequest.parseRequest(api, version, bytes).request;
          }
        };
    return ask(broker, question, timeoutMs()).data();
  }

  @Override
  public void close() {
    client.close();
    metrics.close();
  }
}
