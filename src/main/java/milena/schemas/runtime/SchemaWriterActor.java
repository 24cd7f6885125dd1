package milena.schemas.runtime;

import akka.actor.ActorPath;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Receive;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import milena.broker.partition.PartitionReplica;
import milena.broker.partition.PartitionReplica.AppendResult;
import milena.metadata.ClusterImage;
import milena.metadata.mirror.MirrorTopic;
import milena.metadata.ownership.TopicOwnership;
import milena.record.AppendOrigin;
import milena.schemas.core.SchemaCache;
import milena.schemas.core.SchemaChange;
import milena.schemas.core.SchemaDecision;
import milena.schemas.core.SchemaDecisions;
import milena.schemas.core.SchemaImage;
import milena.schemas.core.SchemaRecord;
import milena.schemas.runtime.SchemaWriter.Command;
import milena.schemas.runtime.SchemaWriter.Fetch;
import milena.schemas.runtime.SchemaWriter.Relay;
import milena.schemas.runtime.SchemaWriter.Write;
import milena.schemas.runtime.SchemaWriter.Written;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.protocol.Errors;

/**
 * Serves the followers' fetches and writes all changes, while this broker leads {@code _schemas}.
 *
 * <p>It handles one change at a time, and decides only on an image of the whole log. The append
 * carries the leader epoch of that log, and the next change waits until the append is committed or
 * has failed. No two decisions can therefore assign the same id.
 */
final class SchemaWriterActor extends AbstractBehavior<Command> {

  static final String NAME = "schema-writer";

  private static final long MAX_WAITING_BYTES = 32 << 20;
  private static final int MAX_SKIPS = 100;
  private static final short ACKS_ALL = -1;

  /** Leaves time for the commit, or an overloaded writer would finish every change too late. */
  private static final Duration QUEUE_TIMEOUT = RegistryContext.TIMEOUT.minusSeconds(2);

  /** Clients time out on their own; the writer must learn how its append ended. */
  private static final Duration APPEND_TIMEOUT = Duration.ofDays(1);

  private record Finished(Write write, Written result) implements Command {}

  private record Waiting(Write write, long deadlineNanos) {}

  private final RegistryContext registry;
  private final Supplier<CompletableFuture<SchemaFollowerActor.Loaded>> catchUp;
  private final Executor parsers;

  /** Used only by the change in progress, on a parser thread. */
  private final SchemaDecisions decisions;

  private final Queue<Waiting> waiting = new ArrayDeque<>();
  private final Map<ActorPath, ActorRef<SchemaFollower.Command>> followers = new HashMap<>();
  private boolean isWriting;

