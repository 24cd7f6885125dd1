package milena.schemas.runtime;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.AskPattern;
import akka.actor.typed.javadsl.Behaviors;
import akka.pattern.Patterns;
import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.Function;
import java.util.function.Supplier;
import milena.common.threads.ThreadFactories;
import milena.common.threads.Threads;
import milena.schemas.core.ChangeResult;
import milena.schemas.core.RegistryError;
import milena.schemas.core.SchemaCache;
import milena.schemas.core.SchemaChange;
import milena.schemas.core.SchemaComparisons;
import milena.schemas.core.SchemaDecisions;
import milena.schemas.core.SchemaImage;
import milena.schemas.core.SchemaVersion;
import milena.schemas.core.Visibility;
import milena.schemas.core.format.InvalidSchema;
import milena.schemas.core.format.ParsedSchema;

/**
 * A broker's access to the schema registry. Thread-safe, and only {@link #parse} blocks. The
 * futures fail with a {@link RegistryError}.
 */
public final class SchemaRegistry {

  /** The limit of tasks that wait for a parser thread, and of changes that wait for the writer. */
  static final int MAX_WAITING = 500;

  private static final int PARSER_THREADS = 2;
  private static final int VALIDATION_THREADS = 8;

  /** Enough for a recursive JSON Schema at the deepest level that a record may have. */
  private static final long VALIDATION_STACK_BYTES = 8 << 20;

  private static final int NOT_FOUND = 404;

  /** How long a change looks for a leader that can write. */
  private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(5);

  private static final Duration LEADER_CHECK_INTERVAL = Duration.ofMillis(500);

  private final RegistryContext context;
  private final SchemaCache cache = new SchemaCache();
  private final ThreadPoolExecutor parsers =
      Threads.pool(PARSER_THREADS, Integer.MAX_VALUE, ThreadFactories.numbered("milena-schema"));
  private final ThreadPoolExecutor validators =
      Threads.pool(
          VALIDATION_THREADS,
          Integer.MAX_VALUE,
          ThreadFactories.withStack("milena-validation", VALIDATION_STACK_BYTES));
  private final SenderThreads senders = new SenderThreads(validators);
  private final ActorRef<SchemaFollower.Command> follower;
  private volatile SchemaImage image = SchemaImage.EMPTY;

  /** Starts the two actors, which stop with the actor system. */
  public SchemaRegistry(RegistryContext context) {
    this.context = context;
    this.follower =
        spawn(
            SchemaFollowerActor.create(context, loaded -> image = loaded),
            SchemaFollowerActor.NAME,
            SupervisorStrategy.restart());
    // A restart would forget the append in progress.
    spawn(
        Behaviors.<SchemaWriter.Command>setup(
            actor -> new SchemaWriterActor(actor, context, this::catchUp, cache, parsers)),
        SchemaWriterActor.NAME,
        SupervisorStrategy.resume());
    context.system().getWhenTerminated().thenRun(parsers::shutdown).thenRun(validators::shutdown);
  }

  private <T> ActorRef<T> spawn(Behavior<T> behavior, String name, SupervisorStrategy onFailure) {
    return context
        .system()
        .systemActorOf(
            Behaviors.supervise(behavior).onFailure(onFailure),
            name,
            DispatcherSelector.fromConfig("milena.request-dispatcher"));
  }

  /** Returns what this broker has now, which may lack recent changes. */
  public SchemaImage image() {
    return image;
  }

  /**
   * Returns an image with every acknowledged change, or fails if the leader is silent for a second.
   */
  public CompletableFuture<SchemaImage> freshImage() {
    return catchUp().thenApply(SchemaFollowerActor.Loaded::image);
  }

  /**
   * Runs a query on a fresh image, on a parser thread. Without a leader, the query gets the last
   * image, but cannot fail with "not found".
   */
  public <T> CompletableFuture<T> read(Function<SchemaImage, T> query) {
    return freshImage()
        .handle(
            (fresh, failure) ->
                compute(() -> failure == null ? query.apply(fresh) : readStale(query)))
        .thenCompose(Function.identity());
  }

  private <T> T readStale(Function<SchemaImage, T> query) {
    if (image == SchemaImage.EMPTY) {
      throw RegistryFailures.noLeader(); // Nothing was loaded, so even an empty list would mislead.
    }
    try {
      return query.apply(image);
    } catch (RegistryError e) {
      throw e.status() == NOT_FOUND ? RegistryFailures.noLeader() : e;
    }
  }

  /** Like {@link #read}, but first tries the last image on the calling thread: ids never change. */
  public <T> CompletableFuture<T> readKnown(Function<SchemaImage, T> query) {
    try {
      return CompletableFuture.completedFuture(query.apply(image));
    } catch (RegistryError unknown) {
      return read(query);
    }
  }

  /** See {@link SchemaComparisons#lookUp}. */
  public CompletableFuture<SchemaVersion> lookUp(
      String subject, JsonNode body, boolean normalize, Visibility visibility) {
    return read(
        fresh -> new SchemaComparisons(fresh, cache, subject).lookUp(body, normalize, visibility));
  }

  /** See {@link SchemaComparisons#whyIncompatible}. A stale image could give the wrong verdict. */
  public CompletableFuture<List<String>> whyIncompatible(
      String subject, OptionalInt version, JsonNode body) {
    return freshImage()
        .thenCompose(
            fresh ->
                compute(
                    () ->
                        new SchemaComparisons(fresh, cache, subject)
                            .whyIncompatible(version, body)));
  }

