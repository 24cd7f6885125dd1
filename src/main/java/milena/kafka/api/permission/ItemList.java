package milena.kafka.api.permission;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import milena.kafka.api.RequestContext;
import milena.kafka.api.permission.ItemRule.Rejected;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/**
 * Pairs a request's list, whose items are authorized one by one, with the matching list in the
 * response. The handler gets the allowed items, and errors for the denied items are appended to its
 * response.
 *
 * @param append adds item results to a response
 * @param <Q> the request
 * @param <R> the response
 * @param <I> an item of the request
 * @param <A> the response to an item
 */
record ItemList<Q extends ApiMessage, R extends ApiMessage, I, A>(
    Function<Q, Collection<I>> items,
    Function<R, Collection<A>> responses,
    BiConsumer<R, List<A>> append) {

  /** Creates the pair for a response with a plain list, which may be immutable. */
  static <Q extends ApiMessage, R extends ApiMessage, I, A> ItemList<Q, R, I, A> plain(
      Function<Q, Collection<I>> items,
      Function<R, Collection<A>> responses,
      BiConsumer<R, List<A>> setResponses) {
    return new ItemList<>(
        items,
        responses,
        (response, more) -> setResponses.accept(response, joined(responses.apply(response), more)));
  }

  /** Creates the pair for a response with one of Kafka's keyed collections. */
  static <Q extends ApiMessage, R extends ApiMessage, I, A> ItemList<Q, R, I, A> keyed(
      Function<Q, Collection<I>> items, Function<R, Collection<A>> responses) {
    return new ItemList<>(
        items, responses, (response, more) -> responses.apply(response).addAll(more));
  }

  /** Gives each denied item kafka-clients' error response for a request with only that item. */
  PermissionCheck<Q, R> reject(ItemRule<I> rule) {
    return (access, request, handler) ->
        rejectWith(rule, (item, error) -> errorResponse(access.context(), item, error))
            .serve(access, request, handler);
  }

  /**
   * Builds the error for each denied item with a function. The {@code getErrorResponse} of some
   * APIs omits or changes the items or their messages.
   */
  PermissionCheck<Q, R> rejectWith(ItemRule<I> rule, BiFunction<I, Errors, A> reply) {
    return (access, request, handler) -> {
      List<Rejected<I>> rejected = rule.take(access, items.apply(request));
      CompletionStage<R> served = handler.apply(request);
      return rejected.isEmpty()
          ? served
          : served.thenApply(
              response -> {
                append.accept(response, responsesTo(rejected, reply));
                return response;
              });
    };
  }

  @SuppressWarnings("unchecked") // An API has one type of request, and one of response.
  private A errorResponse(RequestContext context, I item, Errors error) {
    Q request = (Q) context.api().messageType.newRequest();
    items.apply(request).add(item);
    return takeFirst(responses.apply((R) context.errorResponse(request, error)));
  }

  /** An element can be in only one of Kafka's keyed collections, so it must leave the old one. */
  static <A> A takeFirst(Collection<A> responses) {
    Iterator<A> rest = responses.iterator();
    A first = rest.next();
    rest.remove();
    return first;
  }

  static <I, A> List<A> responsesTo(List<Rejected<I>> rejected, BiFunction<I, Errors, A> response) {
    return rejected.stream().map(each -> response.apply(each.item(), each.error())).toList();
  }

  static <A> List<A> joined(Collection<A> first, Collection<A> second) {
    List<A> all = new ArrayList<>(first);
    all.addAll(second);
    return all;
  }
}
