package milena.kafka.transaction;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import milena.broker.coordinator.Coordinators;
import milena.client.BrokerClient;
import milena.kafka.transaction.EndedTransaction.Key;
import milena.metadata.ClusterImage;
import milena.metadata.DeletedTopic;
import milena.metadata.ImageSource;
import milena.metadata.PartitionImage;
import milena.metadata.TopicImage;
import milena.transaction.message.DeferredMarkers;
import milena.transaction.message.TransactionMetadata;
import milena.transaction.message.TransactionResponse.Done;
import milena.transaction.message.TransactionView;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends a marker to each partition of the transactions that this node has ended, and reports
 * written markers to the coordinator. The actor retries indefinitely: it waits for partitions
 * without a leader, and stops only when another node coordinates the transaction. Markers may be
 * repeated, also by the next coordinator.
 *
 * <p>The markers for a deleted topic become {@link DeferredMarkers}, which wait until the topic is
 * undeleted or its grace period ends.
 *
 * <p>Each broker gets one request at a time; the next one carries all markers that have gathered
 * meanwhile.
 */
public final class MarkerSender extends AbstractBehavior<MarkerSender.Command> {
  private static final Logger LOG = LoggerFactory.getLogger(MarkerSender.class);
  private static final short VERSION = 2;
  private static final Duration RETRY = Duration.ofMillis(100);

  /**
   * The pause after an unexpected error. No marker that was sent before is still under way then: a
   * late one could end the producer's next transaction.
   */
  private static final Duration RESTART = Duration.ofMinutes(1);

  /** The transactions of one request. */
  private static final int BATCH_MAX = 1_000;

  public sealed interface Command {}

  /**
   * A transaction has ended, or is still without some markers. May be repeated, but not after the
   * coordinator was told of the last marker: the next transaction may have the same epoch.
   */
  private record Ended(TransactionView view) implements Command {}

  /**
   * @param response null if the broker didn't respond
   */
  private record Responded(int broker, MarkerBatch batch, WriteTxnMarkersResponseData response)
      implements Command {}

  /** The coordinator's response to a report of written markers. */
  private record Noted(
      EndedTransaction transaction, Collection<TopicPartition> partitions, boolean accepted)
      implements Command {}

  private enum Tick implements Command {
    RETRY
  }

  private final ActorRef<Command> self;
  private final TimerScheduler<Command> timers;
  private final int nodeId;
  private final ImageSource images;
  private final TransactionClient coordinators;
  private final BrokerClient brokers;
  private final Map<Key, EndedTransaction> transactions = new HashMap<>();

  /** The markers that wait for each broker, in requests of limited size. */
  private final Map<Integer, Deque<MarkerBatch>> queues = new HashMap<>();

  private final Set<Integer> busyBrokers = new HashSet<>();
  private List<Runnable> retries = new ArrayList<>();

  /**
   * @param brokers reaches this node as well
   */
  public static Behavior<Command> create(
      int nodeId, ImageSource images, TransactionClient coordinators, BrokerClient brokers) {
    return Behaviors.supervise(
            Behaviors.<Command>setup(
                context ->
                    Behaviors.withTimers(
                        timers ->
                            new MarkerSender(
                                context, timers, nodeId, images, coordinators, brokers))))
        .onFailure(SupervisorStrategy.restartWithBackoff(RESTART, RESTART, 0));
  }

