package milena.broker.reconciler;

import static org.junit.Assert.assertEquals;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import milena.broker.controller.Controller;
import milena.broker.controller.Controller.AssignReplicas;
import milena.broker.controller.Controller.ReplicasAssigned;
import milena.common.Outcome;
import milena.common.TopicIdPartition;
import milena.metadata.AssignedReplica;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.After;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class DirectoryAssignmentTest extends JUnitSuite {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final TopicIdPartition FIRST = new TopicIdPartition(new Uuid(7, 7), 0);
  private static final TopicIdPartition SECOND = new TopicIdPartition(new Uuid(7, 7), 1);
  private static final Uuid OLD = new Uuid(1, 1);
  private static final Uuid NEW = new Uuid(2, 2);

  private final ActorTestKit kit =
      ActorTestKit.create(
          "directory-assignments",
          ConfigFactory.parseString("akka.actor.provider = local")
              .withFallback(ConfigFactory.load()));
  private final TestProbe<Controller.Command> controller = kit.createTestProbe();
  private final ActorRef<DirectoryAssignment> sender =
      kit.spawn(DirectoryAssignment.sender(1, () -> 40, controller.getRef()));

  @After
  public void end() {
    kit.shutdownTestKit();
  }

  @Test
  public void repeatsAnAssignmentUntilAControllerHasResponded() {
    sender.tell(new DirectoryAssignment(FIRST, OLD));
    respond(expect(FIRST, OLD), Errors.NOT_CONTROLLER);
    respond(expect(FIRST, OLD), Errors.UNKNOWN_TOPIC_ID);
    sender.tell(new DirectoryAssignment(SECOND, OLD));
    expect(SECOND, OLD);
  }

  @Test
  public void aRepeatedAssignmentDoesNotReplaceANewerOne() {
    sender.tell(new DirectoryAssignment(FIRST, OLD));
    AssignReplicas first = expect(FIRST, OLD);
    sender.tell(new DirectoryAssignment(FIRST, NEW));
    respond(first, Errors.REQUEST_TIMED_OUT);
    expect(FIRST, NEW);
  }

  private AssignReplicas expect(TopicIdPartition id, Uuid directory) {
    AssignReplicas command = controller.expectMessageClass(AssignReplicas.class, TIMEOUT);
    assertEquals(List.of(new AssignedReplica(id, directory)), command.replicas());
    return command;
  }

  private static void respond(AssignReplicas command, Errors error) {
    command.replyTo().tell(new ReplicasAssigned(List.of(Outcome.of(error))));
  }
}
