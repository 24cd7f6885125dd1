package milena.broker.partition;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.LongStream;
import milena.common.OffsetRange;
import milena.log.ClosedSegment;
import milena.log.LogView;
import milena.log.PartitionLog;
import milena.log.disk.DiskSpace;
import milena.replication.FollowerState;
import milena.replication.RefetchCheck;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces the records that a follower found missing or damaged at startup, as its {@link
 * RefetchCheck} and the free space allow. This class is part of the {@link FollowerRole}.
 */
final class FollowerRepair {
  private static final Logger LOG = LoggerFactory.getLogger(PartitionReplica.class);

  private final FollowerRole role;
  private final List<OffsetRange> missing;
  private final RefetchCheck check;
  private long fetchOffset;
  private boolean isDone;

  FollowerRepair(FollowerRole role, List<OffsetRange> missing) {
    PartitionLog log = role.log.get();
    this.role = role;
    this.missing = missing;
    this.check =
        new RefetchCheck(missing, log.view().epochs(), log.logEndOffset(), role.isCompacted());
    this.fetchOffset = check.nextOffset();
    waits("it first verifies the log of broker " + role.image.leader());
  }

  long fetchOffset() {
    return fetchOffset;
  }

  boolean isDone() {
    return isDone;
  }

  /** Returns false if the same fetch must be retried later. */
  boolean onResponse(FollowerState.Response response, ByteBuffer records) throws IOException {
    switch (check.onResponse(response, records)) {
      case CONTINUE -> {
        fetchOffset = check.nextOffset();
        return true;
      }
      case KEEP_LOG -> {
        LOG.warn(
            "Keeping the log of {}: its leader, broker {}, has no better copy.",
            role.handle,
            role.image.leader());
        dropTornEndsBelow(response.logStart());
        isDone = true;
      }
      case REFETCH -> refetch();
      case LEADER_DAMAGED ->
          waits(
              "its leader, broker %d, is corrupt at offset %d. Let an intact replica lead, or repair the leader"
                  .formatted(role.image.leader(), check.nextOffset()));
    }
    return isDone;
  }

  /** No replica can supply these records, and none could fetch past them if this one led. */
  private void dropTornEndsBelow(long leadersStart) throws IOException {
    for (OffsetRange range : missing) {
      if (range.to() <= leadersStart) {
        role.log.get().dropTornEnd(range.from(), role.host.nowMs());
      }
    }
  }

  /**
   * Without room for two copies, only the records that were not verified at the leader are set
   * aside.
   */
  private void refetch() throws IOException {
    long from = check.firstMissing();
    long freedBytes = wholeSegmentBytesFrom(from);
    long unverifiedBytes = bytesFrom(check.nextOffset());
    long fetchedBytes = check.leaderBytes() + unverifiedBytes;
    long copiedBytes = bytesFrom(from) - freedBytes;
    long neededBytes = fetchedBytes - Math.max(0, freedBytes - unverifiedBytes);
    DiskSpace space = role.handle.directory().space();
    boolean keepsAll = space.hasRoomFor(fetchedBytes + copiedBytes);
    isDone = keepsAll || space.hasRoomFor(DiskSpace.Writer.FOLLOWER, neededBytes);
    if (isDone) {
      role.log.recovery().truncateAt(from, keepsAll ? from : check.nextOffset(), role.image);
    } else {
      waits(
          "%s has no room for %d more bytes. Free some space there"
              .formatted(role.handle.directory(), neededBytes));
    }
  }

  /** The size of the segments that start at or past the offset. */
  private long wholeSegmentBytesFrom(long offset) {
    return role.log.get().view().closedSegments().stream()
        .flatMapToLong(each -> LongStream.of(each.baseOffset(), each.nextOffset()))
        .filter(base -> base >= offset)
        .map(this::bytesFrom)
        .findFirst()
        .orElse(0);
  }

  /** The size of the segments with records at or past the offset. */
  private long bytesFrom(long offset) {
    LogView log = role.log.get().view();
    return offset >= log.logEndOffset()
        ? 0
        : log.sizeInBytes()
            - log.closedSegments().stream()
                .filter(each -> each.nextOffset() <= offset)
                .mapToLong(ClosedSegment::sizeInBytes)
                .sum();
  }

  private void waits(String reason) {
    role.log.recovery().alerts.awaitsRepair(check.firstMissing(), reason);
  }
}
