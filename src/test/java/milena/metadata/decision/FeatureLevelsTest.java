package milena.metadata.decision;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.nio.ByteBuffer;
import java.util.List;
import milena.metadata.ClusterImage;
import milena.metadata.MetadataEvent;
import milena.metadata.format.EventCodec;
import milena.metadata.format.ImageCodec;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class FeatureLevelsTest extends JUnitSuite {
  @Test
  public void aChangedLevelIsStored() {
    ClusterImage fresh = ClusterImage.EMPTY;
    assertEquals(2, FeatureLevels.transactionVersion(fresh));
    ClusterImage changed = fresh;
    for (short level : new short[] {1, 0}) {
      List<MetadataEvent> events = FeatureLevels.changeTransactionVersion(changed, level).events();
      events = EventCodec.decode(ByteBuffer.wrap(EventCodec.encode(events)));
      for (MetadataEvent event : events) {
        changed = changed.apply(event);
      }
      assertEquals(level, FeatureLevels.transactionVersion(changed));
    }
    assertEquals(
        0, FeatureLevels.transactionVersion(ImageCodec.decode(ImageCodec.encode(changed))));
    assertTrue(FeatureLevels.changeTransactionVersion(changed, (short) 0).events().isEmpty());
  }
}
