package milena.broker.membership;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import java.io.IOException;
import java.time.Duration;
import milena.broker.controller.ClusterCommands.ChangeVoter;
import milena.broker.controller.Controller;
import milena.broker.raft.JoiningMetadataLog;
import milena.broker.raft.RatisMetadataLog;
import milena.metadata.MemberNode;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Turns a controller that knows only bootstrap servers into a voter. It takes the same steps as
 * {@link VoterAdmission}, since it may be a voter that has lost its directory: it accepts the
 * leader's entries once its run is committed, and votes once it has that entry.
 */
public final class QuorumJoin {
  private static final Logger LOG = LoggerFactory.getLogger(QuorumJoin.class);
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(100);
  private static final int CHECKS_PER_REQUEST = 10;

  /** By then a voter has heard from the leader. */
  private static final int CHECKS_BEFORE_NOTICE = 30;

  private enum Due {
    CHECK
  }

  private final JoiningMetadataLog log;
  private final MemberNode run;
  private final boolean asksToVote;
  private final Runnable request;
  private int checks;

  private QuorumJoin(JoiningMetadataLog log, MemberNode run, boolean asksToVote, Runnable request) {
    this.log = log;
    this.run = run;
    this.asksToVote = asksToVote;
    this.request = request;
  }

  /**
   * @param run this incarnation of the node
   * @param asksToVote whether it asks the controller by itself; otherwise an operator does
   */
  public static Behavior<Object> create(
      JoiningMetadataLog log,
      MemberNode run,
      ActorRef<Controller.Command> controller,
      boolean asksToVote) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> {
                  ChangeVoter change =
                      new ChangeVoter(run.id(), true, context.getSystem().ignoreRef());
                  QuorumJoin join =
                      new QuorumJoin(log, run, asksToVote, () -> controller.tell(change));
                  timers.startTimerWithFixedDelay(Due.CHECK, CHECK_INTERVAL);
                  return Behaviors.receiveMessage(due -> join.check(timers));
                }));
  }

  private Behavior<Object> check(TimerScheduler<Object> timers) throws IOException {
    if (!log.image().membership().isPresent(run.id(), run.uid())) {
      return Behaviors.same();
    }
    RatisMetadataLog voter = log.voter();
    voter.learn();
    boolean hasOwnRun = voter.image().membership().isPresent(run.id(), run.uid());
    if (hasOwnRun && !voter.mayVote()) {
      voter.vote();
      LOG.info("This voter has caught up and votes from now on");
    }
    if (hasOwnRun && voter.voters().containsKey(run.id())) {
      log.followed().close();
      timers.cancelAll();
    } else if (asksToVote && checks % CHECKS_PER_REQUEST == 0) {
      request.run();
    } else if (!asksToVote && checks == CHECKS_BEFORE_NOTICE) {
      LOG.info(
          "This controller reads the metadata, but waits to become a voter. Add it with"
              + " 'kafka-metadata-quorum.sh add-controller', or set"
              + " controller.quorum.auto.join.enable=true.");
    }
    checks++;
    return Behaviors.same();
  }
}
