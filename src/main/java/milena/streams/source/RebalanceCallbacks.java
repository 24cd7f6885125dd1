package milena.streams.source;

import akka.actor.ActorRef;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import milena.common.OffsetAndEpoch;
import milena.streams.AutoSubscription;
import milena.streams.ConsumerRebalanceEvent;
import milena.streams.ConsumerSettings;
import milena.streams.RebalanceHandler;
import milena.streams.RestrictedConsumer;
import milena.streams.Subscription;
import milena.streams.Subscription.Observed;
import milena.streams.TopicPartitionsAssigned;
import milena.streams.TopicPartitionsRevoked;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Calls the application's code in rebalances: one call at a time, in order, on a dispatcher that
 * may block. Each method's stage completes when its calls have returned. It is owned by the
 * session's actor.
 */
public final class RebalanceCallbacks {
  private static final Logger LOG = LoggerFactory.getLogger(RebalanceCallbacks.class);

  private final AutoSubscription subscription;
  private final Observed observers;
  private final ExternalOffsets external;
  private final ConsumerSettings<?, ?> settings;
  private final RestrictedConsumer consumer;
  private final Executor blocking;
  private CompletableFuture<?> last = CompletableFuture.completedFuture(null);

  /**
   * @param external null if offsets are not stored outside Kafka
   */
  public RebalanceCallbacks(
      AutoSubscription subscription,
      ExternalOffsets external,
      ConsumerSettings<?, ?> settings,
      RestrictedConsumer consumer,
      Executor blocking) {
    this.subscription = subscription;
    this.observers = Observed.of(subscription);
    this.external = external;
    this.settings = settings;
    this.consumer = consumer;
    this.blocking = blocking;
  }

  public CompletionStage<?> assigned(Set<TopicPartition> partitions) {
    return call("onAssign", handler -> handler.onAssign(partitions, consumer))
        .thenRun(() -> tell(TopicPartitionsAssigned::new, partitions));
  }

  public CompletionStage<?> revoked(Set<TopicPartition> partitions) {
    return call("onRevoke", handler -> handler.onRevoke(partitions, consumer))
        .thenRun(() -> tell(TopicPartitionsRevoked::new, partitions));
  }

  public CompletionStage<?> lost(Set<TopicPartition> partitions) {
    return call("onLost", handler -> handler.onLost(partitions, consumer))
        .thenRun(() -> tell(TopicPartitionsRevoked::new, partitions));
  }

  public CompletionStage<?> stopped(Set<TopicPartition> partitions) {
    return call("onStop", handler -> handler.onStop(partitions, consumer));
  }

  /** The offsets that the application has stored for partitions that the source starts to read. */
  public CompletionStage<Map<TopicPartition, OffsetAndEpoch>> storedOffsets(
      Set<TopicPartition> partitions) {
    if (external == null) {
      return CompletableFuture.completedFuture(Map.of());
    }
    var called = last.handleAsync((done, failure) -> external.load(partitions), blocking);
    last = called;
    return called.thenCompose(offsets -> offsets);
  }

  /** The source reads these partitions no more. */
  public CompletionStage<?> released(Set<TopicPartition> partitions) {
    return external == null || partitions.isEmpty()
        ? CompletableFuture.completedFuture(null)
        : run("onRevoke", () -> external.onRevoke().accept(partitions));
  }

  private CompletionStage<?> call(String method, Consumer<RebalanceHandler> call) {
    return observers.handler() == null
        ? CompletableFuture.completedFuture(null)
        : run(method, () -> call.accept(observers.handler()));
  }

  private CompletionStage<?> run(String method, Runnable call) {
    last = last.handle((done, failure) -> null).thenRunAsync(() -> timed(call, method), blocking);
    return last.copy()
        .orTimeout(settings.number("max.poll.interval.ms"), TimeUnit.MILLISECONDS)
        .exceptionally(
            failure -> {
              String callback = "The rebalance callback " + method;
              throw failure instanceof TimeoutException
                  ? new KafkaException(callback + " did not return within max.poll.interval.ms")
                  : new KafkaException(callback + " failed", failure.getCause());
            });
  }

  private void timed(Runnable call, String method) {
    long startNanos = System.nanoTime();
    call.run();
    long tookMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
    if (tookMs > settings.partitionHandlerWarning().toMillis()) {
      LOG.warn("The rebalance callback {} took {} ms (partition-handler-warning)", method, tookMs);
    }
  }

  private void tell(
      BiFunction<
              Subscription, scala.collection.immutable.Set<TopicPartition>, ConsumerRebalanceEvent>
          event,
      Set<TopicPartition> partitions) {
    if (observers.listener() != null) {
      observers
          .listener()
          .tell(
              event.apply(subscription, CollectionConverters.asScala(partitions).toSet()),
              ActorRef.noSender());
    }
  }
}
