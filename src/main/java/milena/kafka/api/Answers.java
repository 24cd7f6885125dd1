package milena.kafka.api;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;

/** Combines the asynchronous results for the parts of a request. */
public final class Answers {
  /** Each pending call uses heap, and a slot in a coordinator's mailbox. */
  static final int OPEN_MAX = 1000;

  private Answers() {}

  /**
   * Runs the calls in batches, and completes with all results, in order.
   *
   * @param questions starts a call when an element is taken, which may happen on any thread
   */
  public static <T> CompletionStage<List<T>> inTurns(
      Stream<? extends CompletionStage<T>> questions) {
    return rest(questions.iterator(), new ArrayList<>());
  }

  private static <T> CompletionStage<List<T>> rest(
      Iterator<? extends CompletionStage<T>> questions, List<T> answers) {
    while (true) {
      List<CompletionStage<T>> open = new ArrayList<>();
      while (open.size() < OPEN_MAX && questions.hasNext()) {
        open.add(questions.next());
      }
      if (open.isEmpty()) {
        return CompletableFuture.completedFuture(answers);
      }
      CompletableFuture<?> turn = all(open).thenAccept(answers::addAll).toCompletableFuture();
      if (!turn.isDone() || turn.isCompletedExceptionally()) {
        return turn.thenCompose(done -> rest(questions, answers));
      }
    }
  }

  /** Starts the calls for all parts at once, and completes with the result for each. */
  public static <K, T> CompletableFuture<Map<K, T>> byKey(
      Collection<K> parts, Function<K, CompletionStage<T>> ask) {
    Map<K, CompletableFuture<T>> asked = new HashMap<>();
    parts.forEach(part -> asked.put(part, ask.apply(part).toCompletableFuture()));
    return CompletableFuture.allOf(asked.values().toArray(CompletableFuture<?>[]::new))
        .thenApply(
            done -> {
              Map<K, T> answers = new HashMap<>();
              asked.forEach((part, answer) -> answers.put(part, answer.join()));
              return answers;
            });
  }

  /** Completes with all results, in order. */
  public static <T> CompletionStage<List<T>> all(Collection<? extends CompletionStage<T>> answers) {
    List<CompletableFuture<T>> futures =
        answers.stream().map(CompletionStage::toCompletableFuture).toList();
    return CompletableFuture.allOf(futures.toArray(CompletableFuture[]::new))
        .thenApply(done -> futures.stream().map(CompletableFuture::join).toList());
  }
}
