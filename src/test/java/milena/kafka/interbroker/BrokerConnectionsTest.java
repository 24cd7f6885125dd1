package milena.kafka.interbroker;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import milena.broker.fetcher.FetcherConnection;
import milena.kafka.api.ApiRegistry;
import milena.kafka.api.data.LocalTopics;
import milena.kafka.server.KafkaServer;
import milena.kafka.server.ServerConfig;
import milena.kafka.server.ServerConfigs;
import milena.metadata.BrokerImage.Endpoint;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.After;
import org.junit.Assert;
import org.junit.Before;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Fetches over a real socket. */
public class BrokerConnectionsTest extends JUnitSuite {
  private final LocalTopics topics = new LocalTopics();
  private final BrokerConnections connections =
      new BrokerConnections(1, 10_000, 10_000, -1, () -> null);
  private KafkaServer server;
  private FetcherConnection connection;

  @Before
  public void connect() throws IOException {
    topics.topic("t", 1);
    server =
        KafkaServer.bind(
            ServerConfigs.of(
                List.of(new ServerConfig.Listener("PLAINTEXT", "127.0.0.1", 0, null))));
    server.serve(new ApiRegistry(Map.of(ApiKeys.FETCH, topics.fetchHandler(1))));
    int port = server.addresses().get("PLAINTEXT").getPort();
    connection = connections.dial(new Endpoint("127.0.0.1", port, "PLAINTEXT"));
  }

  @After
  public void stop() {
    connections.close();
    server.close();
    topics.close();
  }

  @Test
  public void aConnectionCarriesOneFetchAfterAnother() throws Exception {
    var partition = topics.host("t", 0);
    for (int records = 1; records < 4; records++) {
      partition.append("a");
      FetcherConnection.Response response =
          connection.fetch(request(0), () -> {}).toCompletableFuture().get(10, TimeUnit.SECONDS);
      var data = response.response().responses().get(0).partitions().get(0);
      assertEquals(records, data.highWatermark());
      response.memory().release();
    }
  }

  @Test
  public void aFetchFailsWhenItsConnectionCloses() throws Exception {
    topics.host("t", 0);
    connection.fetch(request(0), () -> {}).toCompletableFuture().get(10, TimeUnit.SECONDS);
    var waiting = connection.fetch(request(10_000), () -> {}).toCompletableFuture();
    server.close();
    Throwable failure =
        Assert.assertThrows(ExecutionException.class, () -> waiting.get(10, TimeUnit.SECONDS));
    assertTrue(failure.toString(), failure.getCause() instanceof IOException);
  }

  private FetchRequestData request(int maxWaitMs) {
    FetchTopic topic =
        new FetchTopic().setTopicId(topics.partitions().images().current().topic("t").id());
    topic.partitions().add(new FetchPartition().setPartition(0).setPartitionMaxBytes(1 << 20));
    return new FetchRequestData().setMaxWaitMs(maxWaitMs).setMinBytes(1).setTopics(List.of(topic));
  }
}
