package milena.node.actors;

import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import milena.broker.controller.Stalls;
import milena.broker.partition.ReplicaDirectory;
import org.apache.kafka.common.utils.Utils;

/**
 * Measures a log directory's free space every second, and times writes to it. Like an append, the
 * write has no fsync; the fsyncs that topics require are timed where they happen.
 */
final class DirectoryProbe extends AbstractBehavior<DirectoryProbe.Tick> {
  /** On a shared thread, the probe would wait for other work on the disk that it watches. */
  static final DispatcherSelector DISPATCHER =
      DispatcherSelector.fromConfig("milena.probe-dispatcher");

  /** A longer pause would hide much of each stall of a disk that stalls again and again. */
  private static final Duration INTERVAL = Duration.ofMillis(250);

  private static final int WRITES_PER_MEASUREMENT = 4;

  record Tick() {}

  private final TimerScheduler<Tick> timers;
  private final ReplicaDirectory directory;
  private final Stalls.Wait writing;

  /** Null until it could be created. */
  private FileChannel file;

  private long writes;

  static Behavior<Tick> create(ReplicaDirectory directory, Stalls stalls) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(timers -> new DirectoryProbe(context, timers, directory, stalls)));
  }

  private DirectoryProbe(
      ActorContext<Tick> context,
      TimerScheduler<Tick> timers,
      ReplicaDirectory directory,
      Stalls stalls) {
    super(context);
    this.timers = timers;
    this.directory = directory;
    this.writing = stalls.forProbe(directory.id());
    timers.startSingleTimer(new Tick(), INTERVAL);
  }

  @Override
  public Receive<Tick> createReceive() {
    return newReceiveBuilder()
        .onMessage(Tick.class, this::onTick)
        .onSignal(PostStop.class, stop -> onEnd())
        .build();
  }

  private Behavior<Tick> onTick(Tick tick) {
    if (!directory.isOnline()) {
      return onEnd();
    }
    writing.begin(INTERVAL.toMillis());
    if (++writes % WRITES_PER_MEASUREMENT == 0) {
      directory.space().measure();
    }
    try {
      write();
    } catch (IOException e) {
      // The disk has responded. A write to a log decides whether it has failed.
    }
    writing.end();
    timers.startSingleTimer(tick, INTERVAL);
    return this;
  }

  private void write() throws IOException {
    if (file == null) {
      file =
          FileChannel.open(
              directory.path().resolve("milena.probe"),
              StandardOpenOption.CREATE,
              StandardOpenOption.WRITE,
              StandardOpenOption.DELETE_ON_CLOSE);
    }
    file.write(ByteBuffer.allocate(1), 0);
  }

  private Behavior<Tick> onEnd() {
    Utils.closeQuietly(file, "the probe of " + directory);
    return this;
  }
}
