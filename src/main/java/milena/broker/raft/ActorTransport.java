package milena.broker.raft;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.AskPattern;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import milena.broker.raft.RaftEndpoint.Answer;
import milena.broker.raft.RaftEndpoint.Call;
import milena.metadata.ClusterImage;
import milena.metadata.MetadataHistory;

/** Sends Raft requests to the {@link RaftEndpoint} of other voters. */
public final class ActorTransport implements RaftRpc.Transport {
  /** How late a vote may arrive and still count in a later round. */
  private static final Duration LATE_VOTE = Duration.ofSeconds(5);

  /** The longest wait for a slow voter, in timeouts. A leader steps down at about that time. */
  private static final int SLOW_TIMEOUTS = 3;

  private final ActorSystem<?> system;
  private final Function<String, Optional<ActorRef<Call>>> find;
  private final Supplier<Optional<String>> clusterId;
  private final Duration timeout;
  private final Supplier<ClusterImage> image;
  private final VoteRequests votes;

  /** The voters whose latest response took more than half the timeout. */
  private final Set<String> slowVoters = ConcurrentHashMap.newKeySet();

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
      Duration timeout,
      Supplier<ClusterImage> image) {
    this.system = system;
    this.find = find;
    this.clusterId = clusterId;
    this.timeout = timeout;
    this.image = image;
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
      return sendAndWait(peer, kind, request);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      // Ratis takes this kind as its own end, and logs any other with a stack trace.
      throw new InterruptedIOException("Interrupted while waiting for a voter");
    } catch (ExecutionException e) {
      throw e.getCause() instanceof IOException rejection
          ? rejection
          : new IOException("Voter " + peer + " did not respond", e.getCause());
    } catch (TimeoutException e) {
      throw new IOException("Voter " + peer + " did not respond", e);
    }
  }

  /**
   * Gives up after the timeout, so that a lost request is retried soon, but waits longer for a
   * voter that is only slow. Otherwise nothing would be committed while every response is a little
   * late.
   */
  private byte[] sendAndWait(String peer, RaftRpc.Kind kind, byte[] request)
      throws InterruptedException, ExecutionException, TimeoutException {
    long sentNanos = System.nanoTime();
    CompletableFuture<byte[]> response =
        send(peer, kind, request, timeout.multipliedBy(SLOW_TIMEOUTS))
            .whenComplete(
                (reply, failure) -> {
                  if (failure == null && System.nanoTime() - sentNanos > timeout.toNanos() / 2) {
                    slowVoters.add(peer);
                  } else {
                    slowVoters.remove(peer);
                  }
                })
            .toCompletableFuture();
    try {
      return response.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException late) {
      if (!slowVoters.contains(peer)) {
        throw late;
      }
      return response.get();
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
            replyTo -> new Call(kind, request, replyTo, cluster, MetadataHistory.of(image.get())),
            limit,
            system.scheduler())
        .thenCompose(
            response -> {
              traffic.responded(response.reply() == null ? 0 : response.reply().length);
              return response.reply() == null
                  ? failed("Voter " + peer + " failed: " + response.failure())
                  : CompletableFuture.completedFuture(response.reply());
            });
  }

  private static CompletionStage<byte[]> failed(String why) {
    return CompletableFuture.failedFuture(new IOException(why));
  }
}
