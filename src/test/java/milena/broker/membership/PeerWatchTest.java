package milena.broker.membership;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertNotNull;

import akka.actor.ActorSystem;
import akka.actor.testkit.typed.javadsl.TestKitJunitResource;
import akka.actor.testkit.typed.javadsl.TestProbe;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import milena.broker.controller.Controller;
import milena.kafka.api.ImageBox;
import milena.metadata.BrokerEvent.BrokerRegistered;
import milena.metadata.BrokerImage;
import milena.metadata.BrokerImage.Endpoint;
import milena.metadata.MemberEvent.NodePresent;
import milena.metadata.MemberNode;
import org.apache.kafka.common.Uuid;
import org.junit.After;
import org.junit.ClassRule;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class PeerWatchTest extends JUnitSuite {
  @ClassRule public static final TestKitJunitResource typed = new TestKitJunitResource();

  private static final Duration LIMIT = Duration.ofSeconds(30);

  private final ActorSystem system = ActorSystem.create("watch");

  @After
  public void stop() {
    system.terminate();
  }

  /** Its connections stay idle, which a listener with TLS or SASL doesn't allow. */
  @Test
  public void watchesTheActorSystemOfABrokerWhoseListenerIsSecure() throws IOException {
    for (String protocol : List.of("PLAINTEXT", "SASL_SSL")) {
      InetAddress here = InetAddress.getLoopbackAddress();
      try (ServerSocket kafka = new ServerSocket(0, 5, here);
          ServerSocket remoting = new ServerSocket(0, 5, here)) {
        String host = here.getHostAddress();
        Endpoint endpoint = new Endpoint(host, kafka.getLocalPort(), protocol);
        ImageBox images =
            broker(new Endpoint(host, kafka.getLocalPort(), protocol), remoting.getLocalPort());
        system.actorOf(PeerWatch.props(1, "IT", Optional.empty(), images, new HashSet<>()));
        ServerSocket watched = protocol.equals("PLAINTEXT") ? kafka : remoting;
        watched.setSoTimeout(20_000);
        try (Socket connection = watched.accept()) {
          assertNotNull(connection);
        }
      }
    }
  }

  private static ImageBox broker(Endpoint endpoint, int remotingPort) {
    return new ImageBox()
        .apply(
            new NodePresent(new MemberNode(2, endpoint.host(), remotingPort, 7, true)),
            new BrokerRegistered(
                new BrokerImage(
                    2,
                    1,
                    Uuid.randomUuid(),
                    Map.of("IT", endpoint),
                    Optional.empty(),
                    List.of(),
                    false,
                    false)));
  }

  @Test
  public void aBrokerWhosePortRefusesIsKnownUntilItIsBack() throws IOException {
    InetAddress here = InetAddress.getLoopbackAddress();
    Set<Integer> refusing = ConcurrentHashMap.newKeySet();
    TestProbe<Controller.Command> controller = typed.createTestProbe();
    ServerSocket port = new ServerSocket(0, 5, here);
    Endpoint endpoint = new Endpoint(here.getHostAddress(), port.getLocalPort(), "PLAINTEXT");
    ImageBox images = broker(endpoint, 1);
    system.actorOf(
        PeerWatch.props(1, "IT", Optional.of(controller.getRef()::tell), images, refusing));
    port.accept().close();
    port.close();
    controller.awaitAssert(LIMIT, () -> assertSet(Set.of(2), refusing));
    try (ServerSocket again = new ServerSocket(endpoint.port(), 5, here)) {
      again.accept().close();
      controller.awaitAssert(LIMIT, () -> assertSet(Set.of(), refusing));
    }
  }

  private static Void assertSet(Set<Integer> expected, Set<Integer> found) {
    assertEquals(expected, found);
    return null;
  }
}
