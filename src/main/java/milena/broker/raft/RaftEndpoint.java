package milena.broker.raft;

import akka.actor.Address;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import milena.common.CborSerializable;
import milena.metadata.MetadataHistory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Receives the other voters' requests. Each runs on a thread that may block, since Ratis responds
 * to an append only when it is on disk. Requests that write to the log run one at a time ({@link
 * LogWriteQueue}): a leader repeats an append that takes too long, and two concurrent appends break
 * Ratis's log until it is reopened.
 */
public final class RaftEndpoint extends AbstractBehavior<RaftEndpoint.Message> {
  private static final Logger LOG = LoggerFactory.getLogger(RaftEndpoint.class);

  /** The dispatcher for blocking requests. */
  public static final String BLOCKING = "milena.raft-dispatcher";

  /** The actor's name on each voter; the configuration assigns it to the large-message stream. */
  public static final String NAME = "raft";

  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(5);

  private static final Answer SUPERSEDED =
      new Answer(null, "A later request of the same voter came while this one waited");

  public sealed interface Message {}

  /**
   * A request from another voter, encoded by Ratis.
   *
   * @param clusterId the sender's cluster; null if it has none yet
   * @param history the sender's committed events
   */
  public record Call(
      RaftRpc.Kind kind,
      byte[] request,
      ActorRef<Answer> replyTo,
      String clusterId,
      MetadataHistory history)
      implements Message, CborSerializable {}

  private enum Event implements Message {
    /** The request that wrote to the log has been completed. */
    WRITE_DONE,
    CHECK
  }

  /** The encoded reply, or the reason for its absence. */
  public record Answer(byte[] reply, String failure) implements CborSerializable {}

  /** Responds to a request; may block. */
  @FunctionalInterface
  interface Voter {
    byte[] serve(Call call) throws IOException;
  }

  private final ActorRef<Message> self;
  private final Executor threads;
  private final Voter voter;
  private final QuorumTraffic traffic;
  private final Supplier<Optional<String>> clusterId;
  private final Runnable check;
  private final LogWriteQueue<Address, Call> queue = new LogWriteQueue<>();

  /** The last rejected sender, so that each is logged once. */
  private String lastRejected;

  /**
   * @param clusterId the cluster that this node's directories belong to, if any
   */
  public static Behavior<Call> create(RatisMetadataLog log, Supplier<Optional<String>> clusterId) {
    return create(call -> serve(log, call), clusterId, log::check);
  }

  /**
   * @param check run every few seconds; may block
   */
  static Behavior<Call> create(Voter voter, Supplier<Optional<String>> clusterId, Runnable check) {
    return Behaviors.<Message>setup(
            context ->
                Behaviors.withTimers(
                    timers -> {
                      timers.startTimerWithFixedDelay(Event.CHECK, CHECK_INTERVAL);
                      return new RaftEndpoint(context, voter, clusterId, check);
                    }))
        .narrow();
  }

  /**
   * Raft assumes that entries with the same term and index are equal. After a fork they are not.
   */
  private static byte[] serve(RatisMetadataLog log, Call call) throws IOException {
    if (call.history().divergesFrom(MetadataHistory.of(log.image()))) {
      throw new IOException("The metadata logs of the two voters have forked");
    }
    return log.serve(call.kind(), call.request());
  }

  private RaftEndpoint(
      ActorContext<Message> context,
      Voter voter,
      Supplier<Optional<String>> clusterId,
      Runnable check) {
    super(context);
    this.self = context.getSelf();
    this.threads =
        context.getSystem().dispatchers().lookup(DispatcherSelector.fromConfig(BLOCKING));
    this.voter = voter;
    this.traffic = QuorumTraffic.of(context.getSystem());
    this.clusterId = clusterId;
    this.check = check;
  }

  @Override
  public Receive<Message> createReceive() {
    return newReceiveBuilder()
        .onMessage(Call.class, this::onCall)
        .onMessageEquals(Event.WRITE_DONE, this::onWriteDone)
        .onMessageEquals(Event.CHECK, this::onCheck)
        .build();
  }

  private Behavior<Message> onCall(Call call) {
    Optional<String> own = clusterId.get();
    if (call.clusterId() != null && own.isPresent() && !own.get().equals(call.clusterId())) {
      rejectOtherCluster(call, own.get());
      return this;
    }
    if (!call.kind().writesLog()) {
      threads.execute(() -> call.replyTo().tell(respond(call)));
      return this;
    }
    queue
        .offer(call.replyTo().path().address(), call)
        .ifPresent(superseded -> superseded.replyTo().tell(SUPERSEDED));
    return serveNext();
  }

  /** Rejects voters of another cluster, whose log would replace this one. */
  private void rejectOtherCluster(Call call, String own) {
    call.replyTo().tell(new Answer(null, "it belongs to the cluster " + own));
    String address = call.replyTo().path().address().hostPort();
    if (!address.equals(lastRejected)) {
      lastRejected = address;
      LOG.warn(
          "Refused {}, a controller of the cluster {}: this node belongs to the cluster {}."
              + " Correct controller.quorum.voters there.",
          address,
          call.clusterId(),
          own);
    }
  }

  private Behavior<Message> onWriteDone() {
    queue.release();
    return serveNext();
  }

  private Behavior<Message> onCheck() {
    threads.execute(check);
    return this;
  }

  private Behavior<Message> serveNext() {
    queue.take().ifPresent(call -> threads.execute(() -> serveAndRelease(call)));
    return this;
  }

  private void serveAndRelease(Call call) {
    try {
      call.replyTo().tell(respond(call));
    } finally {
      self.tell(Event.WRITE_DONE);
    }
  }

  private Answer respond(Call call) {
    try {
      byte[] reply = voter.serve(call);
      traffic.served(call.request().length, reply.length);
      return new Answer(reply, null);
    } catch (IOException | RuntimeException e) {
      return new Answer(null, e.toString());
    }
  }
}
