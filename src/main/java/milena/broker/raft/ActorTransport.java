package milena.broker.raft;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.AskPattern;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import java.util.function.Supplier;
import milena.broker.raft.RaftEndpoint.Answer;
import milena.broker.raft.RaftEndpoint.Call;

/** Sends Raft requests to the {@link RaftEndpoint} of other voters. */
public final class ActorTransport implements RaftRpc.Transport {
  /** How late a vote may arrive and still count in a later round. */
  private static final Duration LATE_VOTE = Duration.ofSeconds(5);

  private final ActorSystem<?> system;
  private final Function<String, Optional<ActorRef<Call>>> find;
  private final Supplier<Optional<String>> clusterId;
  private final Duration timeout;
  private final VoteRequests votes;

  /**
   * @param find finds a voter's endpoint
   * @param clusterId the cluster that this node's directories belong to, if any
   * @param timeout shorter than the election timeout, so that a silent voter doesn't unseat the
   *     leader
   */
  public ActorTransport(
      ActorSystem<?> system,
      Function<String, Optional<ActorRef<Call>>> find,
      Supplier<Optional<String>> clusterId,
      Duration timeout) {
    this.system = system;
    this.find = find;
    this.clusterId = clusterId;
    this.timeout = timeout;
    this.votes =
        new VoteRequests(
            (peer, request) -> send(peer, RaftRpc.Kind.REQUEST_VOTE, request, LATE_VOTE), timeout);
  }

  @Override
  public byte[] call(String peer, RaftRpc.Kind kind, byte[] request) throws IOException {
    if (kind == RaftRpc.Kind.REQUEST_VOTE) {
      return votes.call(peer, request);
    }
    try {
      return send(peer, kind, request, timeout).toCompletableFuture().get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      // Ratis takes this kind as its own end, and logs any other with a stack trace.
      throw new InterruptedIOException("Interrupted while waiting for a voter");
    } catch (ExecutionException e) {
      throw e.getCause() instanceof IOException refusal
          ? refusal
          : new IOException("Voter " + peer + " did not respond", e.getCause());
    }
  }

  private CompletionStage<byte[]> send(
      String peer, RaftRpc.Kind kind, byte[] request, Duration limit) {
    Optional<ActorRef<Call>> endpoint = find.apply(peer);
    if (endpoint.isEmpty()) {
      return failed("Voter " + peer + " is unknown");
    }
    String cluster = clusterId.get().orElse(null);
    QuorumTraffic traffic = QuorumTraffic.of(system);
    traffic.sent(request.length);
    return AskPattern.<Call, Answer>ask(
            endpoint.get(),
            replyTo -> new Call(kind, request, replyTo, cluster),
            limit,
            system.scheduler())
        .thenCompose(
            answer -> {
              traffic.answered(answer.reply() == null ? 0 : answer.reply().length);
              return answer.reply() == null
                  ? failed("Voter " + peer + " failed: " + answer.failure())
                  : CompletableFuture.completedFuture(answer.reply());
            });
  }

  private static CompletionStage<byte[]> failed(String why) {
    return CompletableFuture.failedFuture(new IOException(why));
  }
}
