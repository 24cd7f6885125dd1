package milena.kafka.interbroker;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.ApiRegistry;
import milena.kafka.api.ImageBox;
import milena.kafka.api.RequestContext;
import milena.kafka.server.KafkaServer;
import milena.kafka.server.ServerConfig;
import milena.kafka.server.ServerConfigs;
import milena.metadata.BrokerEvent;
import milena.metadata.BrokerImage;
import milena.metadata.BrokerImage.Endpoint;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.NetworkException;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.After;
import org.junit.Assert;
import org.junit.Before;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Requests over a real socket to a broker whose answers the test gives. */
public class BrokerRequestsTest extends JUnitSuite {
  private static final int PEER = 2;
  private static final short VERSION = 5;

  private final BrokerConnections connections =
      new BrokerConnections(1, 10_000, 10_000, -1, () -> null);
  private final ImageBox images = new ImageBox();
  private final BrokerRequests requests = new BrokerRequests(connections, images, "PLAINTEXT");
  private final BlockingQueue<CompletableFuture<AddPartitionsToTxnResponseData>> arrived =
      new LinkedBlockingQueue<>();
  private KafkaServer server;

  @Before
  public void start() throws IOException {
    server = listen(0);
    images.apply(
        new BrokerEvent.BrokerRegistered(
            new BrokerImage(
                PEER,
                1,
                Uuid.randomUuid(),
                Map.of("PLAINTEXT", new Endpoint("127.0.0.1", port(), "PLAINTEXT")),
                Optional.empty(),
                List.of(),
                false,
                false)));
  }

  @After
  public void stop() {
    connections.close();
    server.close();
  }

  @Test
  public void aBrokerServesOneRequestAfterAnother() throws Exception {
    for (Errors error : List.of(Errors.NONE, Errors.CLUSTER_AUTHORIZATION_FAILED)) {
      var response = send(PEER);
      reply(error);
      assertEquals(error.code(), errorOf(response));
    }
  }

  @Test
  public void aRestartedBrokerIsReachedAgain() throws Exception {
    var first = send(PEER);
    reply(Errors.NONE);
    errorOf(first);
    int port = port();
    var waiting = send(PEER);
    arrived.take();
    server.close();
    assertFails(waiting);
    server = listen(port);
    var again = send(PEER);
    reply(Errors.NONE);
    assertEquals(0, errorOf(again));
  }

  @Test
  public void nobodyWaitsForAFencedBroker() throws Exception {
    var waiting = send(PEER);
    arrived.take();
    images.apply(new BrokerEvent.BrokerStateChanged(PEER, 1, true, false));
    assertFails(waiting);
    assertFails(send(PEER));
    assertFails(send(99));
  }

  private KafkaServer listen(int port) throws IOException {
    KafkaServer bound =
        KafkaServer.bind(
            ServerConfigs.of(
                List.of(new ServerConfig.Listener("PLAINTEXT", "127.0.0.1", port, null))));
    bound.serve(new ApiRegistry(Map.of(ApiKeys.ADD_PARTITIONS_TO_TXN, new Responses())));
    return bound;
  }

  private int port() {
    return server.addresses().get("PLAINTEXT").getPort();
  }

  private CompletionStage<ApiMessage> send(int broker) {
    return requests.call(broker, new AddPartitionsToTxnRequestData(), VERSION);
  }

  private void reply(Errors error) throws InterruptedException {
    arrived.take().complete(new AddPartitionsToTxnResponseData().setErrorCode(error.code()));
  }

  private static short errorOf(CompletionStage<ApiMessage> reply) throws Exception {
    ApiMessage response = reply.toCompletableFuture().get(10, TimeUnit.SECONDS);
    return ((AddPartitionsToTxnResponseData) response).errorCode();
  }

  private static void assertFails(CompletionStage<ApiMessage> response) {
    Throwable failure =
        Assert.assertThrows(
            ExecutionException.class,
            () -> response.toCompletableFuture().get(10, TimeUnit.SECONDS));
    assertTrue(failure.toString(), failure.getCause() instanceof NetworkException);
  }

  private final class Responses implements ApiHandler<AddPartitionsToTxnRequestData> {
    @Override
    public CompletionStage<AddPartitionsToTxnResponseData> handle(
        RequestContext context, AddPartitionsToTxnRequestData request) {
      CompletableFuture<AddPartitionsToTxnResponseData> response = new CompletableFuture<>();
      arrived.add(response);
      return response;
    }
  }
}
