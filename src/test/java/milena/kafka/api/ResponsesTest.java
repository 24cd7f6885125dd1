package milena.kafka.api;

import static org.junit.Assert.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class ResponsesTest extends JUnitSuite {
  @Test
  public void manyPartsAreRequestedInTurnsAndCompletedInOrder() {
    int parts = 2 * Responses.OPEN_MAX + 1;
    List<CompletableFuture<Integer>> requested = new ArrayList<>();
    CompletableFuture<List<Integer>> all =
        Responses.inTurns(
                Stream.generate(CompletableFuture<Integer>::new).limit(parts).peek(requested::add))
            .toCompletableFuture();

    assertEquals(Responses.OPEN_MAX, requested.size());
    for (int i = 0; i < requested.size(); i++) {
      requested.get(i).complete(i);
    }
    assertEquals(IntStream.range(0, parts).boxed().toList(), all.getNow(null));
  }
}
