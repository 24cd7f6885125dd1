package milena.metadata.recovery;

import java.util.List;
import milena.common.OffsetRange;
import milena.log.disk.IncompleteMark;
import milena.metadata.PartitionImage;
import milena.metadata.recovery.ReplicaState.Incomplete;
import milena.metadata.recovery.ReplicaState.Intact;
import milena.metadata.recovery.ReplicaState.Shortened;
import milena.metadata.recovery.ReplicaState.Unconfirmed;

/** Implements a replica's transition function. A log opens as either intact or incomplete. */
public final class ReplicaTransition {
  private ReplicaTransition() {}

  /** What changes a {@link ReplicaState}. */
  public sealed interface Event {}

  /** The replica takes the leader's role; see {@link ReplicaEvidence#mayLead}. */
  public record Leads() implements Event {}

  /** The replica doesn't lead, and looks at the controller's last decision. */
  public record Decided(PartitionImage partition, int self) implements Event {}

  /** The leader has found no divergence up to the log's end. */
  public record Confirmed() implements Event {}

  /** The replica has removed its damaged records from this offset on. */
  public record Truncated(long offset) implements Event {}

  /** The replica has taken a fetch response at its log end, so nothing is left to repair. */
  public record Followed(long logEnd, long logBytes) implements Event {}

  /** Remote storage has committed records past the end of the log. */
  public record BehindRemote(IncompleteMark mark) implements Event {}

  public static ReplicaState next(ReplicaState state, Event event) {
    if (event instanceof Leads) {
      return new Intact();
    } else if (event instanceof BehindRemote behind) {
      return new Shortened(behind.mark(), false);
    } else if (state instanceof Incomplete incomplete) {
      return next(incomplete, event);
    } else if (state instanceof Shortened shortened) {
      return next(shortened, event);
    }
    boolean agrees =
        event instanceof Confirmed || event instanceof Decided decided && hasJoinedIsr(decided);
    return agrees ? new Intact() : state;
  }

  private static ReplicaState next(Incomplete state, Event event) {
    IncompleteMark mark = state.mark();
    List<OffsetRange> missing = state.missing();
    boolean hasLeftIsr = state.hasLeftIsr();
    if (event instanceof Confirmed) {
      return new Shortened(mark, hasLeftIsr);
    } else if (event instanceof Truncated truncated) {
      missing = missing.stream().filter(each -> each.from() < truncated.offset()).toList();
    } else if (event instanceof Followed followed) {
      missing = List.of();
      mark = moved(mark, followed);
    } else if (event instanceof Decided decided) {
      if (missing.isEmpty() && hasLeftIsr && hasJoinedIsr(decided)) {
        return new Intact(); // a fetch session sends no further response for an idle partition
      } else if (missing.isEmpty() && mustCatchUp(decided)) {
        return new Unconfirmed();
      }
      hasLeftIsr |= !isInSync(decided);
    }
    return new Incomplete(mark, state.batchesEnd(), missing, hasLeftIsr);
  }

  private static ReplicaState next(Shortened state, Event event) {
    if (event instanceof Followed followed) {
      return new Shortened(moved(state.mark(), followed), state.hasLeftIsr());
    } else if (event instanceof Decided decided) {
      return state.hasLeftIsr() && hasJoinedIsr(decided) || mustCatchUp(decided)
          ? new Intact()
          : new Shortened(state.mark(), state.hasLeftIsr() || !isInSync(decided));
    }
    return state;
  }

  private static IncompleteMark moved(IncompleteMark mark, Followed to) {
    return mark.intactEnd() == to.logEnd()
        ? mark
        : new IncompleteMark(to.logEnd(), mark.committedEnd(), to.logBytes(), mark.leaderEpoch());
  }

  private static boolean isInSync(Decided decided) {
    return decided.partition().isr().contains(decided.self());
  }

  /** For a replica that has been outside the ISR: a leader has found it caught up. */
  private static boolean hasJoinedIsr(Decided decided) {
    return isInSync(decided) && decided.partition().leader() != decided.self();
  }

  /** Whether the replica can only become a candidate again by catching up with a leader. */
  private static boolean mustCatchUp(Decided decided) {
    return decided.partition().hasLeader() && !decided.partition().isCandidate(decided.self());
  }
}
