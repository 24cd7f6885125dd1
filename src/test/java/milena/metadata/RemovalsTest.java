package milena.metadata;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.util.List;
import milena.metadata.format.ImageCodec;
import org.apache.kafka.common.Uuid;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class RemovalsTest extends JUnitSuite {
  private static ClusterImage withDeleted(int topics) {
    ClusterImage image = ClusterImage.EMPTY;
    for (int i = 0; i < topics; i++) {
      image = image.apply(created(i)).apply(new TopicEvent.TopicDeleted(new Uuid(1, i)));
    }
    return image;
  }

  private static TopicEvent created(int id) {
    return new TopicEvent.TopicCreated(new Uuid(1, id), "t", List.of());
  }

  @Test
  public void aSnapshotKeepsTheNewestRemovals() {
    ClusterImage image = ImageCodec.decode(ImageCodec.encode(withDeleted(Removals.MAX + 1)));
    assertFalse(image.removals().hasTopic(new Uuid(1, 0)));
    assertTrue(image.removals().hasTopic(new Uuid(1, 1)));
    assertTrue(image.removals().hasTopic(new Uuid(1, Removals.MAX)));
    assertEquals(ClusterImage.EMPTY.configs(), image.configs());
  }

  @Test
  public void aTopicThatIsBroughtBackIsNotDeleted() {
    assertFalse(withDeleted(1).apply(created(0)).removals().hasTopic(new Uuid(1, 0)));
  }
}
