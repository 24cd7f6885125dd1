package milena.broker.raft;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import milena.common.CborSerializable;
import milena.metadata.ClusterImage;
import milena.metadata.MetadataEvent;
import milena.metadata.MetadataHistory;
import milena.metadata.format.EventCodec;
import milena.metadata.format.ImageCodec;

/**
 * Serves the metadata log to nodes that are not voters; each voter runs one feed. A follower asks
 * for the events after its last one. The response is delayed until there are new events, and
 * contains: entries that are still in memory, or else an image in chunks. The follower sets the
 * pace and asks again for anything lost, here or at another voter.
 */
public final class MetadataFeed extends AbstractBehavior<Object> {
  /** The actor's name on each voter. */
  public static final String NAME = "metadata-feed";

  /** The longest wait for new events before an empty response. */
  static final Duration MAX_WAIT = Duration.ofMillis(500);

  private static final Duration SNAPSHOT_KEPT = Duration.ofSeconds(10);

  /** A follower that is further behind gets an image. */
  static final int KEPT_BYTES = 8 << 20;

  private static final int ENTRY_OVERHEAD_BYTES = 80;
  private static final int MAX_WAITING = 1_000;

  /** The size of a response. A single larger entry is sent alone; entries have at most 2 MiB. */
  private static final int RESPONSE_BYTES = 256 << 10;

  /** Below the frame size of the large-message stream. */
  private static final int CHUNK_BYTES = 1 << 20;

  /**
   * Requests the next events.
   *
   * @param number the number of this request, repeated in the response
   * @param after the number of the last event the follower has applied
   * @param snapshot the last event in the image
   * @param offset how many bytes of that image it has
   * @param applied identifies the follower's events; null if it asks for no events
   */
  public record Ask(
      long number,
      long after,
      long snapshot,
      int offset,
      ActorRef<Answer> replyTo,
      MetadataHistory applied)
      implements CborSerializable {}

  /** A response. Each carries the leader this voter knows, -1 for none. */
  public sealed interface Answer extends CborSerializable {
    long number();

    int leader();

    long term();
  }

  /**
   * There are no new events.
   *
   * @param voters as {@link MetadataLog#voters}
   */
  public record Nothing(long number, int leader, long term, Map<Integer, String> voters)
      implements Answer {}

  /**
   * Log entries, whole and in order.
   *
   * @param first the number of the first event
   * @param voters as in {@link Nothing}
   */
  public record Entries(
      long number,
      int leader,
      long term,
      long first,
      List<byte[]> entries,
      Map<Integer, String> voters)
      implements Answer {}

  /**
   * A chunk of an image.
   *
   * @param snapshot the last event in the image
   * @param offset where the chunk begins
   * @param total the size of the image
   */
  public record Chunk(
      long number, int leader, long term, long snapshot, int offset, int total, byte[] bytes)
      implements Answer {}

  private record Applied(List<MetadataEvent> events, ClusterImage image) {}

  private record Encoded(long sequence, byte[] bytes) {}

  private record Expired(ActorRef<Answer> follower) {}

  private enum Due {
    DROP_SNAPSHOT,
    LEADER_CHANGED
  }

  private final MetadataLog log;
  private final TimerScheduler<Object> timers;
  private final Executor blocking;

  /** The latest entries, encoded, by the number of their first event. */
  private final TreeMap<Long, byte[]> kept = new TreeMap<>();

  private final Map<ActorRef<Answer>, Ask> waiting = new HashMap<>();
  private ClusterImage image = ClusterImage.EMPTY;
  private int keptBytes;
  private Encoded snapshot;
  private boolean encoding;

  /**
   * @param log this voter's log
   * @param blocking runs slow tasks
   */
  public static Behavior<Ask> create(MetadataLog log, Executor blocking) {
    return Behaviors.<Object>setup(
            context ->
                Behaviors.withTimers(timers -> new MetadataFeed(context, timers, log, blocking)))
        .narrow();
  }

  private MetadataFeed(
      ActorContext<Object> context,
      TimerScheduler<Object> timers,
      MetadataLog log,
      Executor blocking) {
    super(context);
    this.log = log;
    this.timers = timers;
    this.blocking = blocking;
    ActorRef<Object> self = context.getSelf();
    log.observe(
        new MetadataLog.Observer() {
          @Override
          public void onImage(ClusterImage now) {
            self.tell(new Applied(List.of(), now));
          }

          @Override
          public void onEvents(List<MetadataEvent> events, ClusterImage now) {
            self.tell(new Applied(events, now));
          }

          @Override
          public void onLeaderReady(long term) {
            self.tell(Due.LEADER_CHANGED);
          }

          @Override
          public void onLeader(int nodeId) {
            self.tell(Due.LEADER_CHANGED);
          }
        });
  }

  @Override
  public Receive<Object> createReceive() {
    return newReceiveBuilder()
        .onMessage(Applied.class, this::onApplied)
        .onMessage(Ask.class, this::onAsk)
        .onMessage(Expired.class, this::onExpired)
        .onMessage(Encoded.class, this::onEncoded)
        .onMessageEquals(Due.DROP_SNAPSHOT, this::onDropSnapshot)
        .onMessageEquals(Due.LEADER_CHANGED, this::onLeaderChanged)
        .build();
  }