  private MarkerSender(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      int nodeId,
      ImageSource images,
      TransactionClient coordinators,
      BrokerClient brokers) {
    super(context);
    this.self = context.getSelf();
    this.timers = timers;
    this.nodeId = nodeId;
    this.images = images;
    this.coordinators = coordinators;
    this.brokers = brokers;
    coordinators
        .coordinators()
        .follow(
            view -> {
              if (view.metadata().state().isPrepared() || !view.metadata().deferred().isEmpty()) {
                self.tell(new Ended(view));
              }
            });
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Ended.class, this::onEnded)
        .onMessage(Responded.class, this::onResponded)
        .onMessage(Noted.class, this::onNoted)
        .onMessageEquals(Tick.RETRY, this::onRetry)
        .build();
  }

  private Behavior<Command> onEnded(Ended ended) {
    TransactionView view = ended.view();
    for (DeferredMarkers each : view.metadata().deferred()) {
      track(new Key(view.id(), each.without(each.partitions())), view, each.partitions());
    }
    if (view.metadata().state().isPrepared()) {
      track(new Key(view.id(), null), view, view.metadata().partitions());
    }
    return this;
  }

  private void track(Key key, TransactionView view, Set<TopicPartition> partitions) {
    EndedTransaction transaction = transactions.get(key);
    if (transaction != null && transaction.coordinatorEpoch() > view.coordinatorEpoch()) {
      return; // from the coordinator before, which was still at work
    }
    if (transaction == null || !transaction.isSameAs(view)) {
      transaction = new EndedTransaction(key, view, System.nanoTime());
      transactions.put(key, transaction);
    }
    // A coordinator that has read its partition again lists all partitions once more.
    mark(transaction, transaction.add(partitions));
  }

  private void mark(EndedTransaction transaction, Collection<TopicPartition> partitions) {
    ClusterImage image = images.current();
    if (partitions.isEmpty() || isOver(transaction, image)) {
      return;
    }
    Uuid deferredFor = transaction.isDeferred() ? transaction.key().deferred().topicId() : null;
    if (deferredFor != null && DeletedTopic.keepsFiles(image, deferredFor)) {
      later(() -> mark(transaction, partitions));
      return;
    }
    transaction.noteDeletedTopics(image);
    TransactionMetadata latest =
        Objects.requireNonNullElse(
                coordinators.coordinators().view(transaction.id()), transaction.view())
            .metadata();
    List<TopicPartition> needless = new ArrayList<>();
    List<TopicPartition> waiting = new ArrayList<>();
    Set<Integer> leaders = new HashSet<>();
    for (TopicPartition each : partitions) {
      TopicImage topic = deferredFor == null ? image.topic(each.topic()) : image.topic(deferredFor);
      PartitionImage partition = topic == null ? null : topic.partition(each.partition());
      boolean lacksEarlierMarker = partition != null && latest.defers(topic.id(), each);
      if (partition == null || deferredFor != null && !lacksEarlierMarker) {
        needless.add(each);
      } else if (!partition.hasLeader() || deferredFor == null && lacksEarlierMarker) {
        waiting.add(each);
      } else {
        leaders.add(partition.leader());
        enqueue(partition.leader(), transaction, each);
      }
    }
    leaders.forEach(this::sendNext);
    tellCoordinator(transaction, needless);
    markLater(transaction, waiting);
  }

  /** Whether the transaction is complete, or another node coordinates it now. */
  private boolean isOver(EndedTransaction transaction, ClusterImage image) {
    TopicImage states = image.topic(Topic.TRANSACTION_STATE_TOPIC_NAME);
    if (Coordinators.brokerFor(transaction.id(), states) != nodeId) {
      transactions.remove(transaction.key(), transaction);
    }
    return transactions.get(transaction.key()) != transaction;
  }

  private void markLater(EndedTransaction transaction, Collection<TopicPartition> partitions) {
    if (partitions.isEmpty()) {
      return;
    }
    if (transaction.isSlow(System.nanoTime())) {
      LOG.warn(
          "The transaction of {} has ended, but its markers can't be written to {}"
              + " yet. Until then, consumers with isolation.level=read_committed wait"
              + " there, and the producer can't start another transaction. Bring the"
              + " partitions' leaders back.",
          transaction.id(),
          partitions);
    }
    later(() -> mark(transaction, partitions));
  }

  private void enqueue(int broker, EndedTransaction transaction, TopicPartition partition) {
    Deque<MarkerBatch> queue = queues.computeIfAbsent(broker, leader -> new ArrayDeque<>(1));
    if (queue.isEmpty() || queue.getLast().size() >= BATCH_MAX) {
      queue.add(new MarkerBatch());
    }
    queue.getLast().add(transaction, partition);
  }

  private void sendNext(int broker) {
    Deque<MarkerBatch> queue = queues.get(broker);
    if (queue == null || queue.isEmpty() || !busyBrokers.add(broker)) {
      return;
    }
    MarkerBatch batch = queue.remove();
    brokers
        .call(broker, batch.toRequest(), VERSION)
        .whenComplete(
            (response, failure) ->
                self.tell(new Responded(broker, batch, (WriteTxnMarkersResponseData) response)));
  }

  private Behavior<Command> onResponded(Responded responded) {
    busyBrokers.remove(responded.broker());
    sendNext(responded.broker());
    responded.batch().responded(responded.response(), this::tellCoordinator, this::markLater);
    return this;
  }

  private void tellCoordinator(
      EndedTransaction transaction, Collection<TopicPartition> partitions) {
    if (partitions.isEmpty() || isOver(transaction, images.current())) {
      return;
    }
    // Markers name their topic, so a new topic of that name may have taken them.
    transaction.noteDeletedTopics(images.current());
    coordinators
        .ask(transaction.id(), transaction.toReport(Set.copyOf(partitions)))
        .whenComplete(
            (response, failure) ->
                self.tell(new Noted(transaction, partitions, response instanceof Done)));
  }

  private Behavior<Command> onNoted(Noted noted) {
    EndedTransaction transaction = noted.transaction();
    if (!noted.accepted()) {
      later(() -> tellCoordinator(transaction, noted.partitions()));
    } else if (transaction.marked(noted.partitions())) {
      transactions.remove(transaction.key(), transaction);
    }
    return this;
  }

  private void later(Runnable retry) {
    retries.add(retry);
    if (!timers.isTimerActive(Tick.RETRY)) {
      timers.startSingleTimer(Tick.RETRY, Tick.RETRY, RETRY);
    }
  }

  private Behavior<Command> onRetry() {
    List<Runnable> due = retries;
    retries = new ArrayList<>();
    due.forEach(Runnable::run);
    return this;
  }
}
