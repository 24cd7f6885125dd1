package milena.kafka.api.transaction;

import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import milena.broker.transaction.TransactionCoordinators;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.RequestContext;
import milena.transaction.message.TransactionState;
import milena.transaction.message.TransactionView;
import org.apache.kafka.common.errors.InvalidRegularExpression;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.protocol.Errors;

/** Handles ListTransactions, which returns the transactional ids that this node coordinates. */
record ListTransactionsHandler(TransactionCoordinators coordinators, LongSupplier clockMs)
    implements ApiHandler<ListTransactionsRequestData> {

  @Override
  public CompletionStage<ListTransactionsResponseData> handle(
      RequestContext context, ListTransactionsRequestData request) {
    ListTransactionsResponseData response = new ListTransactionsResponseData();
    if (coordinators.isLoading()) {
      response.setErrorCode(Errors.COORDINATOR_LOAD_IN_PROGRESS.code());
      return CompletableFuture.completedFuture(response);
    }
    Set<TransactionState> states = EnumSet.noneOf(TransactionState.class);
    for (String name : new LinkedHashSet<>(request.stateFilters())) {
      TransactionState.ofName(name)
          .ifPresentOrElse(states::add, () -> response.unknownStateFilters().add(name));
    }
    List<TransactionView> all = coordinators.list();
    try {
      Predicate<TransactionView> wanted = filter(request, states, all.size());
      for (TransactionView each : all) {
        if (wanted.test(each)) {
          response
              .transactionStates()
              .add(
                  new ListTransactionsResponseData.TransactionState()
                      .setTransactionalId(each.id())
                      .setProducerId(each.metadata().producer().producerId())
                      .setTransactionState(each.metadata().state().kafkaName()));
        }
      }
    } catch (InvalidRegularExpression e) {
      return CompletableFuture.completedFuture(
          new ListTransactionsResponseData()
              .setErrorCode(Errors.INVALID_REGULAR_EXPRESSION.code()));
    }
    return CompletableFuture.completedFuture(response);
  }

  private Predicate<TransactionView> filter(
      ListTransactionsRequestData request, Set<TransactionState> states, int count) {
    Set<Long> producers = Set.copyOf(request.producerIdFilters());
    long startedBefore = clockMs.getAsLong() - request.durationFilter();
    String expression = request.transactionalIdPattern();
    IdPattern pattern =
        expression == null || expression.isEmpty() ? null : new IdPattern(expression, count);
    return view ->
        (producers.isEmpty() || producers.contains(view.metadata().producer().producerId()))
            && (request.stateFilters().isEmpty() || states.contains(view.metadata().state()))
            && (request.durationFilter() < 0 || view.metadata().startMs() < startedBefore)
            && (pattern == null || pattern.matches(view.id()));
  }
}
