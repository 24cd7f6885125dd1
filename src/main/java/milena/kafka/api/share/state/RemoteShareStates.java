package milena.kafka.api.share.state;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import milena.kafka.api.ApiSpec;
import milena.kafka.api.RequestSender;
import milena.kafka.api.share.state.ShareStateMessages.Question;
import milena.share.state.SharePartitionKey;
import milena.share.state.ShareStateRequest;
import milena.share.state.ShareStateResponse;
import milena.share.state.ShareStateResponse.Refused;
import org.apache.kafka.common.protocol.Errors;

/**
 * Sends requests to share coordinators on other brokers. A connection carries one request at a
 * time; the next one batches all operations of the same kind about the same group that have
 * gathered meanwhile. Groups are spread over several connections, so that they don't wait for each
 * other.
 */
final class RemoteShareStates {
  private final List<RequestSender> senders;

  /** The queued requests of each connection that is in use. Guarded by this object. */
  private final Map<Line, Queue<Asked>> waiting = new HashMap<>();

  private record Line(int broker, int sender) {}

  private record Asked(Question question, CompletableFuture<ShareStateResponse> answer) {
    boolean fits(Asked other) {
      return question.key().groupId().equals(other.question.key().groupId())
          && question.api() == other.question.api();
    }
  }

  /**
   * @param senders each with connections of its own
   */
  RemoteShareStates(List<RequestSender> senders) {
    this.senders = List.copyOf(senders);
  }

  /** Completes with NETWORK_EXCEPTION if the broker doesn't respond. */
  CompletionStage<ShareStateResponse> ask(
      int broker, SharePartitionKey key, ShareStateRequest request) {
    Line line = new Line(broker, Math.floorMod(key.groupId().hashCode(), senders.size()));
    Asked asked = new Asked(new Question(key, request), new CompletableFuture<>());
    synchronized (this) {
      Queue<Asked> queue = waiting.get(line);
      if (queue != null) {
        queue.add(asked);
        return asked.answer();
      }
      waiting.put(line, new ArrayDeque<>());
    }
    send(line, List.of(asked));
    return asked.answer();
  }

  private void send(Line line, List<Asked> asked) {
    List<Question> questions = asked.stream().map(Asked::question).toList();
    senders
        .get(line.sender())
        .send(
            line.broker(),
            ShareStateMessages.request(questions),
            ApiSpec.of(questions.get(0).api()).maxVersion())
        .thenApply(ShareStateMessages::answers)
        .whenComplete(
            (answers, failure) -> {
              if (failure == null) {
                sendNext(line);
                answer(asked, answers);
              } else {
                answer(asked, List.of());
                answer(giveUp(line), List.of());
              }
            });
  }

  /** Removes the requests that are queued for an unresponsive broker; their senders retry. */
  private synchronized List<Asked> giveUp(Line line) {
    return List.copyOf(waiting.remove(line));
  }

  private void sendNext(Line line) {
    List<Asked> next = new ArrayList<>();
    synchronized (this) {
      Queue<Asked> queue = waiting.get(line);
      while (!queue.isEmpty() && (next.isEmpty() || next.get(0).fits(queue.element()))) {
        next.add(queue.remove());
      }
      if (next.isEmpty()) {
        waiting.remove(line);
        return;
      }
    }
    send(line, next);
  }

  private static void answer(List<Asked> asked, List<ShareStateResponse> answers) {
    for (int k = 0; k < asked.size(); k++) {
      asked
          .get(k)
          .answer()
          .complete(k < answers.size() ? answers.get(k) : new Refused(Errors.NETWORK_EXCEPTION));
    }
  }
}
