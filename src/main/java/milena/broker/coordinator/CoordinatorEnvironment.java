package milena.broker.coordinator;

import java.nio.ByteBuffer;
import milena.broker.partition.PartitionReplica.AppendListener;
import milena.record.AppendOrigin;

/**
 * Provides the mailbox, clocks and log of a {@link CoordinatorPartitionState}. A node has actors
 * behind it ({@link CoordinatorPartitionActor}), and the simulation has its queue of events. No
 * method blocks.
 */
interface CoordinatorEnvironment {
  /** Monotonic time, for deadlines. Any thread may call it. */
  long steadyMs();

  /** Milliseconds since 1970, for stored timestamps. Any thread may call it. */
  long wallMs();

  /** How long a response waits for its write. Any thread may call it. */
  long writeTimeoutMs();

  /** Sends the partition a message. Any thread may call it. */
  void tell(PartitionMessage message);

  /** Sends the partition a message later. Any thread may call it. */
  void tell(PartitionMessage message, long delayMs);

  /** Whether a request may wait for a plugin, so that even an empty group needs an actor for it. */
  boolean mayBlock();

  /** Starts a {@link GroupCoordinator}. */
  Group startGroup(Coordinator<?, ?, ?> coordinator);

  /** The actor of a group. */
  interface Group {
    void tell(CoordinatorMessage message);

    void stop();
  }

  /** Appends a batch with acks=all, if the replica leads in this epoch. */
  void append(ByteBuffer batch, AppendOrigin origin, int leaderEpoch, AppendListener listener);

  /** Reads the partition up to this offset, and then sends it {@code Loaded} or {@code CLOSE}. */
  void load(long endOffset, Coordinators.Loading<?, ?, ?> into);
}
