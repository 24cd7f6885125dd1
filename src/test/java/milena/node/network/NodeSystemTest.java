package milena.node.network;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertNotEquals;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.AskPattern;
import akka.actor.typed.javadsl.Behaviors;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import milena.broker.membership.ControllerNames;
import milena.common.StartFailure;
import milena.node.settings.Remoting;
import milena.node.settings.Settings;
import org.junit.Assert;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class NodeSystemTest extends JUnitSuite {

  @Test
  public void aTakenPortIsNamedInOneLine() throws Exception {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      int port = taken.getLocalPort();
      Remoting remoting = new Remoting("127.0.0.1", port, "127.0.0.1", port);
      StartFailure rejection =
          Assert.assertThrows(
              StartFailure.class,
              () ->
                  NodeSystem.start(
                      Behaviors.empty(),
                      Settings.of(Map.of()).config(),
                      remoting,
                      List.of(),
                      Optional.empty(),
                      ControllerNames.none()));
      assertEquals(
          "This node can't listen for other nodes at 127.0.0.1:"
              + port
              + ": another process uses this port. Stop it, or choose another port.",
          rejection.getMessage());
    }
  }

  @Test
  public void aReplyToAnEarlierRunCanNotReachTheNextOne() throws Exception {
    assertNotEquals(firstReplyAddress(), firstReplyAddress());
  }

  private static String firstReplyAddress() throws Exception {
    ActorSystem<ActorRef<String>> system =
        NodeSystem.start(
            Behaviors.receiveMessage(
                replyTo -> {
                  replyTo.tell(replyTo.path().name());
                  return Behaviors.same();
                }),
            Settings.of(Map.of()).config(),
            new Remoting("127.0.0.1", 0, "127.0.0.1", 0),
            List.of(),
            Optional.empty(),
            ControllerNames.none());
    try {
      return AskPattern.<ActorRef<String>, String>ask(
              system, replyTo -> replyTo, Duration.ofMinutes(1), system.scheduler())
          .toCompletableFuture()
          .get();
    } finally {
      system.terminate();
      system.getWhenTerminated().toCompletableFuture().get();
    }
  }
}
