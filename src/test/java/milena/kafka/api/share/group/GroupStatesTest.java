package milena.kafka.api.share.group;

import static org.junit.Assert.assertEquals;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import milena.broker.group.GroupContext;
import milena.broker.group.GroupCoordinators;
import milena.common.TopicIdPartition;
import milena.group.GroupPlugins;
import milena.share.state.ShareStateResponse;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class GroupStatesTest extends JUnitSuite {
  /** An administrator must know: the group's next member has it begin elsewhere. */
  @Test
  public void anOffsetThatTheGroupDoesntHearOfIsntSet() {
    GroupCoordinators elsewhere =
        new GroupCoordinators(
            null, new GroupContext(null, null, null, null, GroupPlugins.BUILT_IN, nowMs -> true));
    GroupStates states =
        new GroupStates(
            elsewhere,
            (key, request) -> CompletableFuture.completedFuture(new ShareStateResponse.Done()));
    TopicIdPartition partition = new TopicIdPartition(new Uuid(1, 2), 0);
    assertEquals(
        Map.of(partition, Errors.NOT_COORDINATOR),
        states.create("g", 5, Map.of(partition, 100L)).toCompletableFuture().join());
  }
}
