package milena.broker.controller;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import milena.broker.controller.ClusterCommands.AnnounceLogDirs;
import milena.broker.controller.ClusterCommands.LogDirsAnnounced;
import milena.metadata.AnnouncedLogDirs;
import milena.metadata.BrokerImage;
import milena.metadata.ClusterImage;
import milena.metadata.HiddenConfig;
import milena.metadata.ImageSource;
import org.apache.kafka.common.Uuid;

/**
 * Sends this broker's {@link AnnouncedLogDirs#announcement} to the controller while the metadata
 * lacks it. The announcement is not part of the registration, because a controller of an earlier
 * release would drop it there, and the broker doesn't register again when that controller is
 * upgraded.
 */
public final class LogDirsAnnouncer extends AbstractBehavior<LogDirsAnnouncer.Check> {
  private static final Duration RETRY = Duration.ofSeconds(1);
  private static final Duration DISK_CHECK = Duration.ofSeconds(10);

  /** Compares the announcement with the metadata. */
  public enum Check {
    NOW,
    /** The controller has responded; the image shows the result. */
    RESPONDED
  }

  /**
   * @param incarnation the incarnation with which this broker registered
   */
  public record Setup(
      int brokerId,
      Uuid incarnation,
      Map<String, String> announcement,
      Supplier<List<Uuid>> nearlyFull,
      ImageSource images,
      ActorRef<Controller.Command> controller) {}

  private final Setup setup;
  private final TimerScheduler<Check> timers;
  private final ActorRef<LogDirsAnnounced> replies;
  private final ImageSource.Subscription subscription;

  public static Behavior<Check> create(Setup setup) {
    return Behaviors.setup(
        context -> Behaviors.withTimers(timers -> new LogDirsAnnouncer(context, timers, setup)));
  }

  private LogDirsAnnouncer(ActorContext<Check> context, TimerScheduler<Check> timers, Setup setup) {
    super(context);
    this.setup = setup;
    this.timers = timers;
    this.replies = context.messageAdapter(LogDirsAnnounced.class, reply -> Check.RESPONDED);
    timers.startTimerWithFixedDelay(DISK_CHECK, Check.NOW, DISK_CHECK);
    ActorRef<Check> self = context.getSelf();
    this.subscription =
        setup
            .images()
            .subscribe(
                (old, now) -> {
                  if (old.brokers() != now.brokers()) {
                    self.tell(Check.NOW);
                  }
                });
  }

  @Override
  public Receive<Check> createReceive() {
    return newReceiveBuilder()
        .onMessageEquals(Check.NOW, this::check)
        .onMessageEquals(Check.RESPONDED, () -> this)
        .onSignal(
            PostStop.class,
            signal -> {
              subscription.cancel();
              return this;
            })
        .build();
  }

  private Behavior<Check> check() {
    Map<String, String> announcement =
        AnnouncedLogDirs.withFull(setup.announcement(), setup.nearlyFull().get());
    ClusterImage image = setup.images().current();
    BrokerImage broker = image.brokers().get(setup.brokerId());
    if (broker != null
        && broker.incarnation().equals(setup.incarnation())
        && !HiddenConfig.logDirs(broker.id()).in(image).equals(announcement)) {
      setup
          .controller()
          .tell(new AnnounceLogDirs(broker.id(), broker.epoch(), announcement, replies));
      timers.startSingleTimer(Check.NOW, RETRY);
    }
    return this;
  }
}
