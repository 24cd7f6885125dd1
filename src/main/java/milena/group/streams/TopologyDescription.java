package milena.group.streams;

import java.util.Objects;
import milena.common.Backoff;
import milena.group.message.GroupRequest;
import milena.group.message.GroupRequest.Delete;
import milena.group.message.GroupRequest.Join;
import milena.group.message.GroupResponse;
import milena.group.message.GroupResponse.Acknowledged;
import milena.group.message.GroupResponse.Rejected;
import milena.group.message.GroupTurn;
import milena.group.message.GroupType;
import milena.group.modern.GroupDelta;
import milena.group.modern.ModernEvent.GroupEpoch;
import milena.group.streams.DescriptionRequest.Expire;
import milena.group.streams.DescriptionRequest.Find;
import milena.group.streams.DescriptionRequest.Found;
import milena.group.streams.DescriptionRequest.Gone;
import milena.group.streams.DescriptionRequest.Stored;
import milena.group.streams.DescriptionRequest.ToDelete;
import milena.group.streams.DescriptionRequest.ToStore;
import milena.group.streams.DescriptionRequest.Update;
import org.apache.kafka.common.protocol.Errors;

/**
 * Tracks whether a streams group's topology description is stored, and decides when to request it
 * from a member.
 *
 * <p>With a plugin, the group stores which topology epoch the plugin has. It stores {@link #UNSURE}
 * before each call, so that the next coordinator asks again after a crash, and deletes what may be
 * there. Without a plugin, the description and this knowledge are only in memory, so the next
 * coordinator asks again in any case.
 */
final class TopologyDescription {
  private static final int NONE = -1;
  private static final int UNSURE = -2;
  private static final Backoff BACKOFF_MS = new Backoff(30_000, 3_600_000);

  /** Classic members repeat their joins at once, and each would cause a call of the plugin. */
  private static final long JOIN_PAUSE_MS = 5_000;

  private final StreamsState state;
  private final boolean hasPlugin;

  /** Stands in for the stored inputs if there is no plugin. */
  private StreamsInputs inMemory = StreamsInputs.NONE;

  private long pauseMs = BACKOFF_MS.initial();
  private long nextRequestMs = Long.MIN_VALUE;
  private long nextJoinMs = Long.MIN_VALUE;

  TopologyDescription(StreamsState state, boolean hasPlugin) {
    this.state = state;
    this.hasPlugin = hasPlugin;
  }

  /** Takes over the in-memory state when the members are rebuilt with the same topology. */
  void inherit(TopologyDescription former) {
    if (Objects.equals(state.topology(), former.state.topology())) {
      inMemory = former.inMemory;
    }
  }

  /** Whether the plugin may have a description, which must not outlast the group. */
  boolean mayBeInPlugin() {
    return hasPlugin && storedEpoch() != NONE;
  }

  /** Whether the response to this heartbeat asks for the description. If so, a pause begins. */
  boolean asks(StreamsRequest.Heartbeat request, GroupTurn<?> turn) {
    int epoch = state.topology().epoch();
    boolean isSettled = epoch == storedEpoch() || epoch == known().rejectedDescription();
    return request.version() >= 1
        && epoch >= 0
        && !isSettled
        && state.member(request.memberId()).topologyEpoch() >= epoch
        && beginPause(turn);
  }

  /** False if a pause is still going on. The clock's last digits spread the pauses of groups. */
  private boolean beginPause(GroupTurn<?> turn) {
    if (turn.nowMs() < nextRequestMs) {
      return false;
    }
    nextRequestMs = turn.nowMs() + pauseMs * (80 + turn.wallMs() % 41) / 100;
    pauseMs = BACKOFF_MS.next(pauseMs);
    return true;
  }

  private void endPauses() {
    pauseMs = BACKOFF_MS.initial();
    nextRequestMs = Long.MIN_VALUE;
  }

  /** An empty group has taken another topology, which may have the same epoch as the last. */
  void topologyChanged(GroupDelta<?, ?> delta) {
    inMemory = StreamsInputs.NONE;
    endPauses();
    StreamsInputs stored = state.inputs(); // also those of a plugin that is off for now
    write(stored.described(stored.storedDescription() == NONE ? NONE : UNSURE, NONE), delta);
  }

  /** Responds to any request but a heartbeat. */
  GroupResponse respond(GroupRequest request, GroupDelta<?, ?> delta) {
    boolean isInTheWay = state.members().isEmpty() && mayBeInPlugin();
    if (request instanceof Update update) {
      return update(update, delta);
    } else if (request instanceof Find) {
      boolean isStored = state.topology() != null && storedEpoch() == state.topology().epoch();
      return new Found(isStored ? storedEpoch() : NONE);
    } else if (request instanceof Stored stored) {
      stored(stored, delta);
      return new Acknowledged();
    } else if (request instanceof Gone) {
      // A member that has come meanwhile may have sent its own.
      boolean isSure = storedEpoch() == NONE || isInTheWay && storedEpoch() == UNSURE;
      noteStored(isSure ? NONE : UNSURE, delta);
      return new Acknowledged();
    } else if (isInTheWay && request instanceof Join) {
      return join(delta);
    } else if (isInTheWay && (request instanceof Delete || request instanceof Expire)) {
      return beginDeletion(delta);
    }
    return Rejected.by(GroupType.STREAMS, request);
  }

  /** A classic member wants the name of the empty group. */
  private GroupResponse join(GroupDelta<?, ?> delta) {
    if (delta.turn().nowMs() < nextJoinMs) {
      return new Rejected(Errors.REBALANCE_IN_PROGRESS);
    }
    nextJoinMs = delta.turn().nowMs() + JOIN_PAUSE_MS;
    return beginDeletion(delta);
  }

  private ToDelete beginDeletion(GroupDelta<?, ?> delta) {
    noteStored(UNSURE, delta);
    return new ToDelete();
  }

  private GroupResponse update(Update update, GroupDelta<?, ?> delta) {
    Topology topology = state.topology();
    if (topology == null || state.member(update.memberId()) == null) {
      return new Rejected(Errors.UNKNOWN_MEMBER_ID);
    } else if (update.topologyEpoch() != topology.epoch()) {
      return new Rejected(
          Errors.INVALID_REQUEST, "The group has topology epoch " + topology.epoch() + ".");
    }
    noteStored(UNSURE, delta);
    return new ToStore(topology);
  }

  private void stored(Stored result, GroupDelta<?, ?> delta) {
    int epoch = result.topology().epoch();
    if (!result.topology().equals(state.topology())) {
      noteStored(UNSURE, delta); // it may have replaced the present topology's
    } else if (result.failure() == null) {
      note(epoch, NONE, delta);
      endPauses();
    } else if (result.failure().isFinal()) {
      note(storedEpoch(), epoch, delta);
    } else {
      beginPause(delta.turn());
    }
  }

  private StreamsInputs known() {
    return hasPlugin ? state.inputs() : inMemory;
  }

  private int storedEpoch() {
    return known().storedDescription();
  }

  private void noteStored(int stored, GroupDelta<?, ?> delta) {
    note(stored, known().rejectedDescription(), delta);
  }

  private void note(int stored, int rejected, GroupDelta<?, ?> delta) {
    StreamsInputs after = known().described(stored, rejected);
    if (hasPlugin) {
      write(after, delta);
    } else {
      inMemory = after;
    }
  }

  private void write(StreamsInputs after, GroupDelta<?, ?> delta) {
    if (!after.equals(state.inputs())) {
      delta.write(new DescriptionNoted(new GroupEpoch(state.epoch(), state.metadataHash(), after)));
    }
  }
}
