package milena.streams.port;

import static org.junit.Assert.assertEquals;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import milena.common.TopicIdPartition;
import milena.streams.link.WriteRequest;
import org.apache.kafka.common.Uuid;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Which writes share a request. Batches are told apart by their sizes. */
public class ProduceQueueTest extends JUnitSuite {
  private final ProduceQueue queue = new ProduceQueue(100);

  @Test
  public void aRequestHasTheFirstBatchOfEachPartition() {
    write(0, 1, null);
    write(0, 2, null);
    write(1, 3, null);
    assertEquals(List.of(List.of(1, 3), List.of(2)), requests());
  }

  @Test
  public void aSmallBatchDoesNotOvertakeOneThatDoesNotFit() {
    write(0, 60, null);
    write(1, 200, null);
    write(1, 5, null);
    write(2, 40, null);
    assertEquals(List.of(List.of(60, 40), List.of(200), List.of(5)), requests());
  }

  @Test
  public void transactionsShareNoRequest() {
    write(0, 1, "a");
    write(1, 2, "b");
    write(2, 3, "a");
    assertEquals(List.of(List.of(1, 3), List.of(2)), requests());
  }

  private void write(int partition, int bytes, String transactionalId) {
    WriteRequest request =
        new WriteRequest(
            new TopicIdPartition(new Uuid(1, 1), partition),
            (short) -1,
            1_000,
            transactionalId,
            ByteBuffer.allocate(bytes));
    queue.add(new ProduceQueue.Write(request, new CompletableFuture<>()));
  }

  private List<List<Integer>> requests() {
    List<List<Integer>> requests = new ArrayList<>();
    while (!queue.isEmpty()) {
      requests.add(
          queue.take().values().stream().map(each -> each.request().batch().remaining()).toList());
    }
    return requests;
  }
}
