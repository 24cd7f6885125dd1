package milena.broker.membership;

import akka.actor.ActorRef;
import akka.actor.ActorSystem;
import akka.io.Tcp;
import akka.io.TcpMessage;
import com.typesafe.config.ConfigFactory;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import milena.common.Problems;
import milena.it.fixture.Await;
import milena.testing.LogLines;
import org.junit.After;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class UnreachablePortsTest extends JUnitSuite {
  private final ActorSystem system =
      ActorSystem.create("ports", ConfigFactory.parseString("akka.actor.provider=local"));
  private final ActorRef ports = system.actorOf(UnreachablePorts.props(new Problems(1)));

  @After
  public void stop() {
    system.terminate();
  }

  @Test
  public void namesAProxyThatAcceptsAndCloses() throws Exception {
    try (LogLines log = new LogLines("milena");
        ServerSocket proxy = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Tcp.get(system)
          .manager()
          .tell(TcpMessage.connect((InetSocketAddress) proxy.getLocalSocketAddress()), ports);
      proxy.accept().close();
      Await.until(
          "it is logged",
          () -> !log.containing(proxy.getLocalPort() + ": the port closes").isEmpty());
    }
  }

  @Test
  public void describesATimeout() throws Exception {
    try (LogLines log = new LogLines("milena")) {
      ports.tell(
          TcpMessage.connect(InetSocketAddress.createUnresolved("broker", 1))
              .failureMessage()
              .withCause(new ConnectException("Connect timeout of Some(3 seconds) expired")),
          ActorRef.noSender());
      Await.until(
          "it is logged", () -> !log.containing("broker:1: no response within 3 s").isEmpty());
    }
  }
}
