package milena.schemas.runtime;

import java.util.List;
import milena.common.CborSerializable;
import org.apache.kafka.common.Uuid;

/** The messages that a {@code SchemaFollowerActor} receives from the leader of {@code _schemas}. */
public interface SchemaFollower {
  /** Not sealed, because the actor adds its local messages. */
  interface Command {}

  record Fetched(long fetchNumber, Position from, Chunk chunk)
      implements Command, CborSerializable {}

  /** The writer has committed records up to this offset. */
  record Committed(long endOffset) implements Command, CborSerializable {}

  /**
   * How far a follower has read.
   *
   * @param lastEpoch the leader epoch before the offset, which reveals a truncation
   */
  record Position(Uuid topicId, long offset, int lastEpoch) {
    public static final Position START = new Position(Uuid.ZERO_UUID, 0, -1);
  }

  record Entry(long offset, byte[] key, byte[] value) {}

  enum Status {
    /** More committed records follow. */
    PARTIAL,
    /** The follower now has every change that was acknowledged before its fetch. */
    COMPLETE,
    /** The follower has all that this leader can serve, but acknowledged changes may be missing. */
    UNCONFIRMED,
    /** The log was truncated or recreated, so the follower must reload it. */
    DIVERGED
  }

  record Chunk(List<Entry> entries, Position next, Status status) {}
}
