package milena.encryption.runtime;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import milena.broker.controller.ClusterCommands.AnnounceKeys;
import milena.broker.controller.ClusterCommands.KeysAnnounced;
import milena.common.Outcome;
import milena.common.Problem;
import milena.common.Problems;
import milena.common.config.LogConfig;
import milena.kafka.api.ControllerClient;
import milena.metadata.AnnouncedKeys;
import milena.metadata.ClusterImage;
import milena.metadata.EffectiveSettings;
import milena.metadata.ImageSource;
import milena.metadata.keys.KeyNames;
import milena.metadata.keys.StoredKeys;
import milena.metrics.Family;
import milena.metrics.Metrics;
import milena.record.EncryptionKey;
import milena.record.KeyId;
import org.apache.kafka.common.protocol.Errors;

/**
 * Keeps a broker's keys up to date. Every second, this actor reads the key file, unwraps pending
 * keys, scans new records for key ids, announces the available and the needed keys to the
 * controller, and reports missing keys. File and KMS calls run on other threads.
 */
public final class KeyWatch extends AbstractBehavior<KeyWatch.Command> {
  private static final Duration INTERVAL = Duration.ofSeconds(1);
  private static final int CONTROLLER_TIMEOUT_MS = 5000;

  /** The longest time that a start waits for the KMS. */
  private static final long KMS_WAIT_MS = 2000;

  /** A start with many segments to scan becomes ready after this many passes. */
  private static final int AWAITED_PASSES = 10;

  private static final long TOKEN_RETRY_MS = 5000;

  private static final Family MISSING =
      Family.own(
          Family.Kind.GAUGE,
          "milena_encryption_keys_missing",
          "Keys that this broker needs and lacks, or has not unwrapped yet.");

  public sealed interface Command {}

  private enum Signal implements Command {
    TICK,
    CHANGED
  }

  private record Read(Optional<KeyFileReader.Version> changed) implements Command {}

  private record Opened(KeyLine line, EncryptionKey key) implements Command {}

  private record Failed(KeyLine line, String reason) implements Command {}

  private record Scanned(KeyScan.Result result) implements Command {}

  private record TokenChecked(Optional<String> warning, long nextCheckMs) implements Command {}

  private record Rechecked(KeyLine line, Optional<String> failure) implements Command {}

  private record Responded(Outcome outcome) implements Command {}

  /**
   * @param blocking reads the file and runs the scan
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
  private final PlainTopics plainTopics = new PlainTopics();
  private final long startMs = nowMs();
  private boolean isReading;
  private boolean isAsking;
  private boolean isScanning;
  private int passes;

  /** Null before the first pass. */
  private KeyScan.Result scanned;

  private final KeyRechecks rechecks = new KeyRechecks(startMs);

  /** Lines are checked as often as a valid Vault token is. */
  private long recheckMs = VaultToken.LASTING.nextCheckMs();

  private long tokenDueMs = Long.MIN_VALUE;
  private Optional<String> tokenWarning = Optional.empty();

