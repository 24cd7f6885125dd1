package milena.group.message;

/**
 * Records a change to a group. Each event is one record of the group's partition, and the newest
 * record of a key replaces earlier ones, except that offsets of transactions wait for their marker.
 *
 * <p>This file has the events of offsets, which all group types have, and of classic members. Each
 * other kind has a file of its own.
 */
public interface GroupEvent {

  /** The group type whose members this is about; null for offsets. */
  default GroupType type() {
    return null;
  }

  /** Whether this is stored as a tombstone. */
  default boolean isRemoval() {
    return false;
  }

  /** The group has a new generation or new assignments. */
  record MembershipStored(GroupMetadata metadata) implements GroupEvent {
    @Override
    public GroupType type() {
      return GroupType.CLASSIC;
    }
  }

  /** The classic group was deleted. */
  record GroupRemoved() implements GroupEvent {
    @Override
    public GroupType type() {
      return GroupType.CLASSIC;
    }

    @Override
    public boolean isRemoval() {
      return true;
    }
  }

  /** An offset was committed. */
  record OffsetStored(String topic, int partition, CommittedOffset offset) implements GroupEvent {}

  /** A committed offset was deleted or has expired. */
  record OffsetRemoved(String topic, int partition) implements GroupEvent {
    @Override
    public boolean isRemoval() {
      return true;
    }
  }

  /**
   * An offset was committed in a transaction, and counts once the transaction has committed. It is
   * stored like any offset, but in a transactional batch with the producer's id and epoch.
   */
  record OffsetPending(long producerId, short producerEpoch, OffsetStored offset)
      implements GroupEvent {}

  /**
   * A producer's transaction has ended. This is stored as the transaction's marker, which concerns
   * all groups of the partition.
   */
  record TransactionEnded(long producerId, boolean committed) implements GroupEvent {}
}
