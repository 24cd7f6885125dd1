package milena.kafka.api.admin.cluster;

import java.util.concurrent.CompletionStage;
import milena.broker.controller.Controller;
import milena.broker.controller.Controller.BrokerGone;
import milena.common.Outcome;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.ControllerClient;
import milena.kafka.api.RequestContext;
import org.apache.kafka.common.message.UnregisterBrokerRequestData;
import org.apache.kafka.common.message.UnregisterBrokerResponseData;
import org.apache.kafka.common.protocol.Errors;

/** Handles UnregisterBroker, which removes a decommissioned broker (KIP-631). */
record UnregisterBrokerHandler(ControllerClient controller)
    implements ApiHandler<UnregisterBrokerRequestData> {

  @Override
  public CompletionStage<UnregisterBrokerResponseData> handle(
      RequestContext context, UnregisterBrokerRequestData request) {
    return controller
        .<BrokerGone>ask(
            ControllerClient.TIMEOUT_MS,
            replyTo -> new Controller.UnregisterBroker(request.brokerId(), replyTo))
        .thenApply(
            gone -> {
              // REQUEST_TIMED_OUT is the only temporary error that clients retry here.
              Outcome outcome =
                  gone.outcome().toError() == Errors.NOT_CONTROLLER
                      ? Outcome.of(Errors.REQUEST_TIMED_OUT)
                      : gone.outcome();
              return new UnregisterBrokerResponseData()
                  .setErrorCode(outcome.errorCode())
                  .setErrorMessage(outcome.message());
            });
  }
}