  /**
   * The ids that were sent since the last tick. A rejected announcement is retried at the next
   * tick.
   */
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
    ActorRef<Command> self = context.getSelf();
    setup
        .images()
        .subscribe(
            (old, now) -> {
              if (old.brokers().get(brokerId) != now.brokers().get(brokerId)
                  || !KeyNames.bound(old).equals(KeyNames.bound(now))) {
                self.tell(Signal.CHANGED);
              }
            });
    read();
  }

  static long nowMs() {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessageEquals(Signal.TICK, this::onTick)
        .onMessageEquals(Signal.CHANGED, this::review)
        .onMessage(Scanned.class, this::onScanned)
        .onMessage(TokenChecked.class, this::onTokenChecked)
        .onMessage(Rechecked.class, this::onRechecked)
        .onSignal(PostStop.class, stop -> onStop())
        .onMessage(Read.class, this::onRead)
        .onMessage(Opened.class, this::onOpened)
        .onMessage(Failed.class, this::onFailed)
        .onMessage(Responded.class, this::onResponded)
        .build();
  }

  private Behavior<Command> onTick() {
    read();
    open();
    checkToken();
    recheck();
    sent = null;
    review();
    ClusterImage image = setup.images().current();
    Map<String, Problem> found = new LinkedHashMap<>(problems.found());
    tokenWarning.ifPresent(warning -> found.put("the Vault token", tokenProblem(warning)));
    rechecks.warning().ifPresent(keys -> found.put("the next start's keys", startProblem(keys)));
    if (AnnouncedKeys.isInUse(image) && isRegistered(image)) {
      scan(image);
      boolean hasDefault =
          setup.settings().broker(image).logConfig(Map.of()).encryptionKey().isPresent();
      plainTopics
          .review(image, hasDefault, scanned == null ? Set.of() : scanned.encrypted(), nowMs())
          .ifPresent(problem -> found.put("topics without a key", problem));
    }
    reports.report(found, nowMs());
    return this;
  }

  private void scan(ClusterImage image) {
    Optional<KeyScan> scan = published.scan();
    if (!isScanning && scan.isPresent()) {
      isScanning = true;
      getContext()
          .pipeToSelf(
              CompletableFuture.supplyAsync(() -> scan.get().pass(image), setup.blocking()),
              (result, failure) ->
                  new Scanned(
                      failure == null
                          ? result
                          : new KeyScan.Result(
                              Map.of(),
                              Set.of(),
                              Optional.of("its scan failed: " + failure.getMessage()))));
    }
  }

  private Behavior<Command> onScanned(Scanned done) {
    isScanning = false;
    scanned = done.result();
    passes = Math.min(passes + 1, AWAITED_PASSES);
    return review();
  }

  private Behavior<Command> onStop() {
    published.scan().ifPresent(KeyScan::stop);
    return this;
  }

  /** A running broker has its keys, so only this shows that its next start would fail. */
  private void checkToken() {
    if (setup.keys().hasVault() && nowMs() >= tokenDueMs) {
      tokenDueMs = Long.MAX_VALUE;
      getContext()
          .pipeToSelf(
              setup.keys().renewToken(ring.anyWrapped()),
              (token, failure) ->
                  failure == null
                      ? new TokenChecked(token.warning(), token.nextCheckMs())
                      : new TokenChecked(Optional.of(failure.getMessage()), TOKEN_RETRY_MS));
    }
  }

  private Behavior<Command> onTokenChecked(TokenChecked checked) {
    tokenWarning = checked.warning();
    tokenDueMs = nowMs() + checked.nextCheckMs();
    if (tokenWarning.isEmpty()) {
      recheckMs = checked.nextCheckMs();
    }
    return this;
  }

  private void recheck() {
    rechecks
        .begin(ring.indirectLines(), recheckMs, nowMs())
        .ifPresent(
            line -> {
              KeyId inUse = ring.keys().present().get(line.name()).id();
              getContext()
                  .pipeToSelf(
                      setup.keys().open(line),
                      (key, failure) ->
                          new Rechecked(
                              line,
                              failure != null
                                  ? Optional.of(failure.getMessage())
                                  : Optional.of("its line now gives another key")
                                      .filter(any -> !key.id().equals(inUse))));
            });
  }

  private Behavior<Command> onRechecked(Rechecked checked) {
    rechecks.ended(checked.line(), checked.failure());
    return this;
  }

  private Problem startProblem(String keys) {
    return new Problem(
        Problem.Kind.KEY_WARNING,
        brokerId,
        "Don't restart broker %d: it has its keys in memory, but can no longer load %s. Copy the current key file to it, or check the KMS."
            .formatted(brokerId, keys));
  }

  private Problem tokenProblem(String warning) {
    return new Problem(
        Problem.Kind.KEY_WARNING,
        brokerId,
        "Broker %d needs Vault to unwrap its keys after a restart, but %s. Check Vault, or put a new token into %s."
            .formatted(brokerId, warning, KeySettings.TOKEN_FILE));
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

  private Behavior<Command> onResponded(Responded responded) {
    isAsking = false;
    problems.onResponse(responded.outcome());
    return review();
  }

  private Behavior<Command> review() {
    ClusterImage image = setup.images().current();
    problems.awaitScan(
        AnnouncedKeys.isInUse(image)
            && passes < AWAITED_PASSES
            && !StoredKeys.isComplete(AnnouncedKeys.of(image, brokerId)));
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
    ring.keys().erased().values().forEach(id -> ids.put(AnnouncedKeys.erased(id.toString()), ""));
    ring.wrappingVersions()
        .forEach((name, version) -> ids.put(AnnouncedKeys.wrapping(name), version));
    Map<String, String> announced = AnnouncedKeys.of(image, brokerId);
    ids.putAll(
        scanned == null
            ? StoredKeys.entriesIn(announced)
            : StoredKeys.entries(announced, scanned.topicsById(), scanned.gap()));
    boolean begins = problems.needsKeys() && !AnnouncedKeys.isInUse(image);
    boolean hasChanged = begins || !ids.equals(announced);
    if (hasChanged && !isAsking && !ids.equals(sent)) {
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
                  new Responded(
                      failure == null ? reply.outcome() : Outcome.of(Errors.REQUEST_TIMED_OUT)));
    }
  }
}
