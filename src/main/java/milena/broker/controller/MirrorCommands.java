package milena.broker.controller;

import akka.actor.typed.ActorRef;
import java.util.List;
import milena.common.CborSerializable;
import milena.common.Outcome;
import milena.metadata.FormatVersion;
import milena.metadata.mirror.StoppedPartition;

/** Defines the controller's commands about mirrors. Each one can be repeated. */
public final class MirrorCommands {
  private MirrorCommands() {}

  private interface MirrorChange extends DecidingCommand<MirrorsChanged> {
    @Override
    default void refuse(Outcome outcome) {
      replyTo().tell(new MirrorsChanged(outcome));
    }

    @Override
    default int since() {
      return FormatVersion.WITH_MIRRORS;
    }
  }

  /** Stops partitions permanently. Reports from earlier leader epochs are ignored. */
  public record StopMirrors(List<StoppedPartition> partitions, ActorRef<MirrorsChanged> replyTo)
      implements MirrorChange {}

  public record MirrorsChanged(Outcome outcome) implements CborSerializable {}
}
