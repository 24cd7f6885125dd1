package milena.broker.coordinator;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import milena.broker.coordinator.PartitionMessage.Loaded;
import milena.broker.coordinator.PartitionMessage.Published;
import milena.broker.coordinator.PartitionMessage.Signal;
import milena.broker.partition.PartitionReplica.AppendListener;
import milena.broker.partition.PartitionReplica.AppendResult;
import milena.common.ProducerIdAndEpoch;
import milena.metadata.Images;
import milena.metadata.VerifiedImage;
import milena.record.AppendOrigin;
import milena.record.ControlRecord;
import milena.record.RecordBatch;
import milena.record.RecordCursor;
import milena.simulation.Violation;
import org.apache.kafka.common.protocol.Errors;

/**
 * The leader of one partition of an internal topic: its replica, with slow followers, refusals and
 * elections, and the shell of the product's own {@link CoordinatorPartitionState}.
 */
final class SimulatedLeader<Q, R, V> {
  static final int WRITE_TIMEOUT_MS = 2_000;

  private final RuntimeWorld world;
  private final Coordinators<Q, R, V> kind;
  private final BiConsumer<RecordBatch, RecordCursor> onCommitted;
  private final List<ByteBuffer> log = new ArrayList<>();
  private Shell shell;
  private int committedBatches;
  private long highWatermark;
  private long endOffset;
  private int epoch;
  private boolean leads = true;
  private int breaks;
  private int closings;
  private long stalledUntilMs;
  private long shortUntilMs;
  private long lastAppendMs;

  /**
   * @param onCommitted gets each record that can't be lost any more
   */
  SimulatedLeader(
      RuntimeWorld world,
      Coordinators<Q, R, V> kind,
      BiConsumer<RecordBatch, RecordCursor> onCommitted,
      Consumer<V> onView) {
    this.world = world;
    this.kind = new FaultyKind<>(world, kind);
    this.onCommitted = onCommitted;
    this.kind.follow(view -> world.in(0, () -> onView.accept(view)));
    host();
    world.happenings.every(3_000, this::fail);
  }

  private void host() {
    shell = new Shell();
    publish();
  }

  // Clients ---------------------------------------------------------------------------------

  /** Asks a coordinator, which must answer within the time of one write. */
  void ask(String id, Q request, Consumer<R> onResponse) {
    ask(id, request, WRITE_TIMEOUT_MS, onResponse);
  }

  void ask(String id, Q request, long withinMs, Consumer<R> onResponse) {
    await(shell.served.facade().ask(id, request), request, withinMs, onResponse);
  }

  void writeMarker(boolean commit, ProducerIdAndEpoch producer, Consumer<Errors> onResponse) {
    ControlRecord marker = new ControlRecord(commit, 0);
    await(
        shell.served.facade().writeMarker(marker, producer, 2),
        marker,
        WRITE_TIMEOUT_MS,
        onResponse);
  }

  private <T> void await(
      CompletionStage<T> reply, Object request, long withinMs, Consumer<T> onResponse) {
    reply.thenAccept(response -> world.in(0, () -> onResponse.accept(response)));
    world.in(
        withinMs + 200,
        () -> RuntimeWorld.check(reply.toCompletableFuture().isDone(), "AllAreAnswered", request));
  }

  /** The actors that groups have for themselves. */
  int actors() {
    return shell.actors;
  }

  /** Whether an empty group has an actor too, while it has a request. */
  boolean mayBlock() {
    return shell.mayBlock;
  }

  // The replica -----------------------------------------------------------------------------

  private void fail() {
    if (!world.isFaulty(1) || !leads) {
      return;
    }
    switch (world.random.nextInt(6)) {
      case 0 -> stalledUntilMs = steadyMs() + world.random.nextInt(3 * WRITE_TIMEOUT_MS);
      case 1 -> shortUntilMs = steadyMs() + world.random.nextInt(2_000);
      case 2 -> {
        epoch++;
        breakIf(RuntimeBug.RELOAD_ON_A_RAISED_EPOCH);
        publish();
      }
      case 3 -> failOver();
      default -> {}
    }
  }

