package milena.broker.raft;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.IntPredicate;
import milena.common.Outcome;
import milena.metadata.ClusterImage;
import milena.metadata.MetadataEvent;
import org.apache.kafka.common.protocol.Errors;

/** Gives access to this node's replica of the metadata log. Thread-safe. */
public interface MetadataLog extends AutoCloseable {
  /** Whether these events fit into one commit. */
  static boolean isOneCommit(List<MetadataEvent> events) {
    return new LogEntry(0, 0, events).encode().size() <= RatisProperties.MAX_ENTRY_BYTES;
  }

  /** The image of all events that this node has applied. */
  ClusterImage image();

  /**
   * Commits events, all or none, through this node's voter.
   *
   * <p>Completes when this node's image has them. Fails with {@link StaleWriteException} if others
   * have written since; after any other failure, the events may still be committed.
   *
   * @param term the term that the writer was started for
   * @param firstSequence the expected number of the first event
   */
  CompletionStage<Void> append(long term, long firstSequence, List<MetadataEvent> events);

  /**
   * Subscribes to changes, starting with the present state. Calls come one at a time from the
   * thread that applies the log, and must not block.
   */
  void observe(Observer observer);

  /** The leader, the voters and their progress, as far as this node knows. */
  default QuorumState quorum() {
    return QuorumState.UNKNOWN;
  }

  /**
   * The voters that this node knows, each with its {@code host:port}, or with "" if none is stored.
   */
  default Map<Integer, String> voters() {
    return Map.of();
  }

  /** Commits an entry that changes nothing. Completes with false unless this node leads. */
  default CompletionStage<Boolean> testCommit() {
    return CompletableFuture.completedFuture(false);
  }

  /**
   * How long this voter has been unable to fsync or apply entries; 0 until that is longer than a
   * slow disk explains. A stalled voter gives up leadership if the others can replace it.
   */
  default long stalledMs() {
    return 0;
  }

  /** The node that this voter has voted for in the present term; -1 for none. */
  default int votedFor() {
    return -1;
  }

  /** The last entry applied by a node that has this event; -1 if unknown. */
  default long entryOf(long sequence) {
    return -1;
  }

  /**
   * Lets another controller vote once it has the whole log, or removes a voter. Only the leader
   * can. Fails with Kafka's errors for changes of voters.
   */
  default CompletionStage<Outcome> changeVoter(int nodeId, boolean votes) {
    return CompletableFuture.completedFuture(Outcome.of(Errors.NOT_CONTROLLER));
  }

  /** Transfers leadership to one of these voters if this one leads; waits for the result. */
  default void handOver(IntPredicate successors) {}

  /**
   * Starts an election at once when the leader's process has died, without waiting for the timeout.
   * Does nothing if there is another leader, or if this node's log may be incomplete.
   *
   * @param deadLeader the dead leader
   * @param round counts the calls for this leader from 0. Voters take turns by id, so that votes
   *     aren't split.
   */
  default void challenge(int deadLeader, int round) {}

  /** Stops this node's voter. Events being appended may still be committed. */
  @Override
  void close();

  /** Stops without writing a snapshot, as a crash would. */
  void abandon();

  /** Receives this node's changes of the log. */
  interface Observer {
    /** The image has changed. */
    void onImage(ClusterImage image);

    /** The image has changed by the events of one log entry. */
    default void onEvents(List<MetadataEvent> events, ClusterImage image) {
      onImage(image);
    }

    /** This node leads in this term and has all events committed before. */
    default void onLeaderReady(long term) {}

    /** This node has lost leadership. */
    default void onLeadershipLost() {}

    /** Another leader is known; it may not be ready yet. */
    default void onLeader(int nodeId) {}
  }

  /** Ratis has closed its server, for example while it was joining. Reopening the log helps. */
  final class ServerClosedException extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  /** The writer no longer leads, or had not seen the latest events. */
  final class StaleWriteException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public StaleWriteException(String message) {
      super(message);
    }
  }
}
