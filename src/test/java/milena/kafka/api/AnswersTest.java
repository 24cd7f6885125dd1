package milena.kafka.api;

import static org.junit.Assert.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class AnswersTest extends JUnitSuite {
  @Test
  public void manyPartsAreAskedInTurnsAndAnsweredInOrder() {
    int parts = 2 * Answers.OPEN_MAX + 1;
    List<CompletableFuture<Integer>> asked = new ArrayList<>();
    CompletableFuture<List<Integer>> all =
        Answers.inTurns(
                Stream.generate(CompletableFuture<Integer>::new).limit(parts).peek(asked::add))
            .toCompletableFuture();

    assertEquals(Answers.OPEN_MAX, asked.size());
    for (int i = 0; i < asked.size(); i++) {
      asked.get(i).complete(i);
    }
    assertEquals(IntStream.range(0, parts).boxed().toList(), all.getNow(null));
  }
}