  SchemaWriterActor(
      ActorContext<Command> context,
      RegistryContext registry,
      Supplier<CompletableFuture<SchemaFollowerActor.Loaded>> catchUp,
      SchemaCache cache,
      Executor parsers) {
    super(context);
    this.registry = registry;
    this.catchUp = catchUp;
    this.parsers = parsers;
    this.decisions = new SchemaDecisions(cache, registry.maxBytes());
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Fetch.class, this::onFetch)
        .onMessage(Relay.class, this::onRelay)
        .onMessage(Write.class, this::onWrite)
        .onMessage(Finished.class, this::onFinished)
        .build();
  }

  private Behavior<Command> onFetch(Fetch fetch) {
    Optional<SchemaLog> log = registry.ledLog();
    if (log.isPresent()) {
      followers.put(fetch.replyTo().path(), fetch.replyTo());
      try {
        fetch.respond(log.get().read(fetch.from()));
      } catch (IOException | KafkaException e) {
        if (log.get().replica().shouldLogReadError()) {
          getContext()
              .getLog()
              .warn(
                  "Cannot read topic _schemas at offset {}; retrying: {}",
                  fetch.from().offset(),
                  e.toString());
        }
      }
    }
    return this;
  }

  private Behavior<Command> onRelay(Relay relay) {
    registry.leadingWriter().ifPresent(leader -> leader.tell(relay.fetch()));
    return this;
  }

  private Behavior<Command> onWrite(Write write) {
    long bytes = waiting.stream().mapToLong(each -> each.write().change().body().length).sum();
    if (waiting.size() >= SchemaRegistry.MAX_WAITING || bytes >= MAX_WAITING_BYTES) {
      write.replyTo().tell(Written.failed(RegistryFailures.overloaded()));
    } else {
      waiting.add(new Waiting(write, System.nanoTime() + QUEUE_TIMEOUT.toNanos()));
    }
    return writeNext();
  }

  private Behavior<Command> onFinished(Finished finished) {
    isWriting = false;
    if (finished.result().hasRecords()) {
      registry.ledLog().ifPresent(this::notifyFollowers);
    }
    finished.write().replyTo().tell(finished.result());
    return writeNext();
  }

  /** Spreads a new id at once, so that all brokers can serve it if this one fails. */
  private void notifyFollowers(SchemaLog log) {
    followers
        .values()
        .forEach(each -> each.tell(new SchemaFollower.Committed(log.view().highWatermark())));
    followers.clear();
  }

  private Behavior<Command> writeNext() {
    while (!waiting.isEmpty() && waiting.element().deadlineNanos() - System.nanoTime() < 0) {
      waiting.remove().write().replyTo().tell(Written.failed(RegistryFailures.timedOut()));
    }
    if (!isWriting && !waiting.isEmpty()) {
      isWriting = true;
      Write write = waiting.remove().write();
      getContext()
          .pipeToSelf(
              write(write.change()),
              (result, failure) ->
                  new Finished(
                      write,
                      failure == null ? result : Written.failed(RegistryFailures.of(failure))));
    }
    return this;
  }

  private CompletionStage<Written> write(SchemaChange change) {
    return catchUp.get().thenComposeAsync(loaded -> write(change, loaded), parsers);
  }

  private CompletionStage<Written> write(SchemaChange change, SchemaFollowerActor.Loaded loaded) {
    SchemaLog log = registry.ledLog().orElseThrow(RegistryFailures::noLeader);
    ClusterImage cluster = registry.images().current();
    if (!TopicOwnership.isOwned(cluster, SchemaImage.TOPIC)) {
      return CompletableFuture.completedFuture(withoutWriting(change, loaded.image()));
    }
    if (!log.end().equals(loaded.position())) {
      throw RegistryFailures.noLeader(); // The sender retries until the log's tail is committed.
    }
    if (isFirstWriteSincePromotion(cluster, log)) {
      // The source may have assigned ids that were never copied.
      // So may this cluster, after an earlier promotion of a copy that is now set aside.
      int copies = MirrorTopic.find(cluster, SchemaImage.TOPIC).orElseThrow().config().generation();
      SchemaRecord skip =
          SchemaRecord.skipIds(
              log.end().offset(), (1 + (copies - 1) % MAX_SKIPS) * SchemaRecord.LOST_IDS);
      return append(log, List.of(skip)).thenCompose(committed -> write(change));
    }
    int maxBytes = registry.settings().topic(cluster, SchemaImage.TOPIC).batches().maxBytes();
    SchemaDecision decision =
        decisions.decide(loaded.image(), change, Math.min(maxBytes, SchemaLog.MAX_RECORD_BYTES));
    return decision.records().isEmpty()
        ? CompletableFuture.completedFuture(Written.of(decision))
        : append(log, decision.records()).thenApply(committed -> Written.of(decision));
  }

  private static boolean isFirstWriteSincePromotion(ClusterImage cluster, SchemaLog log) {
    return MirrorTopic.find(cluster, SchemaImage.TOPIC)
        .map(MirrorTopic::config)
        .filter(
            mirror ->
                mirror.isReadOnlyIn(log.end().lastEpoch())
                    && !mirror.isReadOnlyIn(log.view().leaderEpoch()))
        .isPresent();
  }

  /** Serializers register their schema on every start, so that works even on a read-only topic. */
  private Written withoutWriting(SchemaChange change, SchemaImage image) {
    return decisions
        .repeatedRegistration(image, change)
        .map(Written::of)
        .orElseThrow(RegistryFailures::notOwned);
  }

  private static CompletionStage<Void> append(SchemaLog log, List<SchemaRecord> records) {
    CompletableFuture<AppendResult> appended = new CompletableFuture<>();
    log.replica()
        .replica()
        .tell(
            new PartitionReplica.Append(
                SchemaRecord.batchOf(records, System.currentTimeMillis()),
                ACKS_ALL,
                new AppendOrigin.Coordinator(null),
                log.view().leaderEpoch(),
                System.nanoTime() + APPEND_TIMEOUT.toNanos(),
                appended::complete));
    return appended.thenAccept(result -> requireCommittedAt(log.end().offset(), result));
  }

  private static void requireCommittedAt(long offset, AppendResult result) {
    if (result.error() != Errors.NONE) {
      throw switch (result.error()) {
        case FENCED_LEADER_EPOCH -> RegistryFailures.noLeader();
        case POLICY_VIOLATION -> RegistryFailures.notOwned();
        default ->
            RegistryFailures.storageFailed(
                "The append failed with " + result.error() + ". Retry the request.");
      };
    }
    if (result.baseOffset() != offset) {
      throw RegistryFailures.storageFailed(
          "Another registry has written to it at the same time. Retry the request.");
    }
  }
}
