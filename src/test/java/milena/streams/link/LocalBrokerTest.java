package milena.streams.link;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import milena.broker.partition.PartitionRegistry;
import milena.broker.reading.TieredReplica;
import org.apache.kafka.common.Uuid;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

public class LocalBrokerTest extends JUnitSuite {
  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  /** The console takes an empty answer for the end of the records. */
  @Test
  public void evenAReadThatMustNotWaitWaitsForTheStore() throws IOException {
    PartitionRegistry registry = new PartitionRegistry();
    try (TieredReplica tiered =
        new TieredReplica(folder.getRoot().toPath(), new Uuid(1, 1), 3, 10)) {
      tiered.write(4).move().start(registry);
      CompletableFuture<ReadResponse> response =
          new LocalBroker(0, registry, null, 1 << 20, Runnable::run, null)
              .read(new ReadRequest(tiered.handle.id(), 1, 1 << 20, 0, true))
              .toCompletableFuture();
      assertFalse(response.isDone());
      tiered.load();
      assertEquals(List.of(1L, 2L), TieredReplica.offsets(response.join().records()));
    }
  }
}
