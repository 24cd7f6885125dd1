package milena.kafka.api.share.state;

import java.util.List;
import java.util.concurrent.CompletionStage;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.RequestContext;
import milena.kafka.api.Responses;
import milena.kafka.api.share.state.ShareStateMessages.Request;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/** Serves the share coordinator's five APIs, for the states that this node coordinates. */
record ShareStateHandler(ApiKeys api, ShareStateClient states) implements ApiHandler<ApiMessage> {

  @Override
  public CompletionStage<ApiMessage> handle(RequestContext context, ApiMessage request) {
    List<Request> requests;
    try {
      requests = ShareStateMessages.requests(request);
    } catch (IllegalArgumentException e) {
      throw new InvalidRequestException(e.getMessage(), e);
    }
    return Responses.all(
            requests.stream().map(each -> states.askHere(each.key(), each.request())).toList())
        .thenApply(responses -> ShareStateMessages.response(api, requests, responses));
  }
}
