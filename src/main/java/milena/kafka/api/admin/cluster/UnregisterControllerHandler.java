package milena.kafka.api.admin.cluster;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import milena.broker.controller.ClusterCommands.ChangeRegistration;
import milena.broker.controller.ClusterCommands.VoterChanged;
import milena.common.Outcome;
import milena.common.SinceKafka;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.ControllerClient;
import milena.kafka.api.RequestContext;
import milena.metadata.ImageSource;
import milena.metadata.decision.FeatureLevels;
import org.apache.kafka.common.message.UnregisterControllerRequestData;
import org.apache.kafka.common.message.UnregisterControllerResponseData;
import org.apache.kafka.common.protocol.Errors;

/** Handles UnregisterController, which removes a decommissioned controller (KIP-1312). */
@SinceKafka("4.4")
record UnregisterControllerHandler(ControllerClient controller, ImageSource images)
    implements ApiHandler<UnregisterControllerRequestData> {

  @Override
  public CompletionStage<UnregisterControllerResponseData> handle(
      RequestContext context, UnregisterControllerRequestData request) {
    if (FeatureLevels.metadataVersion(images.current())
        < FeatureLevels.WITH_UNREGISTERED_CONTROLLERS) {
      return CompletableFuture.completedFuture(
          response(
              Outcome.of(
                  Errors.UNSUPPORTED_VERSION,
                  "Controllers can be unregistered from metadata.version 4.4-IV2 on.")));
    }
    return controller
        .<VoterChanged>ask(
            ControllerClient.TIMEOUT_MS,
            replyTo -> new ChangeRegistration(request.controllerId(), false, replyTo))
        .thenApply(changed -> response(changed.outcome()));
  }

  private static UnregisterControllerResponseData response(Outcome outcome) {
    Errors error =
        switch (outcome.toError()) {
          case BROKER_ID_NOT_REGISTERED -> Errors.CONTROLLER_ID_NOT_REGISTERED;
          case NOT_CONTROLLER -> Errors.REQUEST_TIMED_OUT; // clients retry it at every listener
          default -> outcome.toError();
        };
    return new UnregisterControllerResponseData()
        .setErrorCode(error.code())
        .setErrorMessage(outcome.message());
  }
}
