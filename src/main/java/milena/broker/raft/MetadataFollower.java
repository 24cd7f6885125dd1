package milena.broker.raft;

import akka.actor.Identify;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import milena.common.Backoff;
import milena.metadata.ClusterImage;
import milena.metadata.MetadataEvent;
import milena.metadata.MetadataHistory;
import milena.metadata.format.EventCodec;
import milena.metadata.format.ImageCodec;
import milena.metadata.format.LaterReleaseException;
import org.apache.kafka.common.protocol.Errors;

/**
 * Updates the {@link FollowedMetadataLog} from one voter. It turns to the next voter when that one
 * is silent or knows no leader, since it may be cut off.
 */
public final class MetadataFollower extends AbstractBehavior<Object> {
  /** The actor's name; the configuration assigns it to the large-message stream. */
  public static final String NAME = "metadata-follower";

  /** It grows only when responses come late, so that a slow voter gets fewer requests. */
  private static final Backoff TIMEOUT_MS =
      new Backoff(MetadataFeed.MAX_WAIT.toMillis() + 250, 6_000);

  private static final Duration SNAPSHOT_TIMEOUT = Duration.ofSeconds(5);
  private static final long NO_SNAPSHOT = -1;
  private static final int NO_LEADER = -1;

  /** The largest image accepted. */
  private static final int IMAGE_BYTES_MAX = 1 << 30;

  /** Finds a voter's feed. */
  public interface Feeds {
    /**
     * @param turn counts through the voters, again and again
     */
    ActorRef<MetadataFeed.Ask> next(int turn);
  }

  private record Decoded(ClusterImage image) {}

  private record NeedsLaterRelease(LaterReleaseException cause) {}

  private enum Due {
    TIMED_OUT
  }

  private final TimerScheduler<Object> timers;
  private final FollowedMetadataLog log;
  private final Feeds feeds;
  private final Executor blocking;
  private int turn;
  private long number;
  private long timeoutMs = TIMEOUT_MS.initial();
  private long snapshot = NO_SNAPSHOT;
  private ByteBuffer parts;

  /**
   * @param firstTurn the voter to start with
   * @param blocking runs slow tasks
   */
  public static Behavior<MetadataFeed.Answer> create(
      FollowedMetadataLog log, Feeds feeds, int firstTurn, Executor blocking) {
    return Behaviors.<Object>setup(
            context ->
                Behaviors.withTimers(
                    timers ->
                        new MetadataFollower(context, timers, log, feeds, firstTurn, blocking)))
        .narrow();
  }

  private MetadataFollower(
      ActorContext<Object> context,
      TimerScheduler<Object> timers,
      FollowedMetadataLog log,
      Feeds feeds,
      int firstTurn,
      Executor blocking) {
    super(context);
    this.timers = timers;
    this.log = log;
    this.feeds = feeds;
    this.turn = firstTurn;
    this.blocking = blocking;
    ask();
  }

  @Override
  public Receive<Object> createReceive() {
    return newReceiveBuilder()
        .onMessage(MetadataFeed.Answer.class, this::onResponse)
        .onMessage(Decoded.class, this::onDecoded)
        .onMessage(NeedsLaterRelease.class, found -> end(found.cause()))
        .onMessage(Due.class, silence -> onTimeout())
        .build();
  }

  private void ask() {
    if (!log.isFollowing()) {
      timers.cancelAll();
      return;
    }
    boolean inSnapshot = snapshot != NO_SNAPSHOT;
    timers.startSingleTimer(
        Due.TIMED_OUT, inSnapshot ? SNAPSHOT_TIMEOUT : Duration.ofMillis(timeoutMs));
    QuorumTraffic.of(getContext().getSystem()).sent(0);
    feeds
        .next(turn)
        .tell(
            new MetadataFeed.Ask(
                ++number,
                log.image().lastSequence(),
                snapshot,
                inSnapshot ? parts.position() : 0,
                getContext().getSelf().narrow(),
                MetadataHistory.endOf(log.image())));
  }

  private void askNext() {
    turn++;
    forgetParts();
    ask();
  }

