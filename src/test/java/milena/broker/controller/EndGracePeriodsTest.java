package milena.broker.controller;

import static org.junit.Assert.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import milena.metadata.ClusterImage;
import milena.metadata.DeletedTopic;
import milena.metadata.MetadataEvent;
import milena.metadata.Rollback;
import org.apache.kafka.common.Uuid;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** When a deleted topic loses its objects in remote storage. */
public class EndGracePeriodsTest extends JUnitSuite {
  private static final Map<String, String> TIERED = Map.of("remote.storage.enable", "true");
  private static final DeletedTopic TOPIC =
      new DeletedTopic(new Uuid(7, 7), "t", 100, 1, 1, 0, TIERED, Optional.empty());

  @Test
  public void theRemoteGracePeriodPausesUntilARollbackIsAccepted() {
    ClusterImage image = ClusterImage.EMPTY.apply(TOPIC.stored());
    assertEquals(List.of(), decide(image, 99));
    assertEquals(List.of(TOPIC.removed()), decide(image, 100));

    image = image.applyAll(Rollback.declare(image, 0, 0, "it was restored"));
    assertEquals(List.of(), decide(image, 100));
    assertEquals(List.of(TOPIC.removed()), decide(image.apply(Rollback.of(image).accepted()), 100));
  }

  private static List<MetadataEvent> decide(ClusterImage image, long deletedUpToMs) {
    return new ClusterCommands.EndGracePeriods(deletedUpToMs, null).decide(image, null).events();
  }
}
