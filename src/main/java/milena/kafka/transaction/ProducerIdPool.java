package milena.kafka.transaction;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Scheduler;
import akka.actor.typed.javadsl.AskPattern;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import milena.broker.controller.Controller;
import milena.broker.controller.Controller.ProducerIdBlock;
import milena.metadata.ClusterImage;
import milena.metadata.MetadataHistory;
import org.apache.kafka.common.protocol.Errors;

/**
 * Hands out producer ids from blocks that the controller allocates. The pool requests the next
 * block before the current one runs out, so producers rarely wait. Unused ids are lost when the
 * node stops.
 *
 * <p>Thread-safe; its lock is held only briefly, since event loops use it.
 */
public final class ProducerIdPool {
  private static final Duration CONTROLLER_TIMEOUT = Duration.ofSeconds(10);

  /** The next block is requested when fewer ids are left. */
  private static final int LOW = 100;

  private static final int WAITING_MAX = 10_000;

  private final ActorRef<Controller.Command> controller;
  private final Scheduler scheduler;
  private final int brokerId;
  private final LongSupplier brokerEpoch;
  private final Supplier<ClusterImage> image;

  private final ArrayDeque<Long> ids = new ArrayDeque<>();
  private boolean asking;
  private long minId;
  private final ArrayDeque<CompletableFuture<Long>> waiting = new ArrayDeque<>();

  public ProducerIdPool(
      ActorRef<Controller.Command> controller,
      Scheduler scheduler,
      int brokerId,
      LongSupplier brokerEpoch,
      Supplier<ClusterImage> image) {
    this.controller = controller;
    this.scheduler = scheduler;
    this.brokerId = brokerId;
    this.brokerEpoch = brokerEpoch;
    this.image = image;
  }

  /**
   * A new id, unique in the cluster. Fails with COORDINATOR_LOAD_IN_PROGRESS, which clients retry,
   * if the controller doesn't respond.
   */
  public CompletionStage<Long> take() {
    CompletableFuture<Long> response = new CompletableFuture<>();
    boolean ask;
    synchronized (this) {
      if (!ids.isEmpty()) {
        response.complete(ids.remove());
      } else if (waiting.size() < WAITING_MAX) {
        waiting.add(response);
      } else {
        response.completeExceptionally(Errors.COORDINATOR_LOAD_IN_PROGRESS.exception());
      }
      ask = !asking && ids.size() < LOW;
      asking |= ask;
    }
    if (ask) {
      ask();
    }
    return response;
  }

  /** Discards lower ids, also those of a block that is still on its way. */
  public synchronized void discardBelow(long id) {
    minId = id;
    ids.removeIf(each -> each < id);
  }

  private void ask() {
    CompletionStage<ProducerIdBlock> block =
        AskPattern.ask(
            controller,
            replyTo ->
                new Controller.AllocateProducerIds(
                    brokerId, brokerEpoch.getAsLong(), replyTo, MetadataHistory.endOf(image.get())),
            CONTROLLER_TIMEOUT,
            scheduler);
    block.whenComplete(this::arrived);
  }

  private void arrived(ProducerIdBlock block, Throwable failure) {
    boolean got = failure == null && block.outcome().ok() && block.count() > 0;
    Map<Long, CompletableFuture<Long>> served = new LinkedHashMap<>();
    List<CompletableFuture<Long>> rejected = List.of();
    boolean askAgain;
    synchronized (this) {
      if (got) {
        LongStream.range(block.first(), block.first() + block.count())
            .filter(id -> id >= minId)
            .forEach(ids::add);
        while (!waiting.isEmpty() && !ids.isEmpty()) {
          served.put(ids.remove(), waiting.remove());
        }
      } else {
        rejected = List.copyOf(waiting);
        waiting.clear();
      }
      askAgain = !waiting.isEmpty();
      asking = askAgain;
    }
    // Outside the lock, since completing a future runs its callbacks.
    served.forEach((id, one) -> one.complete(id));
    rejected.forEach(
        one -> one.completeExceptionally(Errors.COORDINATOR_LOAD_IN_PROGRESS.exception()));
    if (askAgain) {
      ask();
    }
  }
}