  private void forgetParts() {
    snapshot = NO_SNAPSHOT;
    parts = null;
  }

  /**
   * After a voter has left the cluster, Akka drops messages to its address until a new incarnation
   * makes contact, which it may have given up. Only an actor selection gets through before that.
   */
  private Behavior<Object> onTimeout() {
    Adapter.toClassic(getContext().getSystem())
        .actorSelection(feeds.next(turn).path())
        .tell(new Identify(NAME), akka.actor.ActorRef.noSender());
    askNext();
    return this;
  }

  private static int bytesOf(MetadataFeed.Answer response) {
    if (response instanceof MetadataFeed.Entries entries) {
      return entries.entries().stream().mapToInt(entry -> entry.length).sum();
    }
    return response instanceof MetadataFeed.Chunk chunk ? chunk.bytes().length : 0;
  }

  private Behavior<Object> onResponse(MetadataFeed.Answer response) {
    QuorumTraffic.of(getContext().getSystem()).responded(bytesOf(response));
    timeoutMs =
        response.number() == number
            ? Math.max(TIMEOUT_MS.initial(), timeoutMs * 3 / 4)
            : TIMEOUT_MS.next(timeoutMs);
    // On an overloaded node, every response may arrive after its timeout.
    boolean continuesLog =
        response instanceof MetadataFeed.Entries late
            && late.first() == log.image().lastSequence() + 1
            && snapshot == NO_SNAPSHOT;
    if (response.number() != number && !continuesLog) {
      return this;
    }
    log.leads(response.leader(), response.term());
    if (response instanceof MetadataFeed.Entries entries) {
      log.votersAre(entries.voters());
      try {
        take(entries);
      } catch (LaterReleaseException e) {
        return end(e);
      }
    } else if (response instanceof MetadataFeed.Chunk chunk) {
      return onChunk(chunk);
    } else if (response.leader() == NO_LEADER || response.term() < log.quorum().term()) {
      askNext();
      return this;
    } else if (response instanceof MetadataFeed.Nothing nothing) {
      log.votersAre(nothing.voters());
    }
    forgetParts();
    ask();
    return this;
  }

  private void take(MetadataFeed.Entries response) {
    long first = response.first();
    for (byte[] entry : response.entries()) {
      List<MetadataEvent> events = EventCodec.decode(ByteBuffer.wrap(entry));
      if (!log.apply(first, events)) {
        getContext()
            .getLog()
            .warn("A voter's response lacks the metadata before event {}; retrying", first);
        return;
      }
      first += events.size();
    }
  }

  private Behavior<Object> onChunk(MetadataFeed.Chunk chunk) {
    boolean begins = chunk.offset() == 0 && chunk.total() <= IMAGE_BYTES_MAX;
    if (begins) {
      snapshot = chunk.snapshot();
      parts = ByteBuffer.allocate(chunk.total());
    }
    boolean fits =
        parts != null
            && snapshot == chunk.snapshot()
            && parts.position() == chunk.offset()
            && parts.remaining() >= chunk.bytes().length;
    if (!fits) {
      askNext();
      return this;
    }
    parts.put(chunk.bytes());
    if (parts.hasRemaining()) {
      ask();
      return this;
    }
    byte[] whole = parts.array();
    forgetParts();
    timers.cancel(Due.TIMED_OUT);
    getContext()
        .pipeToSelf(
            CompletableFuture.supplyAsync(() -> ImageCodec.decode(whole), blocking),
            (image, failure) ->
                Errors.maybeUnwrapException(failure) instanceof LaterReleaseException later
                    ? new NeedsLaterRelease(later)
                    : new Decoded(image));
    return this;
  }

  /** Shuts the node down, since no voter has metadata that it can read. */
  private Behavior<Object> end(LaterReleaseException cause) {
    timers.cancelAll();
    log.fail(cause);
    return Behaviors.ignore();
  }

  private Behavior<Object> onDecoded(Decoded decoded) {
    if (decoded.image() == null) {
      getContext()
          .getLog()
          .warn("Can't read the metadata that a controller has sent; trying another controller");
      askNext();
      return this;
    }
    log.replace(decoded.image());
    ask();
    return this;
  }
}
