package milena.broker.coordinator;

import akka.actor.Cancellable;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import milena.broker.partition.PartitionHandle;
import milena.broker.partition.PartitionReplica.Append;
import milena.broker.partition.PartitionReplica.AppendListener;
import milena.broker.partition.PartitionView;
import milena.common.TopicIdPartition;
import milena.log.LogView;
import milena.record.AppendOrigin;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hosts a {@link ServedPartition}: this actor connects the partition to its replica, and is the
 * parent of the actors that run the coordinators. {@link CoordinatorHost} stops it when another
 * node leads. It stops by itself when the partition closes; the host then starts another.
 */
final class HostedPartition<Q, R, V> extends AbstractBehavior<HostedPartition.Command> {
  private static final Logger LOG = LoggerFactory.getLogger(HostedPartition.class);
  private static final long LOAD_RETRY_MS = 200;
  private static final short ACKS_ALL = -1;

  sealed interface Command {}

  enum Signal implements Command {
    REPLICA_STARTED,
    CLOSED
  }

  /** Topics were deleted. */
  record TopicsDeleted(Set<String> names) implements Command {}

  private record Start(GroupActor actor) implements Command {}

  private record Stop(GroupActor actor) implements Command {}

  /** A coordinator's turn, as a message to the actor that runs it. */
  private record Turn(Runnable work) {}

  private final TopicIdPartition id;
  private final CoordinatorHost.Setup<Q, R, V> setup;
  private final ActorSystem<?> system;
  private final ActorRef<Command> self;

  /** Runs the turns of coordinators that have no actor of their own. */
  private final Executor shared;

  private final ServedPartition<Q, R, V> served;
  private final ReplicaWatcher watcher = new ReplicaWatcher();

  /** Null until the replica has started. */
  private volatile PartitionHandle replica;

  static <Q, R, V> Behavior<Command> create(
      TopicIdPartition id, int leaderEpoch, CoordinatorHost.Setup<Q, R, V> setup) {
    return Behaviors.setup(context -> new HostedPartition<>(context, id, leaderEpoch, setup));
  }

  private HostedPartition(
      ActorContext<Command> context,
      TopicIdPartition id,
      int leaderEpoch,
      CoordinatorHost.Setup<Q, R, V> setup) {
    super(context);
    this.id = id;
    this.setup = setup;
    this.system = context.getSystem();
    this.self = context.getSelf();
    this.shared =
        setup.mayWait() ? system.dispatchers().lookup(setup.dispatcher()) : turnsOf(spawnTurns());
    this.served =
        new ServedPartition<>(
            id.partition(),
            leaderEpoch,
            setup.coordinators(),
            new ActorShell(),
            () -> setup.images().current().topicIds().keySet());
    setup.coordinators().serve(id.partition(), served);
    onReplicaStarted();
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Start.class, this::onStart)
        .onMessage(Stop.class, this::onStop)
        .onMessage(TopicsDeleted.class, this::onTopicsDeleted)
        .onMessageEquals(Signal.REPLICA_STARTED, this::onReplicaStarted)
        .onMessageEquals(Signal.CLOSED, Behaviors::stopped)
        .onSignal(PostStop.class, this::onPostStop)
        .build();
  }

  private ActorRef<Turn> spawnTurns() {
    Behavior<Turn> turns =
        Behaviors.receiveMessage(
            turn -> {
              turn.work().run();
              return Behaviors.same();
            });
    return getContext().spawnAnonymous(turns, setup.dispatcher());
  }

  private static Executor turnsOf(ActorRef<Turn> actor) {
    return turn -> actor.tell(new Turn(turn));
  }

  private Behavior<Command> onStart(Start start) {
    start.actor().ref = spawnTurns();
    return this;
  }

  private Behavior<Command> onStop(Stop stop) {
    getContext().stop(stop.actor().ref);
    return this;
  }

  private Behavior<Command> onTopicsDeleted(TopicsDeleted deleted) {
    served.topicsDeleted(deleted.names());
    return this;
  }

  private Behavior<Command> onReplicaStarted() {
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

  private Behavior<Command> onPostStop(PostStop stop) {
    setup.coordinators().resign(id.partition(), served);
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
      served.published(
          view.leading(),
          view.leaderEpoch(),
          view.highWatermark(),
          view.leading() ? view.log().logEndOffset() : -1);
    }

    @Override
    public boolean awaitsCommits() {
      return served.awaitsCommits();
    }

    @Override
    public void stopped() {
      served.close();
    }
  }

  /** The actor of a group with members. The shared one stands in until it has started. */
  private static final class GroupActor implements CoordinatorEnvironment.Actor {
    private final ActorRef<Command> parent;
    private final Executor shared;
    private volatile ActorRef<Turn> ref;

    GroupActor(ActorRef<Command> parent, Executor shared) {
      this.parent = parent;
      this.shared = shared;
    }

    @Override
    public void execute(Runnable turn) {
      if (ref == null) {
        shared.execute(turn);
      } else {
        ref.tell(new Turn(turn));
      }
    }

    @Override
    public void stop() {
      parent.tell(new Stop(this));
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
    public void execute(Runnable turn) {
      shared.execute(turn);
    }

    @Override
    public Actor startActor() {
      GroupActor actor = new GroupActor(self, shared);
      self.tell(new Start(actor));
      return actor;
    }

    @Override
    public Runnable schedule(long delayMs, Runnable task) {
      Cancellable timer =
          system
              .scheduler()
              .scheduleOnce(Duration.ofMillis(delayMs), task, system.executionContext());
      return timer::cancel;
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
    public <A, B, C> void load(
        long endOffset,
        Coordinators.Loading<A, B, C> into,
        Consumer<Map<String, CoordinatorState<A, B, C>>> loaded) {
      Runnable read =
          () -> {
            try {
              LogView log = replica.view().log();
              int readBytes = (int) Math.max(1, Math.min(setup.readBytes(), log.sizeInBytes()));
              PartitionLoader.load(log, endOffset, readBytes, into);
              loaded.accept(into.loaded());
            } catch (IOException | RuntimeException e) {
              LOG.warn("Could not read {}; retrying.", served, e);
              schedule(LOAD_RETRY_MS, served::close);
            }
          };
      system.dispatchers().lookup(DispatcherSelector.blocking()).execute(read);
    }

    @Override
    public void closed() {
      self.tell(Signal.CLOSED);
    }
  }
}
