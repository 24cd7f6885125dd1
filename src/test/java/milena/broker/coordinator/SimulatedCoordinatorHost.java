package milena.broker.coordinator;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.BiConsumer;
import milena.broker.coordinator.PartitionMessage.Loaded;
import milena.broker.coordinator.PartitionMessage.Published;
import milena.broker.coordinator.PartitionMessage.Signal;
import milena.broker.partition.PartitionHandle;
import milena.broker.partition.PartitionReplica.Append;
import milena.broker.partition.PartitionReplica.AppendListener;
import milena.broker.partition.PartitionView;
import milena.broker.partition.ReplicaHost;
import milena.common.TopicIdPartition;
import milena.metadata.ImageSource;
import milena.metadata.PartitionImage;
import milena.metadata.VerifiedImage;
import milena.record.AppendOrigin;

/**
 * Runs the production {@link CoordinatorPartitionState} on a simulated broker's production replica
 * of an internal topic with one partition. It stands for the host and the partition's actor. Its
 * groups have no members, and so no actors.
 */
public final class SimulatedCoordinatorHost<Q, R, V> {
  private static final long WRITE_TIMEOUT_MS = 1_000;
  private static final long LOAD_MS = 10;
  private static final int READ_BYTES = 500;

  private final Coordinators<Q, R, V> kind;
  private final ReplicaHost host;
  private final ImageSource images;
  private final BiConsumer<Long, Runnable> scheduler;

  /** Null unless the broker leads the partition. */
  private Shell shell;

  /**
   * @param scheduler runs a task after so many milliseconds, unless the broker has stopped
   */
  public SimulatedCoordinatorHost(
      Coordinators<Q, R, V> kind,
      ReplicaHost host,
      ImageSource images,
      BiConsumer<Long, Runnable> scheduler) {
    this.kind = kind;
    this.host = host;
    this.images = images;
    this.scheduler = scheduler;
    kind.partitionCount(1);
  }

  /** Starts or closes the partition as the metadata says. Call it often. */
  public void follow() {
    TopicIdPartition id = images.current().partitionId(kind.topic(), 0);
    PartitionImage decided = id == null ? null : images.current().partition(id);
    boolean leads = decided != null && decided.leader() == host.brokerId();
    if (shell != null && (!leads || shell.state.facade().isClosed())) {
      kind.resign(0, shell.state.facade());
      shell.replica.unwatch(shell);
      shell = null;
    }
    if (shell == null && leads && host.registry().find(id) != null) {
      shell = new Shell(host.registry().find(id), decided.leaderEpoch());
    }
  }

  private final class Shell
      implements CoordinatorEnvironment, PartitionHandle.Watcher, DeadlineTimer.Timer {
    private final PartitionHandle replica;
    private final CoordinatorPartitionState<Q, R, V> state;
    private int timers;

    Shell(PartitionHandle replica, int leaderEpoch) {
      this.replica = replica;
      this.state =
          new CoordinatorPartitionState<>(
              0, leaderEpoch, kind, this, this, () -> VerifiedImage.of(images.current()));
      kind.serve(0, state.facade());
      replica.watch(this);
      published(replica.view());
    }

    @Override
    public void published(PartitionView view) {
      long end = view.leading() ? view.log().logEndOffset() : -1;
      tell(new Published(view.leading(), view.leaderEpoch(), view.highWatermark(), end));
    }

    @Override
    public boolean awaitsCommits() {
      return state.awaitsCommits();
    }

    @Override
    public void stopped() {
      tell(Signal.CLOSE);
    }

    @Override
    public void start(long delayMs) {
      int timer = ++timers;
      scheduler.accept(
          delayMs + 1,
          () -> {
            if (timer == timers) {
              state.receive(Signal.TIMEOUT);
            }
          });
    }

    @Override
    public void cancel() {
      timers++;
    }

    @Override
    public long steadyMs() {
      return wallMs();
    }

    @Override
    public long wallMs() {
      return host.clock().getAsLong();
    }

    @Override
    public long writeTimeoutMs() {
      return WRITE_TIMEOUT_MS;
    }

    @Override
    public void tell(PartitionMessage message) {
      tell(message, 0);
    }

    @Override
    public void tell(PartitionMessage message, long delayMs) {
      scheduler.accept(delayMs, () -> state.receive(message));
    }

    @Override
    public boolean mayBlock() {
      return false;
    }

    @Override
    public Group startGroup(Coordinator<?, ?, ?> coordinator) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void append(
        ByteBuffer batch, AppendOrigin origin, int leaderEpoch, AppendListener listener) {
      long deadlineNanos = (wallMs() + WRITE_TIMEOUT_MS) * 1_000_000;
      replica
          .replica()
          .tell(new Append(batch, (short) -1, origin, leaderEpoch, deadlineNanos, listener));
    }

    @Override
    public void load(long endOffset, Coordinators.Loading<?, ?, ?> into) {
      scheduler.accept(
          LOAD_MS,
          () -> {
            try {
              PartitionLoader.load(() -> replica.view().log(), endOffset, READ_BYTES, into);
              tell(new Loaded<>(into.loaded()));
            } catch (IOException e) {
              tell(Signal.CLOSE);
            }
          });
    }
  }
}
