package milena.node.keys;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import milena.broker.controller.ClusterCommands.AnnounceKeys;
import milena.broker.controller.ClusterCommands.KeysAnnounced;
import milena.common.Outcome;
import milena.common.Problems;
import milena.common.config.LogConfig;
import milena.kafka.api.ControllerClient;
import milena.metadata.AnnouncedKeys;
import milena.metadata.ClusterImage;
import milena.metadata.EffectiveSettings;
import milena.metadata.ImageSource;
import milena.metrics.Family;
import milena.metrics.Metrics;
import milena.record.EncryptionKey;
import org.apache.kafka.common.protocol.Errors;

/**
 * Keeps a broker's keys up to date. Every second it reads the key file, asks for the keys that are
 * due, tells the controller which keys the broker has, and reports what is missing. Files and the
 * KMS are left to other threads.
 */
public final class KeyWatch extends AbstractBehavior<KeyWatch.Command> {
  private static final Duration INTERVAL = Duration.ofSeconds(1);
  private static final int CONTROLLER_TIMEOUT_MS = 5000;

  /** A start waits no longer for its KMS. */
  private static final long KMS_WAIT_MS = 2000;

  private static final Family MISSING =
      Family.own(
          Family.Kind.GAUGE,
          "milena_encryption_keys_missing",
          "Keys that this broker needs and lacks, or has not unwrapped yet.");

  public sealed interface Command {}

  private enum Signal implements Command {
    TICK,
    REGISTERED
  }

  private record Read(Optional<KeyFileReader.Version> changed) implements Command {}

  private record Opened(KeyLine line, EncryptionKey key) implements Command {}

  private record Failed(KeyLine line, String reason) implements Command {}

  private record Answered(Outcome outcome) implements Command {}

  /**
   * @param blocking reads the file
   */
  public record Setup(
      KeySettings keys,
      ImageSource images,
      EffectiveSettings settings,
      ControllerClient controller,
      Executor blocking,
      Metrics metrics,
      Problems problems) {}

  private final Setup setup;
  private final int brokerId;
  private final NodeKeys published;
  private final Optional<KeyFileReader> reader;
  private final Keyring ring = new Keyring();
  private final KeyProblems problems;
  private final KeyReports reports;
  private final long startMs = nowMs();
  private boolean isReading;
  private boolean isAsking;

  /** The ids that were sent since the last tick. A refusal isn't repeated sooner. */
  private Map<String, String> sent;

  static Behavior<Command> create(Setup setup, NodeKeys published) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> {
                  timers.startTimerWithFixedDelay(Signal.TICK, INTERVAL);
                  return new KeyWatch(context, setup, published);
                }));
  }

  private KeyWatch(ActorContext<Command> context, Setup setup, NodeKeys published) {
    super(context);
    this.setup = setup;
    this.brokerId = setup.problems().nodeId();
    this.published = published;
    this.reader = setup.keys().file().map(KeyFileReader::new);
    this.problems = new KeyProblems(setup.keys().file(), ring, published.missed(), brokerId);
    this.reports = new KeyReports(setup.problems());
    setup.metrics().gauge(MISSING, published::missing);
    if (reader.isPresent()) {
      ActorRef<Command> self = context.getSelf();
      setup
          .images()
          .subscribe(
              (old, now) -> {
                if (!isRegistered(old) && isRegistered(now)) {
                  self.tell(Signal.REGISTERED);
                }
              });
      read();
    }
  }

  static long nowMs() {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessageEquals(Signal.TICK, this::onTick)
        .onMessageEquals(Signal.REGISTERED, this::review)
        .onMessage(Read.class, this::onRead)
        .onMessage(Opened.class, this::onOpened)
        .onMessage(Failed.class, this::onFailed)
        .onMessage(Answered.class, this::onAnswered)
        .build();
  }

  private Behavior<Command> onTick() {
    read();
    open();
    sent = null;
    review();
    reports.report(problems.found(), nowMs());
    return this;
  }

  private void read() {
    if (reader.isPresent() && !isReading) { // a disk that hangs gets one thread at most
      isReading = true;
      getContext()
          .pipeToSelf(
              CompletableFuture.supplyAsync(reader.get()::read, setup.blocking()),
              (changed, failure) -> new Read(failure == null ? changed : Optional.empty()));
    }
  }

  private Behavior<Command> onRead(Read read) {
    isReading = false;
    if (read.changed().isEmpty()) {
      return this;
    }
    ring.take(read.changed().get().file());
    problems.onRead(read.changed().get());
    open();
    return review();
  }

  private void open() {
    for (KeyLine line : ring.begin(nowMs(), ThreadLocalRandom.current().nextDouble())) {
      getContext()
          .pipeToSelf(
              setup.keys().open(line),
              (key, failure) ->
                  failure == null ? new Opened(line, key) : new Failed(line, failure.getMessage()));
    }
  }

  private Behavior<Command> onOpened(Opened opened) {
    ring.opened(opened.line(), opened.key());
    return review();
  }

  private Behavior<Command> onFailed(Failed failed) {
    ring.failed(failed.line(), failed.reason());
    return review();
  }

  private Behavior<Command> onAnswered(Answered answered) {
    isAsking = false;
    problems.onAnswer(answered.outcome());
    return review();
  }

  private Behavior<Command> review() {
    ClusterImage image = setup.images().current();
    published.publish(problems.review(image, setup.settings().broker(image), nowMs()));
    if (isRegistered(image) && problems.hasReadFile()) {
      announce(image);
      if (!isAsking && (ring.hasTriedAll() || nowMs() - startMs >= KMS_WAIT_MS)) {
        published.announced().complete(null);
      }
    }
    return this;
  }

  private boolean isRegistered(ClusterImage image) {
    return image.brokers().containsKey(brokerId);
  }

  private void announce(ClusterImage image) {
    Map<String, String> ids = new HashMap<>();
    ring.keys().present().forEach((name, key) -> ids.put(name, key.id().toString()));
    String ownDefault =
        setup.settings().broker(image).layers().given().get(LogConfig.ENCRYPTION_KEY);
    if (ownDefault != null) {
      ids.put(AnnouncedKeys.DEFAULT, ownDefault.strip());
    }
    boolean begins = problems.needsKeys() && !AnnouncedKeys.isInUse(image);
    boolean isNews = begins || !ids.equals(AnnouncedKeys.of(image, brokerId));
    if (isNews && !isAsking && !ids.equals(sent)) {
      isAsking = true;
      sent = ids;
      getContext()
          .pipeToSelf(
              setup
                  .controller()
                  .<KeysAnnounced>ask(
                      CONTROLLER_TIMEOUT_MS,
                      replyTo -> new AnnounceKeys(brokerId, ids, begins, replyTo)),
              (reply, failure) ->
                  new Answered(
                      failure == null ? reply.outcome() : Outcome.of(Errors.REQUEST_TIMED_OUT)));
    }
  }
}