  private Behavior<Object> onApplied(Applied applied) {
    long first = applied.image().lastSequence() - applied.events().size() + 1;
    if (applied.events().isEmpty() || first != image.lastSequence() + 1) {
      kept.clear();
      keptBytes = 0;
    }
    image = applied.image();
    if (!applied.events().isEmpty()) {
      byte[] entry = EventCodec.encode(applied.events());
      kept.put(first, entry);
      keptBytes += entry.length + ENTRY_OVERHEAD_BYTES;
      while (keptBytes > KEPT_BYTES && kept.size() > 1) {
        keptBytes -= kept.pollFirstEntry().getValue().length + ENTRY_OVERHEAD_BYTES;
      }
    }
    respondToWaiting();
    return this;
  }

  private Behavior<Object> onLeaderChanged() {
    List.copyOf(waiting.values()).forEach(this::tellNothing);
    return this;
  }

  private void respondToWaiting() {
    List.copyOf(waiting.values()).forEach(this::respond);
  }

  private Behavior<Object> onAsk(Ask ask) {
    // A follower that gets no response asks again.
    if (waiting.size() < MAX_WAITING || waiting.containsKey(ask.replyTo())) {
      waiting.put(ask.replyTo(), ask);
      respond(ask);
    }
    return this;
  }

  private void respond(Ask ask) {
    boolean inSnapshot = snapshot != null && snapshot.sequence() == ask.snapshot();
    if (inSnapshot && ask.offset() < snapshot.bytes().length) {
      tellChunk(ask, ask.offset());
    } else if (ask.after() >= image.lastSequence() || hasForked(ask)) {
      timers.startSingleTimer(ask.replyTo(), new Expired(ask.replyTo()), MAX_WAIT);
    } else if (isKept(ask.after() + 1)) {
      tellEntries(ask);
    } else if (snapshot != null && canContinueFrom(snapshot.sequence())) {
      tellChunk(ask, 0);
    } else {
      encode();
    }
  }

  /** This voter's events don't continue the follower's. The controller decides who must reload. */
  private boolean hasForked(Ask ask) {
    return MetadataHistory.of(image).divergesFrom(ask.applied());
  }

  private boolean isKept(long sequence) {
    return !kept.isEmpty() && kept.firstKey() <= sequence;
  }

  /** Whether the entries after this event are still in memory. */
  private boolean canContinueFrom(long sequence) {
    return sequence == image.lastSequence() || isKept(sequence + 1);
  }

  private void tellEntries(Ask ask) {
    List<byte[]> entries = new ArrayList<>();
    long first = -1;
    int bytes = 0;
    for (Map.Entry<Long, byte[]> entry : kept.tailMap(ask.after(), false).entrySet()) {
      if (bytes >= RESPONSE_BYTES) {
        break;
      }
      first = first < 0 ? entry.getKey() : first;
      bytes += entry.getValue().length;
      entries.add(entry.getValue());
    }
    QuorumState quorum = log.quorum();
    tell(
        ask,
        new Entries(ask.number(), quorum.leader(), quorum.term(), first, entries, log.voters()));
  }

  private void tellChunk(Ask ask, int offset) {
    byte[] whole = snapshot.bytes();
    byte[] part = Arrays.copyOfRange(whole, offset, Math.min(whole.length, offset + CHUNK_BYTES));
    QuorumState quorum = log.quorum();
    timers.startSingleTimer(Due.DROP_SNAPSHOT, SNAPSHOT_KEPT);
    tell(
        ask,
        new Chunk(
            ask.number(),
            quorum.leader(),
            quorum.term(),
            snapshot.sequence(),
            offset,
            whole.length,
            part));
  }

  private void tell(Ask ask, Answer response) {
    waiting.remove(ask.replyTo());
    timers.cancel(ask.replyTo());
    ask.replyTo().tell(response);
  }

  private Behavior<Object> onExpired(Expired expired) {
    Ask ask = waiting.get(expired.follower());
    if (ask != null) {
      tellNothing(ask);
    }
    return this;
  }

  private void tellNothing(Ask ask) {
    QuorumState quorum = log.quorum();
    tell(ask, new Nothing(ask.number(), quorum.leader(), quorum.term(), log.voters()));
  }

  private void encode() {
    if (encoding) {
      return;
    }
    encoding = true;
    ClusterImage present = image;
    getContext()
        .pipeToSelf(
            CompletableFuture.supplyAsync(() -> ImageCodec.encode(present), blocking),
            (bytes, failure) -> new Encoded(present.lastSequence(), bytes));
  }

  private Behavior<Object> onEncoded(Encoded encoded) {
    encoding = false;
    if (encoded.bytes() != null) {
      snapshot = encoded;
      timers.startSingleTimer(Due.DROP_SNAPSHOT, SNAPSHOT_KEPT);
      respondToWaiting();
    }
    return this;
  }

  private Behavior<Object> onDropSnapshot() {
    snapshot = null;
    return this;
  }
}
