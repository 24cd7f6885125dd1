package milena.schemas.runtime;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.PreRestart;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import milena.common.Problem;
import milena.schemas.core.SchemaImage;
import milena.schemas.core.SchemaLoader;
import milena.schemas.runtime.SchemaFollower.Chunk;
import milena.schemas.runtime.SchemaFollower.Command;
import milena.schemas.runtime.SchemaFollower.Committed;
import milena.schemas.runtime.SchemaFollower.Fetched;
import milena.schemas.runtime.SchemaFollower.Position;
import milena.schemas.runtime.SchemaFollower.Status;

/**
 * Fetches {@code _schemas} from its leader, and publishes this broker's image. It is idle until the
 * first read.
 *
 * <p>Fetches are numbered, and only a fetch sent after a read arrived can complete that read. One
 * fetch serves all waiting reads. A lost fetch is simply repeated, because a response counts only
 * if it continues at the follower's position.
 */
final class SchemaFollowerActor extends AbstractBehavior<Command> {

  static final String NAME = "schema-follower";

  private static final Duration MAX_SILENCE = Duration.ofSeconds(1);
  private static final Duration RESEND_INTERVAL = Duration.ofMillis(100);
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
  private static final String PROBLEM = "schemas loaded";

  /** Requests an image with every change that has been acknowledged so far. */
  record CatchUp(CompletableFuture<Loaded> result) implements Command {}

  private enum Timer implements Command {
    FETCH
  }

  record Loaded(SchemaImage image, Position position) {}

  private record Read(CompletableFuture<Loaded> result, long firstFetchNumber, long arrivedNanos) {}

  private final RegistryContext registry;
  private final TimerScheduler<Command> timers;
  private final Consumer<SchemaImage> publish;
  private final Queue<Read> reads = new ArrayDeque<>();
  private SchemaLoader loader = new SchemaLoader();
  private Position position = Position.START;
  private boolean hasReachedEnd;
  private long fetchNumber;
  private long progressNanos = System.nanoTime();

  static Behavior<Command> create(RegistryContext registry, Consumer<SchemaImage> publish) {
    return Behaviors.withTimers(
        timers ->
            Behaviors.setup(
                context -> new SchemaFollowerActor(context, timers, registry, publish)));
  }

  private SchemaFollowerActor(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      RegistryContext registry,
      Consumer<SchemaImage> publish) {
    super(context);
    this.timers = timers;
    this.registry = registry;
    this.publish = publish;
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(CatchUp.class, this::onCatchUp)
        .onMessage(
            Fetched.class, fetched -> fetched.from().equals(position) ? onFetched(fetched) : this)
        .onMessage(
            Committed.class,
            committed -> committed.endOffset() > position.offset() ? fetch() : this)
        .onMessageEquals(Timer.FETCH, this::fetch)
        .onSignal(PreRestart.class, signal -> failReads(read -> true))
        .onSignal(PostStop.class, signal -> failReads(read -> true))
        .build();
  }

  private Behavior<Command> onCatchUp(CatchUp request) {
    reads.add(new Read(request.result(), fetchNumber + 1, System.nanoTime()));
    return reads.size() == 1 ? fetch() : this;
  }

  private Behavior<Command> fetch() {
    long silentSinceNanos = System.nanoTime() - MAX_SILENCE.toNanos();
    failReads(
        read -> read.arrivedNanos() - silentSinceNanos < 0 && progressNanos - silentSinceNanos < 0);
    timers.startSingleTimer(Timer.FETCH, reads.isEmpty() ? POLL_INTERVAL : RESEND_INTERVAL);
    SchemaWriter.Fetch fetch =
        new SchemaWriter.Fetch(++fetchNumber, position, getContext().getSelf());
    if (registry.hasTopic()) {
      sendToLeader(fetch);
    } else if (!reads.isEmpty() || position.offset() > 0) {
      Chunk none =
          new Chunk(
              List.of(), Position.START, position.offset() > 0 ? Status.DIVERGED : Status.COMPLETE);
      registry
          .isTopicAbsent()
          .thenAccept(
              isAbsent -> {
                if (isAbsent) {
                  fetch.respond(none);
                }
              });
    }
    return this;
  }

  /**
   * A leader that was paused or cut off may not know that it has been replaced. Its own reads
   * therefore go through the other replicas, which relay them to the leader that they know.
   */
  private void sendToLeader(SchemaWriter.Fetch fetch) {
    List<ActorRef<SchemaWriter.Command>> relays =
        reads.isEmpty() ? List.of() : registry.possibleSuccessors();
    relays.forEach(relay -> relay.tell(new SchemaWriter.Relay(fetch)));
    if (relays.isEmpty()) {
      registry.leadingWriter().ifPresent(writer -> writer.tell(fetch));
    }
  }

  private Behavior<Command> onFetched(Fetched fetched) {
    Chunk chunk = fetched.chunk();
    // A gap may hide a tombstone that compaction removed while this broker was cut off.
    boolean hasGap = chunk.next().offset() - position.offset() != chunk.entries().size();
    if (chunk.status() == Status.DIVERGED || hasReachedEnd && hasGap) {
      return reload();
    }
    if (!chunk.entries().isEmpty() && isHeapAtRisk()) {
      report("Topic _schemas is too large to load. Raise the heap and milena.schema.max-bytes.");
      return this;
    }
    chunk.entries().forEach(each -> loader.apply(each.offset(), each.key(), each.value()));
    position = chunk.next();
    if (chunk.status() != Status.UNCONFIRMED) {
      progressNanos = System.nanoTime();
    }
    return chunk.status() == Status.PARTIAL ? fetch() : onEnd(fetched);
  }

  private Behavior<Command> onEnd(Fetched fetched) {
    hasReachedEnd = true;
    Loaded loaded = new Loaded(loader.image(), position);
    publish.accept(loaded.image());
    loader.skipped().ifPresentOrElse(this::report, () -> registry.problems().end(PROBLEM, null));
    if (fetched.chunk().status() == Status.UNCONFIRMED) {
      return this;
    }
    while (!reads.isEmpty() && reads.element().firstFetchNumber() <= fetched.fetchNumber()) {
      reads.remove().result().complete(loaded);
    }
    boolean isFetchUnderWay =
        fetched.fetchNumber() < fetchNumber && fetched.from().equals(position);
    return reads.isEmpty() || isFetchUnderWay ? this : fetch();
  }

  /**
   * Readers keep the published image until the new one is complete, unless the topic is deleted.
   */
  private Behavior<Command> reload() {
    loader = new SchemaLoader();
    position = Position.START;
    hasReachedEnd = false;
    if (!registry.hasTopic()) {
      publish.accept(SchemaImage.EMPTY);
      registry.problems().end(PROBLEM, null);
    }
    return fetch();
  }

  /** Other writers of the topic ignore {@code milena.schema.max-bytes}. */
  private boolean isHeapAtRisk() {
    return loader.image().sizeBytes() / 2
        > Math.max(registry.maxBytes(), Runtime.getRuntime().maxMemory() / 10);
  }

  private void report(String text) {
    registry.problems().update(PROBLEM, new Problem(Problem.Kind.OTHER, Problem.CLUSTER, text));
  }

  private Behavior<Command> failReads(Predicate<Read> isOverdue) {
    while (!reads.isEmpty() && isOverdue.test(reads.element())) {
      reads.remove().result().completeExceptionally(RegistryFailures.noLeader());
    }
    return this;
  }
}
