package milena.client;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;
import static org.junit.Assume.assumeTrue;

import akka.actor.ActorSystem;
import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.Cluster;
import akka.cluster.MemberStatus;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import milena.cli.client.DirectBrokerClient;
import milena.client.network.AddressClient;
import milena.it.fixture.Await;
import milena.kafka.api.ImageBox;
import milena.kafka.interbroker.BrokerConnections;
import milena.kafka.interbroker.BrokerRequests;
import milena.metadata.BrokerEvent;
import milena.metadata.BrokerImage;
import milena.metadata.BrokerImage.Endpoint;
import milena.mirror.runtime.source.SourceClient;
import milena.streams.link.LocalBroker;
import milena.streams.link.MemberLink;
import milena.streams.link.PendingResponses;
import milena.streams.link.StreamGateway;
import milena.streams.link.StreamLink;
import milena.streams.link.StreamMessage;
import milena.streams.link.StreamMessage.Ask;
import milena.streams.port.PortLinks;
import milena.testing.Slow;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.utils.Utils;
import org.junit.After;
import org.junit.Assert;
import org.junit.Before;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.runner.RunWith;
import org.junit.runners.Parameterized;
import org.scalatestplus.junit.JUnitSuite;

/** What every {@link BrokerClient} promises, whatever its transport. */
@Category(Slow.class)
@RunWith(Parameterized.class)
public class BrokerClientContractTest extends JUnitSuite {
  private static final short VERSION = 4;
  private static final Duration SHORT = Duration.ofMillis(200);

  /** Longer than any test waits, so that a deadline cannot hide a lost call. */
  private static final Duration LONG = Duration.ofHours(1);

  public enum Transport {
    NETTY,
    NETWORK_CLIENT_OF_STREAMS,
    NETWORK_CLIENT_OF_MIRRORS,
    NETWORK_CLIENT_OF_COMMANDS,
    REMOTING,
    IN_PROCESS
  }

  @Parameterized.Parameter public Transport transport;

  private ScriptedBroker broker;
  private BrokerClient client;
  private Runnable closeClient = () -> {};
  private ActorSystem system;
  private final Set<Integer> fenced = ConcurrentHashMap.newKeySet();

  @Parameterized.Parameters(name = "{0}")
  public static Transport[] transports() {
    return Transport.values();
  }

  @Before
  public void connect() throws Exception {
    broker = new ScriptedBroker();
    client =
        switch (transport) {
          case NETTY -> netty();
          case NETWORK_CLIENT_OF_STREAMS -> byId();
          case NETWORK_CLIENT_OF_MIRRORS ->
              byAddress(new SourceClient("test", any -> {}, this::settings));
          case NETWORK_CLIENT_OF_COMMANDS ->
              byAddress(new DirectBrokerClient(Utils.mkProperties(settings())));
          case REMOTING -> remoting();
          case IN_PROCESS -> new MemberLink(null, null, local(ScriptedBroker.ID), "test");
        };
    await(client.call(BrokerClient.ANY, new MetadataRequestData(), VERSION, LONG));
  }

  @After
  public void stop() throws Exception {
    broker.stop();
    broker.release();
    closeClient.run();
    if (system != null) {
      system.terminate();
      await(system.getWhenTerminated());
    }
  }

  @Test
  public void concurrentCallsGetTheirOwnResponses() throws Exception {
    var responses = IntStream.range(0, 200).parallel().mapToObj(k -> echo("call " + k)).toList();

    for (int k = 0; k < responses.size(); k++) {
      assertEquals("call " + k, await(responses.get(k)));
    }
  }

  @Test
  public void quickCallsOvertakeASlowOne() throws Exception {
    CompletableFuture<ApiMessage> slow = heldCall();

    for (int k = 0; k < 10; k++) {
      assertEquals("quick", await(echo("quick")));
    }

    assertFalse(slow.isDone());
    broker.release();
    assertEquals("released", ((JoinGroupResponseData) await(slow)).memberId());
  }

  @Test
  public void aCallFailsAtItsDeadlineAndItsLateResponseIsDropped() throws Exception {
    assertFails(TimeoutException.class, call(new JoinGroupRequestData(), SHORT));

    broker.release();
    assertEquals("next", await(echo("next")));
  }

  @Test
  public void theDeadlineIncludesTheWaitBehindOtherCalls() {
    for (int k = 0; k < 10; k++) {
      call(new JoinGroupRequestData(), LONG);
    }

    assertFails(TimeoutException.class, call(new JoinGroupRequestData(), SHORT));
  }

  @Test
  public void aResponseWithAWrongCorrelationIdIsRejected() throws Exception {
    assumeConnection();
    // Remoting has no order of responses, so it takes an unknown id for a late response.
    Duration timeout = transport == Transport.REMOTING ? SHORT : LONG;

    assertFails(RetriableException.class, call(new HeartbeatRequestData(), timeout));
    assertEquals("next", await(echo("next")));
  }

