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
public final class Responses {
  /** Each pending call uses heap, and a slot in a coordinator's mailbox. */
  static final int OPEN_MAX = 1000;

  private Responses() {}

  /**
   * Runs the calls in batches, and completes with all results, in order.
   *
   * @param requests starts a call when an element is taken, which may happen on any thread
   */
  public static <T> CompletionStage<List<T>> inTurns(
      Stream<? extends CompletionStage<T>> requests) {
    return rest(requests.iterator(), new ArrayList<>());
  }

  private static <T> CompletionStage<List<T>> rest(
      Iterator<? extends CompletionStage<T>> requests, List<T> responses) {
    while (true) {
      List<CompletionStage<T>> open = new ArrayList<>();
      while (open.size() < OPEN_MAX && requests.hasNext()) {
        open.add(requests.next());
      }
      if (open.isEmpty()) {
        return CompletableFuture.completedFuture(responses);
      }
      CompletableFuture<?> turn = all(open).thenAccept(responses::addAll).toCompletableFuture();
      if (!turn.isDone() || turn.isCompletedExceptionally()) {
        return turn.thenCompose(done -> rest(requests, responses));
      }
    }
  }

  /** Starts the calls for all parts at once, and completes with the result for each. */
  public static <K, T> CompletableFuture<Map<K, T>> byKey(
      Collection<K> parts, Function<K, CompletionStage<T>> ask) {
    Map<K, CompletableFuture<T>> requested = new HashMap<>();
    parts.forEach(part -> requested.put(part, ask.apply(part).toCompletableFuture()));
    return CompletableFuture.allOf(requested.values().toArray(CompletableFuture<?>[]::new))
        .thenApply(
            done -> {
              Map<K, T> responses = new HashMap<>();
              requested.forEach((part, response) -> responses.put(part, response.join()));
              return responses;
            });
  }

  /** Completes with all results, in order. */
  public static <T> CompletionStage<List<T>> all(
      Collection<? extends CompletionStage<T>> responses) {
    List<CompletableFuture<T>> futures =
        responses.stream().map(CompletionStage::toCompletableFuture).toList();
    return CompletableFuture.allOf(futures.toArray(CompletableFuture[]::new))
        .thenApply(done -> futures.stream().map(CompletableFuture::join).toList());
  }
}
