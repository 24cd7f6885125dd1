package milena.broker.coordinator;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.cluster.sharding.typed.javadsl.EntityTypeKey;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import milena.broker.coordinator.PartitionMessage.Loaded;
import milena.broker.coordinator.PartitionMessage.Published;
import milena.broker.coordinator.PartitionMessage.Signal;
import milena.broker.coordinator.PartitionMessage.Start;
import milena.broker.partition.PartitionHandle;
import milena.broker.partition.PartitionReplica.Append;
import milena.broker.partition.PartitionReplica.AppendListener;
import milena.broker.partition.PartitionView;
import milena.common.TopicIdPartition;
import milena.log.LogView;
import milena.metadata.VerifiedImage;
import milena.record.AppendOrigin;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The actor of a {@link CoordinatorPartitionState}: it connects the partition to its replica, and
 * is the parent of its {@link GroupCoordinator}s. It is a sharded entity, pinned to the broker that
 * leads the partition. {@link CoordinatorHost} closes it when another node leads. It also stops
 * when the partition closes by itself; the host then starts another.
 */
public final class CoordinatorPartitionActor<Q, R, V> extends AbstractBehavior<PartitionMessage> {
  public static final EntityTypeKey<PartitionMessage> ENTITY_TYPE_KEY =
      EntityTypeKey.create(PartitionMessage.class, "CoordinatorPartition");

  private static final Logger LOG = LoggerFactory.getLogger(CoordinatorPartitionActor.class);
  private static final long LOAD_RETRY_MS = 200;
  private static final short ACKS_ALL = -1;

  private final TopicIdPartition id;
  private final CoordinatorHost.Setup<Q, R, V> setup;
  private final ActorSystem<?> system;
  private final ActorRef<PartitionMessage> self;
  private final CoordinatorPartitionState<Q, R, V> state;
  private final ReplicaWatcher watcher = new ReplicaWatcher();

  /** Null until the replica has started. */
  private PartitionHandle replica;

  /**
   * Creates the entity. It stops unless its first message is {@link Start}, because sharding also
   * creates an entity for a late message to one that has stopped.
   *
   * @param setups by the name of the internal topic
   */
  public static Behavior<PartitionMessage> create(
      Map<String, CoordinatorHost.Setup<?, ?, ?>> setups) {
    return Behaviors.withTimers(
        timers ->
            Behaviors.receive(
                (context, message) ->
                    message instanceof Start start
                        ? new CoordinatorPartitionActor<>(
                            context, timers, start, setups.get(start.topic()))
                        : Behaviors.stopped()));
  }

  private CoordinatorPartitionActor(
      ActorContext<PartitionMessage> context,
      TimerScheduler<PartitionMessage> timers,
      Start start,
      CoordinatorHost.Setup<Q, R, V> setup) {
    super(context);
    this.id = start.id();
    this.setup = setup;
    this.system = context.getSystem();
    this.self = context.getSelf();
    this.state =
        new CoordinatorPartitionState<>(
            id.partition(),
            start.leaderEpoch(),
            setup.coordinators(),
            new ActorShell(),
            DeadlineTimer.Timer.of(timers, Signal.TIMEOUT),
            () -> VerifiedImage.of(setup.images().current()));
    setup.coordinators().serve(id.partition(), state.facade());
    onReplicaStarted();
    start.replyTo().tell(new CoordinatorHost.Started(id.partition(), self));
  }

  @Override
  public Receive<PartitionMessage> createReceive() {
    return newReceiveBuilder()
        .onAnyMessage(
            message -> message == Signal.REPLICA_STARTED ? onReplicaStarted() : serve(message))
        .onSignal(PostStop.class, this::onPostStop)
        .build();
  }

  private Behavior<PartitionMessage> serve(PartitionMessage message) {
    state.receive(message);
    return state.facade().isClosed() ? Behaviors.stopped() : this;
  }

  private Behavior<PartitionMessage> onReplicaStarted() {
    PartitionHandle found = setup.replicas().find(id);
    if (found == replica) {
      return this;
    }
    if (replica != null) {
      return Behaviors.stopped(); // it has ended before it was watched
    }
    replica = found;
    watcher.start();
    return this;
  }

  private Behavior<PartitionMessage> onPostStop(PostStop stop) {
    setup.coordinators().resign(id.partition(), state.facade());
    if (replica != null) {
      replica.unwatch(watcher);
    }
    return this;
  }

  /** The watcher's lock keeps the first view from overtaking a newer one. */
  private final class ReplicaWatcher implements PartitionHandle.Watcher {
    synchronized void start() {
      replica.watch(this);
      published(replica.view());
    }

    @Override
    public synchronized void published(PartitionView view) {
      self.tell(
          new Published(
              view.leading(),
              view.leaderEpoch(),
              view.highWatermark(),
              view.leading() ? view.log().logEndOffset() : -1));
    }

    @Override
    public boolean awaitsCommits() {
      return state.awaitsCommits();
    }

    @Override
    public void stopped() {
      self.tell(Signal.CLOSE);
    }
  }

  private final class ActorShell implements CoordinatorEnvironment {
    @Override
    public long steadyMs() {
      return setup.time().hiResClockMs();
    }

    @Override
    public long wallMs() {
      return setup.time().milliseconds();
    }

    @Override
    public long writeTimeoutMs() {
      return setup.writeTimeout().toMillis();
    }

    @Override
    public void tell(PartitionMessage message) {
      self.tell(message);
    }

    @Override
    public void tell(PartitionMessage message, long delayMs) {
      system
          .scheduler()
          .scheduleOnce(
              Duration.ofMillis(delayMs), () -> self.tell(message), system.executionContext());
    }

    @Override
    public boolean mayBlock() {
      return setup.mayWait();
    }

    @Override
    public Group startGroup(Coordinator<?, ?, ?> coordinator) {
      ActorRef<CoordinatorMessage> actor =
          getContext()
              .spawnAnonymous(GroupCoordinator.create(coordinator, this), setup.dispatcher());
      return new Group() {
        @Override
        public void tell(CoordinatorMessage message) {
          actor.tell(message);
        }

        @Override
        public void stop() {
          getContext().stop(actor);
        }
      };
    }

    @Override
    public void append(
        ByteBuffer batch, AppendOrigin origin, int leaderEpoch, AppendListener listener) {
      long deadlineNanos = System.nanoTime() + setup.writeTimeout().toNanos();
      replica
          .replica()
          .tell(new Append(batch, ACKS_ALL, origin, leaderEpoch, deadlineNanos, listener));
    }

    @Override
    public void load(long endOffset, Coordinators.Loading<?, ?, ?> into) {
      PartitionHandle from = replica;
      Runnable read =
          () -> {
            try {
              LogView log = from.view().log();
              int readBytes = (int) Math.max(1, Math.min(setup.readBytes(), log.sizeInBytes()));
              PartitionLoader.load(() -> from.view().log(), endOffset, readBytes, into);
              tell(new Loaded<>(into.loaded()));
            } catch (IOException | RuntimeException e) {
              LOG.warn("Could not read {}; retrying.", state.facade(), e);
              tell(Signal.CLOSE, LOAD_RETRY_MS);
            }
          };
      system.dispatchers().lookup(DispatcherSelector.blocking()).execute(read);
    }
  }
}