  @Test
  public void callsToALostBrokerFailAndAreRetriable() throws Exception {
    assumeConnection();
    if (transport == Transport.REMOTING) {
      // A crashed broker is fenced long before it leaves the actor cluster.
      fenced.add(ScriptedBroker.ID);
      assertFails(RetriableException.class, call(new JoinGroupRequestData(), LONG));
      fenced.clear();
    }
    List<CompletionStage<?>> calls = new ArrayList<>(List.of(heldCall()));
    for (int k = 0; k < 10; k++) {
      calls.add(call(new JoinGroupRequestData(), LONG));
    }

    broker.stop();
    if (system != null) {
      Cluster.get(system).leave(Cluster.get(system).selfAddress());
    }

    calls.forEach(call -> assertFails(RetriableException.class, call));
  }

  @Test
  public void aCallToAnUnknownBrokerIsRetriable() {
    assumeConnection();
    assertFails(
        RetriableException.class, client.call(99, new MetadataRequestData(), VERSION, LONG));
  }

  @Test
  public void closingFailsPendingAndLaterCalls() throws Exception {
    assumeConnection();
    CompletionStage<?> pending = heldCall();

    closeClient.run();

    assertFails(KafkaException.class, pending);
    assertFails(KafkaException.class, echo("too late"));
  }

  private void assumeConnection() {
    assumeTrue(transport != Transport.IN_PROCESS);
  }

  private CompletableFuture<ApiMessage> call(ApiMessage request, Duration timeout) {
    return client.call(ScriptedBroker.ID, request, VERSION, timeout).toCompletableFuture();
  }

  private CompletableFuture<ApiMessage> heldCall() throws Exception {
    CompletableFuture<ApiMessage> call = call(new JoinGroupRequestData(), LONG);
    broker.awaitHeldRequest();
    return call;
  }

  private CompletionStage<String> echo(String text) {
    return call(new DescribeGroupsRequestData().setGroups(List.of(text)), LONG)
        .thenApply(response -> ((DescribeGroupsResponseData) response).groups().get(0).groupId());
  }

  private static <T> T await(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(1, TimeUnit.MINUTES);
  }

  private static void assertFails(Class<?> expected, CompletionStage<?> call) {
    Throwable cause = Assert.assertThrows(ExecutionException.class, () -> await(call)).getCause();
    assertTrue(cause.toString(), expected.isInstance(cause));
  }

  private BrokerClient netty() {
    int timeoutMs = (int) LONG.toMillis();
    BrokerConnections connections = new BrokerConnections(0, timeoutMs, timeoutMs, -1, () -> null);
    closeClient = connections::close;
    ImageBox images = new ImageBox();
    images.apply(
        new BrokerEvent.BrokerRegistered(
            new BrokerImage(
                ScriptedBroker.ID,
                1,
                Uuid.randomUuid(),
                Map.of("PLAINTEXT", new Endpoint(ScriptedBroker.HOST, broker.port(), "PLAINTEXT")),
                Optional.empty(),
                List.of(),
                false,
                false)));
    return new BrokerRequests(connections, images, "PLAINTEXT");
  }

  private Map<String, String> settings() {
    return Map.of("bootstrap.servers", ScriptedBroker.HOST + ":" + broker.port());
  }

  private BrokerClient byId() {
    PortLinks links = new PortLinks(settings());
    closeClient = links::close;
    return links;
  }

  private BrokerClient byAddress(AddressClient opened) {
    closeClient = opened::close;
    return opened.to(List.of(new Node(ScriptedBroker.ID, ScriptedBroker.HOST, broker.port())));
  }

  private LocalBroker local(int id) {
    return new LocalBroker(
        id, null, (clientId, version, request) -> broker.handle(request), 0, null, null);
  }

  /** The link and the gateway are actors of a cluster with one member. */
  private BrokerClient remoting() {
    system =
        ActorSystem.create(
            "contract",
            ConfigFactory.parseString(
                    """
                    akka.actor.provider = cluster
                    akka.remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
                    akka.cluster { roles = [broker-1], jmx.enabled = off }
                    akka.coordinated-shutdown.run-by-actor-system-terminate = off
                    """)
                .withFallback(ConfigFactory.defaultReference()));
    Cluster cluster = Cluster.get(system);
    cluster.join(cluster.selfAddress());
    Await.until("the member is up", () -> cluster.selfMember().status() == MemberStatus.up());
    ActorRef<StreamMessage> gateway =
        Adapter.spawnAnonymous(system, StreamGateway.create(local(ScriptedBroker.ID)));
    Adapter.spawn(
        system,
        Behaviors.<Ask>receiveMessage(
            ask -> {
              boolean isHeartbeat = ask.bytes().toByteBuffer().getShort(1) == ApiKeys.HEARTBEAT.id;
              gateway.tell(
                  isHeartbeat ? new Ask(-ask.id(), ask.replyTo(), 0, 1, ask.bytes()) : ask);
              return Behaviors.same();
            }),
        StreamGateway.NAME);
    PendingResponses pending = new PendingResponses();
    closeClient = system::terminate;
    return new MemberLink(
        Adapter.spawnAnonymous(system, StreamLink.create(pending, fenced::contains)),
        pending,
        local(ScriptedBroker.ID + 1),
        "test");
  }
}
