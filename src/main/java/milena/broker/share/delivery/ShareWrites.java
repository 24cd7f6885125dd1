package milena.broker.share.delivery;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import milena.broker.share.state.ShareStates;
import milena.share.delivery.SharePartition;
import milena.share.state.SharePartitionKey;
import milena.share.state.ShareStateRequest;
import milena.share.state.ShareStateResponse;
import org.apache.kafka.common.protocol.Errors;

/**
 * Stores the changes of a {@link SharePartition}, one write at a time: what changes meanwhile goes
 * into the next. Acknowledgements are answered when they are stored.
 */
final class ShareWrites {
  private final ShareStates states;
  private final SharePartitionKey key;
  private final Consumer<ShareStateResponse> onEnd;
  private List<CompletableFuture<Errors>> stored = List.of(); // with the unfinished write
  private List<CompletableFuture<Errors>> waiting = new ArrayList<>();
  private boolean isUnfinished;

  /**
   * @param onEnd told the outcome of each write, on any thread
   */
  ShareWrites(ShareStates states, SharePartitionKey key, Consumer<ShareStateResponse> onEnd) {
    this.states = states;
    this.key = key;
    this.onEnd = onEnd;
  }

  /** Answers this acknowledgement when all that has changed until now is stored. */
  void answerLater(CompletableFuture<Errors> reply) {
    waiting.add(reply);
  }

  /** Writes what has changed, unless a write is unfinished. */
  void write(SharePartition state) {
    if (isUnfinished) {
      return;
    }
    List<CompletableFuture<Errors>> replies = waiting;
    waiting = new ArrayList<>();
    ShareStateRequest.Write write = state.write();
    if (write == null) {
      // Renewed locks, or records below the start offset.
      replies.forEach(reply -> reply.complete(Errors.NONE));
    } else {
      isUnfinished = true;
      stored = replies;
      states.ask(key, write).thenAccept(onEnd);
    }
  }

  /** The write has ended. Returns the acknowledgements that were in it. */
  List<CompletableFuture<Errors>> ended() {
    isUnfinished = false;
    return stored;
  }

  boolean isUnfinished() {
    return isUnfinished;
  }
}