  /** Completes when the change is committed and, if the leader stays, is in this broker's image. */
  public CompletableFuture<ChangeResult> change(SchemaChange change) {
    return send(change, System.nanoTime() + LEADER_TIMEOUT.toNanos());
  }

  /** Fetches first, because a lost fetch can be repeated safely and a lost change cannot. */
  private CompletableFuture<ChangeResult> send(SchemaChange change, long deadlineNanos) {
    return catchUp()
        .thenCompose(loaded -> context.hasTopic() ? askWriter(change) : createTopicFor(change))
        .exceptionallyCompose(
            failure -> {
              RegistryError error = RegistryFailures.of(failure);
              if (error.code() != RegistryError.NO_LEADER
                  && error.code() != RegistryError.TIMED_OUT) {
                throw error;
              }
              boolean mayRepeat =
                  error.code() == RegistryError.NO_LEADER && deadlineNanos - System.nanoTime() >= 0;
              return knownRegistration(change)
                  .exceptionallyCompose(
                      unknown ->
                          mayRepeat
                              ? Patterns.after(
                                  RegistryContext.RETRY_DELAY,
                                  context.system(),
                                  () -> send(change, deadlineNanos))
                              : CompletableFuture.failedFuture(error));
            });
  }

  /** Serializers register their schema on every start, so that needs no leader. */
  private CompletableFuture<ChangeResult> knownRegistration(SchemaChange change) {
    return compute(
        () ->
            new SchemaDecisions(cache, context.maxBytes())
                .repeatedRegistration(image, change)
                .map(SchemaWriter.Written::of)
                .orElseThrow(RegistryFailures::noLeader)
                .orThrow());
  }

  private CompletionStage<ChangeResult> askWriter(SchemaChange change) {
    ActorRef<SchemaWriter.Command> writer =
        context.leadingWriter().orElseThrow(RegistryFailures::noLeader);
    CompletableFuture<SchemaWriter.Written> written =
        AskPattern.<SchemaWriter.Command, SchemaWriter.Written>ask(
                writer,
                replyTo -> new SchemaWriter.Write(change, replyTo),
                RegistryContext.TIMEOUT,
                context.system().scheduler())
            .toCompletableFuture()
            .copy();
    failWithLeader(written, writer);
    return written
        .thenApply(SchemaWriter.Written::orThrow)
        .thenCompose(result -> catchUp().handle((loaded, failure) -> result));
  }

  /** Ends the wait for a writer that is silent or replaced, so that the client retries. */
  private void failWithLeader(CompletableFuture<?> written, ActorRef<SchemaWriter.Command> writer) {
    Patterns.after(
            LEADER_CHECK_INTERVAL,
            context.system(),
            () -> written.isDone() ? CompletableFuture.completedFuture(null) : catchUp())
        .whenComplete(
            (loaded, failure) -> {
              if (failure != null || !context.leadingWriter().equals(Optional.of(writer))) {
                written.completeExceptionally(RegistryFailures.timedOut());
              } else if (!written.isDone()) {
                failWithLeader(written, writer);
              }
            });
  }

  /** Decides the change on an empty registry first, so that an invalid request creates no topic. */
  private CompletionStage<ChangeResult> createTopicFor(SchemaChange change) {
    return compute(
            () ->
                new SchemaDecisions(cache, context.maxBytes())
                    .decide(SchemaImage.EMPTY, change, SchemaLog.MAX_RECORD_BYTES))
        .thenCompose(valid -> context.createTopic())
        .thenCompose(
            outcome ->
                switch (outcome.toError()) {
                  case NONE, TOPIC_ALREADY_EXISTS ->
                      send(change, System.nanoTime() + LEADER_TIMEOUT.toNanos());
                  case INVALID_REPLICATION_FACTOR ->
                      throw RegistryFailures.storageFailed(
                          outcome.message()
                              + " Start more brokers, or set offsets.topic.replication.factor.");
                  default ->
                      throw RegistryFailures.storageFailed(
                          "Its creation failed: " + outcome.message());
                });
  }

  /** See {@link SchemaCache#parse}. */
  public ParsedSchema parse(SchemaImage from, SchemaVersion version) {
    return cache.parse(from, version);
  }

  /** Runs a task on a parser thread, unless too many are waiting. */
  public <T> CompletableFuture<T> compute(Supplier<T> task) {
    if (parsers.getQueue().size() >= MAX_WAITING) {
      return CompletableFuture.failedFuture(RegistryFailures.overloaded());
    }
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return task.get();
          } catch (InvalidSchema e) {
            throw RegistryFailures.of(e);
          }
        },
        parsers);
  }

  /** Returns the parser threads, for callers that limit their own tasks. */
  public Executor executor() {
    return parsers;
  }

  /** Returns the threads that validate records, so that slow records delay no other request. */
  public Executor validators() {
    return validators;
  }

  /** Returns the share of those threads that one sender may use. */
  public Executor validatorsOf(Object sender) {
    return senders.of(sender);
  }

  private CompletableFuture<SchemaFollowerActor.Loaded> catchUp() {
    CompletableFuture<SchemaFollowerActor.Loaded> result = new CompletableFuture<>();
    follower.tell(new SchemaFollowerActor.CatchUp(result));
    return result;
  }
}