  private void breakIf(RuntimeBug bug) {
    if (world.bug == bug) {
      shell.tell(Signal.CLOSE);
    }
  }

  /** Another replica leads for a while. It may lack what wasn't committed. */
  void failOver() {
    breaks++;
    leads = false;
    publish();
    int kept = committedBatches + world.random.nextInt(log.size() - committedBatches + 1);
    log.subList(kept, log.size()).clear();
    endOffset = kept == 0 ? 0 : batch(kept - 1).nextOffset();
    world.in(
        10 + world.random.nextInt(300),
        () -> {
          leads = true;
          epoch += world.bug == RuntimeBug.IGNORE_THE_BREAK ? 1 : 2;
          publish();
          replicate();
        });
  }

  private RecordBatch batch(int index) {
    return RecordBatch.at(log.get(index), 0);
  }

  private void publish() {
    if (leads || world.bug != RuntimeBug.IGNORE_THE_BREAK) {
      boolean isEarly = world.bug == RuntimeBug.ANSWER_BEFORE_THE_COMMIT;
      shell.tell(new Published(leads, epoch, isEarly ? endOffset : highWatermark, endOffset));
    }
  }

  private void append(ByteBuffer batch, int leaderEpoch, AppendListener listener) {
    lastAppendMs = Math.max(lastAppendMs, steadyMs() + world.random.nextInt(20));
    world.in(lastAppendMs - steadyMs(), () -> take(batch, leaderEpoch, listener));
  }

  private void take(ByteBuffer bytes, int leaderEpoch, AppendListener listener) {
    RecordBatch batch = RecordBatch.at(bytes, 0);
    Errors rejection = rejection(batch, leaderEpoch);
    if (rejection != Errors.NONE) {
      listener.released();
      listener.completed(AppendResult.rejected(rejection, null, -1));
      return;
    }
    batch.assign(endOffset, epoch);
    log.add(bytes);
    endOffset = batch.nextOffset();
    listener.written(batch.baseOffset());
    publish();
    replicate();
    world.in(
        WRITE_TIMEOUT_MS,
        () -> {
          if (highWatermark < batch.nextOffset() && log.contains(bytes)) {
            listener.completed(AppendResult.rejected(Errors.REQUEST_TIMED_OUT, null, -1));
            breakIf(RuntimeBug.RELOAD_ON_A_TIME_OUT);
          }
        });
  }

  private Errors rejection(RecordBatch batch, int leaderEpoch) {
    if (!leads) {
      return Errors.NOT_LEADER_OR_FOLLOWER;
    } else if (leaderEpoch != epoch) {
      return Errors.FENCED_LEADER_EPOCH;
    } else if (steadyMs() < shortUntilMs || world.isFaulty(30)) {
      return Errors.NOT_ENOUGH_REPLICAS;
    } else if (batch.isTransactional() && !batch.isControl() && world.isFaulty(10)) {
      return Errors.INVALID_PRODUCER_EPOCH;
    }
    return world.isFaulty(50) ? Errors.RECORD_LIST_TOO_LARGE : Errors.NONE;
  }

  /** The followers fetch what is in the log now. */
  private void replicate() {
    int batches = log.size();
    int term = breaks;
    world.in(
        Math.max(0, stalledUntilMs - steadyMs()) + 200 + world.random.nextInt(200),
        () -> {
          while (term == breaks && committedBatches < batches) {
            commit(batch(committedBatches++));
          }
          publish();
        });
  }

  private void commit(RecordBatch batch) {
    highWatermark = batch.nextOffset();
    try (RecordCursor records = new RecordCursor().start(batch)) {
      while (!batch.isControl() && records.next()) {
        onCommitted.accept(batch, records);
      }
    }
  }

