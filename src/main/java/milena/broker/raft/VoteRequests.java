package milena.broker.raft;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import milena.common.Backoff;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;

/**
 * Requests votes until the voters respond. A candidate gives each round of an election about a
 * second and then repeats the same request. A voter on a busy machine may need longer, so its
 * response counts in any later round.
 */
final class VoteRequests {
  /** The longest time between two requests, in intervals. */
  private static final int LONGEST_INTERVAL = 4;

  private final Sender sender;
  private final Backoff backoffNanos;
  private final Map<String, Request> open = new ConcurrentHashMap<>();

  /** Sends a request to another voter and returns its reply. */
  @FunctionalInterface
  interface Sender {
    CompletionStage<byte[]> send(String peer, byte[] request);
  }

  /**
   * @param interval the time after which an unanswered request is repeated
   */
  VoteRequests(Sender sender, Duration interval) {
    this.sender = sender;
    this.backoffNanos = new Backoff(interval.toNanos(), LONGEST_INTERVAL * interval.toNanos());
  }

  /** Blocks until the voter replies; Ratis interrupts it when the round is over. */
  byte[] call(String peer, byte[] request) throws IOException {
    RequestVoteRequestProto requested = withoutCallId(request);
    Request query =
        open.compute(
            peer,
            (id, last) -> last != null && last.isSame(requested) ? last : new Request(requested));
    try {
      byte[] reply = query.await(() -> sender.send(peer, request));
      open.remove(peer, query);
      return reply;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("This round of the election is over", e);
    } catch (ExecutionException e) {
      throw new IOException(e.getCause());
    }
  }

  /** The part of a request that is the same in each round. */
  private static RequestVoteRequestProto withoutCallId(byte[] request) throws IOException {
    RequestVoteRequestProto.Builder requested =
        RequestVoteRequestProto.parseFrom(request).toBuilder();
    requested.getServerRequestBuilder().clearCallId();
    return requested.build();
  }

  /** A request to one voter, repeated over several rounds. */
  private final class Request {
    final RequestVoteRequestProto requested;
    private final CompletableFuture<byte[]> reply = new CompletableFuture<>();
    private volatile long sentNanos;
    private volatile long waitNanos;

    Request(RequestVoteRequestProto requested) {
      this.requested = requested;
    }

    /** Old responses don't count in a new election. */
    boolean isSame(RequestVoteRequestProto now) {
      return requested.equals(now) && restNanos() > -backoffNanos.max();
    }

    byte[] await(Supplier<CompletionStage<byte[]>> send)
        throws InterruptedException, ExecutionException {
      while (true) {
        if (restNanos() <= 0) {
          sentNanos = System.nanoTime();
          waitNanos = backoffNanos.next(waitNanos);
          send.get().thenAccept(reply::complete);
        }
        try {
          return reply.get(Math.max(0, restNanos()), TimeUnit.NANOSECONDS);
        } catch (TimeoutException silent) {
          // The request, or its reply, may be lost.
        }
      }
    }

    private long restNanos() {
      return waitNanos == 0 ? 0 : sentNanos + waitNanos - System.nanoTime();
    }
  }
}
