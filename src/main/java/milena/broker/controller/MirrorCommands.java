package milena.broker.controller;

import akka.actor.typed.ActorRef;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import milena.common.CborSerializable;
import milena.common.Outcome;
import milena.metadata.ClusterImage;
import milena.metadata.MirrorOptions;
import milena.metadata.PromotionOffsets;
import milena.metadata.decision.MirrorDecisions;
import milena.metadata.decision.Proposal;
import milena.metadata.decision.SourceDecisions;
import milena.metadata.mirror.AclDifference;
import milena.metadata.mirror.SourceTopic;
import milena.metadata.mirror.StoppedPartition;
import org.apache.kafka.common.Uuid;

/** Defines the controller's commands about mirrors. */
public final class MirrorCommands {
  private MirrorCommands() {}

  interface MirrorCommand extends DecidingCommand<MirrorsChanged> {
    @Override
    default void reject(Outcome outcome) {
      replyTo().tell(new MirrorsChanged(outcome));
    }
  }

  /** Adds a source, or replaces its options. */
  public record StartSource(
      String source, String clusterId, MirrorOptions options, ActorRef<MirrorsChanged> replyTo)
      implements MirrorCommand {
    @Override
    public Proposal<MirrorsChanged> decide(ClusterImage image, ControllerTerm term) {
      return SourceDecisions.start(
              image, term.topics.rules(), source, clusterId, options, term.wallMs())
          .map(MirrorsChanged::new);
    }
  }

  /** Removes a source that has no mirrors. */
  public record EndSource(String source, ActorRef<MirrorsChanged> replyTo)
      implements MirrorCommand {
    @Override
    public Proposal<MirrorsChanged> decide(ClusterImage image, ControllerTerm term) {
      return SourceDecisions.end(image, source).map(MirrorsChanged::new);
    }
  }

  /** Creates or updates the mirrors of these topics. The reply has the first failure. */
  public record ReconcileMirrors(
      String source, List<SourceTopic> topics, ActorRef<MirrorsChanged> replyTo)
      implements MirrorCommand {
    @Override
    public Proposal<MirrorsChanged> decide(ClusterImage image, ControllerTerm term) {
      return new MirrorDecisions(term.topics)
          .reconcile(image, source, topics, term.wallMs(), term.random)
          .map(MirrorsChanged::new);
    }
  }

  /** Adds and removes ACLs, if they are still copied from this source. */
  public record CopyAcls(String source, AclDifference difference, ActorRef<MirrorsChanged> replyTo)
      implements MirrorCommand {
    @Override
    public Proposal<MirrorsChanged> decide(ClusterImage image, ControllerTerm term) {
      return SourceDecisions.copyAcls(image, source, difference).map(MirrorsChanged::new);
    }
  }

  /** Turns existing topics into mirrors. */
  public record AdoptTopics(
      String source, List<SourceTopic> topics, ActorRef<MirrorsChanged> replyTo)
      implements MirrorCommand {
    @Override
    public Proposal<MirrorsChanged> decide(ClusterImage image, ControllerTerm term) {
      return new MirrorDecisions(term.topics)
          .adopt(image, source, topics, term.wallMs())
          .map(MirrorsChanged::new);
    }
  }

  /** Replaces topics with empty mirrors; see {@link MirrorDecisions#recopy}. */
  public record RecopyTopics(
      String source,
      List<SourceTopic> topics,
      Set<Uuid> replaced,
      long restoredMs,
      ActorRef<MirrorsChanged> replyTo)
      implements MirrorCommand {
    @Override
    public Proposal<MirrorsChanged> decide(ClusterImage image, ControllerTerm term) {
      return new MirrorDecisions(term.topics)
          .recopy(image, source, topics, replaced, restoredMs, term.wallMs(), term.random)
          .map(MirrorsChanged::new);
    }
  }

  /** Promotes the mirrors that match the pattern, or all mirrors if there is none. */
  public record PromoteMirrors(
      String source, Optional<String> pattern, ActorRef<MirrorsChanged> replyTo)
      implements MirrorCommand {
    @Override
    public Proposal<MirrorsChanged> decide(ClusterImage image, ControllerTerm term) {
      return MirrorDecisions.promote(image, source, pattern).map(MirrorsChanged::new);
    }
  }

  /** Suspends or resumes all copying from a source. */
  public record PauseSource(String source, boolean pauses, ActorRef<MirrorsChanged> replyTo)
      implements MirrorCommand {
    @Override
    public Proposal<MirrorsChanged> decide(ClusterImage image, ControllerTerm term) {
      return SourceDecisions.pause(image, source, pauses).map(MirrorsChanged::new);
    }
  }

  /** See {@link MirrorDecisions#noteLosses}. */
  public record NoteLosses(
      String source,
      List<String> skipping,
      List<String> late,
      List<String> complete,
      ActorRef<MirrorsChanged> replyTo)
      implements MirrorCommand {
    @Override
    public Proposal<MirrorsChanged> decide(ClusterImage image, ControllerTerm term) {
      return MirrorDecisions.noteLosses(image, source, skipping, late, complete, term.wallMs())
          .map(MirrorsChanged::new);
    }
  }

  /** Stores where the copied records of promoted topics end. */
  public record NotePromotions(List<PromotionOffsets> topics, ActorRef<MirrorsChanged> replyTo)
      implements MirrorCommand {
    @Override
    public Proposal<MirrorsChanged> decide(ClusterImage image, ControllerTerm term) {
      return MirrorDecisions.notePromotions(image, topics).map(MirrorsChanged::new);
    }
  }

  /** Stops partitions permanently. Reports from earlier leader epochs are ignored. */
  public record StopMirrors(List<StoppedPartition> partitions, ActorRef<MirrorsChanged> replyTo)
      implements MirrorCommand {
    @Override
    public Proposal<MirrorsChanged> decide(ClusterImage image, ControllerTerm term) {
      return MirrorDecisions.stop(image, partitions).map(MirrorsChanged::new);
    }
  }

  public record MirrorsChanged(Outcome outcome) implements CborSerializable {}
}