  // The shell -------------------------------------------------------------------------------

  private long steadyMs() {
    return world.happenings.nowMs();
  }

  /** An actor's mailbox and timer: messages arrive in order, each a little later. */
  private final class Mailbox<M> implements DeadlineTimer.Timer {
    private final Queue<M> messages = new ArrayDeque<>();
    private final M timeout;
    private Consumer<M> actor;
    private int timers;

    Mailbox(M timeout) {
      this.timeout = timeout;
    }

    void tell(M message) {
      messages.add(message);
      world.in(world.random.nextInt(10), () -> actor.accept(messages.remove()));
    }

    @Override
    public void start(long delayMs) {
      int timer = ++timers;
      world.in(
          delayMs + 1,
          () -> {
            if (timer == timers) {
              actor.accept(timeout);
            }
          });
    }

    @Override
    public void cancel() {
      timers++;
    }
  }

  /** One life of the partition's actor. */
  private final class Shell implements CoordinatorEnvironment {
    private final Mailbox<PartitionMessage> mailbox = new Mailbox<>(Signal.TIMEOUT);
    private final CoordinatorPartitionState<Q, R, V> served =
        new CoordinatorPartitionState<>(
            0,
            epoch,
            kind,
            this,
            mailbox,
            () -> VerifiedImage.of(Images.withTopic(Images.brokers(1), "t", Images.partition(1))));
    private final boolean mayBlock = world.random.nextInt(4) == 0;
    private int actors;

    Shell() {
      mailbox.actor = this::receive;
    }

    private void receive(PartitionMessage message) {
      if (served.facade().isClosed()) {
        return;
      }
      served.receive(message);
      if (served.facade().isClosed()) {
        if (++closings > breaks) {
          throw new Violation(
              "OthersGoOn", served.facade() + " is read again though its leader stays");
        }
        world.in(1, SimulatedLeader.this::host);
      }
    }

    @Override
    public long steadyMs() {
      return world.happenings.nowMs();
    }

    @Override
    public long wallMs() {
      return world.happenings.nowMs();
    }

    @Override
    public long writeTimeoutMs() {
      return WRITE_TIMEOUT_MS;
    }

    @Override
    public void tell(PartitionMessage message) {
      mailbox.tell(message);
    }

    @Override
    public void tell(PartitionMessage message, long delayMs) {
      world.in(delayMs, () -> tell(message));
    }

    @Override
    public boolean mayBlock() {
      return mayBlock;
    }

    @Override
    public Group startGroup(Coordinator<?, ?, ?> coordinator) {
      actors++;
      Mailbox<CoordinatorMessage> own = new Mailbox<>(CoordinatorMessage.Timeout.INSTANCE);
      GroupCoordinator group = new GroupCoordinator(coordinator, this, own);
      own.actor =
          message -> {
            if (!served.facade().isClosed()) {
              group.receive(message);
            }
          };
      return new Group() {
        @Override
        public void tell(CoordinatorMessage message) {
          own.tell(message);
        }

        @Override
        public void stop() {
          actors--;
          own.actor = message -> RuntimeWorld.check(false, "NoMessageIsLost", message);
        }
      };
    }

    @Override
    public void append(
        ByteBuffer batch, AppendOrigin origin, int leaderEpoch, AppendListener listener) {
      SimulatedLeader.this.append(batch, leaderEpoch, listener);
    }

    @Override
    public void load(long end, Coordinators.Loading<?, ?, ?> into) {
      try (RecordCursor records = new RecordCursor()) {
        for (int i = 0; i < log.size() && batch(i).baseOffset() < end; i++) {
          PartitionLoader.take(log.get(i).duplicate(), 0, records, into);
        }
      }
      world.in(world.random.nextInt(100), () -> tell(new Loaded<>(into.loaded())));
    }
  }
}
