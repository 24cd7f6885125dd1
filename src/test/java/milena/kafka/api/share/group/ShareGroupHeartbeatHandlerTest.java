package milena.kafka.api.share.group;

import static org.junit.Assert.assertEquals;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import milena.broker.coordinator.CoordinatorWorld;
import milena.group.GroupConfigs;
import milena.kafka.api.RequestContexts;
import milena.kafka.api.group.GroupProtocols;
import milena.metadata.decision.FeatureLevels;
import milena.share.state.ShareStateResponse;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.After;
import org.junit.Before;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** A member's first heartbeats, with a real group coordinator. */
public class ShareGroupHeartbeatHandlerTest extends JUnitSuite {
  private final CoordinatorWorld world = new CoordinatorWorld(GroupConfigs.DEFAULTS);
  private final CompletableFuture<ShareStateResponse> created = new CompletableFuture<>();
  private ShareGroupHeartbeatHandler handler;

  @Before
  public void lead() {
    world.lead(1, 1);
    world.makeTopic("t");
    world.apply(FeatureLevels.withGroupProtocols());
    handler =
        new ShareGroupHeartbeatHandler(
            world.groups(),
            new GroupProtocols(world.images(), List.of()),
            new GroupStates(world.groups(), (key, request) -> created));
    CoordinatorWorld.await(() -> beat(1).errorCode() == Errors.UNKNOWN_MEMBER_ID.code());
  }

  @After
  public void stop() {
    world.close();
  }

  private ShareGroupHeartbeatResponseData beat(int epoch) {
    ShareGroupHeartbeatRequestData request =
        new ShareGroupHeartbeatRequestData()
            .setGroupId("g")
            .setMemberId("m")
            .setMemberEpoch(epoch)
            .setSubscribedTopicNames(epoch == 0 ? List.of("t") : null);
    return handler.handle(RequestContexts.version(1), request).toCompletableFuture().join();
  }

  @Test(timeout = 60_000)
  public void theFirstResponseHasThePartitions() {
    created.complete(new ShareStateResponse.Done());
    assertEquals(1, beat(0).assignment().topicPartitions().size());
  }

  @Test(timeout = 60_000)
  public void aMemberJoinsThoughTheShareCoordinatorDoesntRespond() {
    ShareGroupHeartbeatResponseData joined = beat(0);
    assertEquals(Errors.NONE.code(), joined.errorCode());
    assertEquals(List.of(), joined.assignment().topicPartitions());

    created.complete(new ShareStateResponse.Done());
    CoordinatorWorld.await(() -> beat(joined.memberEpoch()).assignment() != null);
    assertEquals(1, beat(joined.memberEpoch()).assignment().topicPartitions().size());
  }
}
