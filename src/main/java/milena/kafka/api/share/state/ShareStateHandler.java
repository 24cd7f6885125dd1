package milena.kafka.api.share.state;

import java.util.List;
import java.util.concurrent.CompletionStage;
import milena.kafka.api.Answers;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.RequestContext;
import milena.kafka.api.share.state.ShareStateMessages.Question;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/** Serves the share coordinator's five APIs, for the states that this node coordinates. */
record ShareStateHandler(ApiKeys api, ShareStateClient states) implements ApiHandler<ApiMessage> {

  @Override
  public CompletionStage<ApiMessage> handle(RequestContext context, ApiMessage request) {
    List<Question> questions;
    try {
      questions = ShareStateMessages.questions(request);
    } catch (IllegalArgumentException e) {
      throw new InvalidRequestException(e.getMessage(), e);
    }
    return Answers.all(
            questions.stream().map(each -> states.askHere(each.key(), each.request())).toList())
        .thenApply(answers -> ShareStateMessages.response(api, questions, answers));
  }
}
