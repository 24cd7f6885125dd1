package milena.broker.group;

import static milena.broker.group.DescriptionsInMemory.ALL_BYTES_MAX;
import static milena.broker.group.DescriptionsInMemory.EACH_BYTES_MAX;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertNull;
import static org.junit.Assert.assertTrue;

import java.util.stream.IntStream;
import milena.group.streams.DescriptionStore.Failure;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** The descriptions of topologies have a bound, each alone and all together. */
public class DescriptionsInMemoryTest extends JUnitSuite {
  private final DescriptionsInMemory store = new DescriptionsInMemory();

  private Failure set(String group, byte[] description) {
    return store.set(group, 0, description).toCompletableFuture().join();
  }

  private boolean has(String group) {
    return store.get(group, 0).toCompletableFuture().join() != null;
  }

  @Test
  public void oneThatIsTooLargeIsRejectedForGood() {
    assertTrue(set("large", new byte[EACH_BYTES_MAX + 1]).isFinal());
    assertFalse(has("large"));
  }

  @Test
  public void thoseThatNobodyReadsMakeRoom() {
    byte[] largest = new byte[EACH_BYTES_MAX];
    set("read", largest);
    for (int i = 0; i < 100; i++) {
      assertNull(set("g" + i, largest));
      assertNull(set("g" + i, largest));
      assertTrue(has("read"));
    }
    assertTrue(has("g99"));
    long others = IntStream.range(0, 100).filter(i -> has("g" + i)).count();
    assertEquals(ALL_BYTES_MAX / EACH_BYTES_MAX - 2, others);
  }
}
