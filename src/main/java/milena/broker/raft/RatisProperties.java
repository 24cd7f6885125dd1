package milena.broker.raft;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys.LeaderElection;
import org.apache.ratis.server.RaftServerConfigKeys.Log;
import org.apache.ratis.server.RaftServerConfigKeys.Rpc;
import org.apache.ratis.server.RaftServerConfigKeys.Snapshot;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/**
 * Configures Ratis for a metadata log, which has a few writes a second, usually of a kilobyte and
 * rarely of a megabyte. Ratis's defaults suit a data store and would take hundreds of megabytes.
 */
final class RatisProperties {
  /** The largest entry: five times what the largest request (10,000 partitions) needs. */
  static final int MAX_ENTRY_BYTES = 2 << 20;

  private static final int ENTRY_OVERHEAD_BYTES = 64 << 10;
  private static final int SNAPSHOT_EVERY_ENTRIES = 500;
  private static final int SNAPSHOTS_KEPT = 2;

  /** Below the frame size of the large-message stream. */
  private static final SizeInBytes SNAPSHOT_CHUNK = SizeInBytes.valueOf("1MB");

  private static final TimeDuration NEVER = TimeDuration.valueOf(365, TimeUnit.DAYS);

  private RatisProperties() {}

  /**
   * @param alone whether this node is the only voter
   */
  static RaftProperties of(RaftSettings settings, boolean alone) {
    RaftProperties properties = new RaftProperties();
    RaftConfigKeys.Rpc.setType(properties, new RaftRpc());
    RaftServerConfigKeys.setStorageDir(properties, List.of(settings.raftDirectory().toFile()));
    // A node continues after a long pause; the leader sends what it missed.
    RaftServerConfigKeys.setCloseThreshold(properties, NEVER);
    RaftServerConfigKeys.setSleepDeviationThreshold(properties, millis(5_000));
    RaftServerConfigKeys.RetryCache.setExpiryTime(properties, millis(5_000));
    log(properties);
    snapshots(properties);
    elections(properties, settings, alone);
    return properties;
  }

  private static void log(RaftProperties properties) {
    Log.setSegmentSizeMax(properties, SizeInBytes.valueOf("8MB"));
    Log.setPreallocatedSize(properties, SizeInBytes.valueOf("256KB"));
    Log.Appender.setBufferByteLimit(properties, SizeInBytes.valueOf(MAX_ENTRY_BYTES));
    Log.setWriteBufferSize(properties, SizeInBytes.valueOf(MAX_ENTRY_BYTES + ENTRY_OVERHEAD_BYTES));
    Log.setSegmentCacheNumMax(properties, 2);
    Log.setSegmentCacheSizeMax(properties, SizeInBytes.valueOf("4MB"));
    Log.Appender.setSnapshotChunkSizeMax(properties, SNAPSHOT_CHUNK);
    // Otherwise Ratis chains appends, and one failure fails all later ones.
    Log.setAppendEntriesComposeEnabled(properties, false);
    RaftServerConfigKeys.Write.setByteLimit(properties, SizeInBytes.valueOf("16MB"));
    // Damage is never skipped; StartupRepair cuts what a crash left before Ratis opens the log.
    Log.setCorruptionPolicy(properties, Log.CorruptionPolicy.EXCEPTION);
  }

  private static void snapshots(RaftProperties properties) {
    Snapshot.setAutoTriggerEnabled(properties, true);
    Snapshot.setAutoTriggerThreshold(properties, SNAPSHOT_EVERY_ENTRIES);
    Snapshot.setRetentionFileNum(properties, SNAPSHOTS_KEPT);
    // An absent voter must not make the log grow; it gets a snapshot later.
    Log.setPurgeUptoSnapshotIndex(properties, true);
    Log.setPurgeGap(properties, SNAPSHOT_EVERY_ENTRIES / 2);
    Snapshot.setTriggerWhenStopEnabled(properties, true);
  }

  /**
   * Followers wait 1.2 to 1.6 times the timeout, and the leader sends two heartbeats in the shorter
   * time. That outlasts most pauses of a loaded machine; otherwise the pre-vote keeps the leader
   * while the others hear it.
   */
  private static void elections(RaftProperties properties, RaftSettings settings, boolean alone) {
    long timeout = settings.electionTimeoutMs();
    Rpc.setTimeoutMin(properties, millis(timeout * 6 / 5));
    Rpc.setTimeoutMax(properties, millis(timeout * 8 / 5));
    Rpc.setRequestTimeout(properties, millis(settings.requestTimeout().toMillis()));
    // A single voter has no others to wait for or to lose leadership to.
    Rpc.setFirstElectionTimeoutMin(properties, millis(alone ? 1 : timeout * 3 / 10));
    Rpc.setFirstElectionTimeoutMax(properties, millis(alone ? 2 : timeout * 9 / 10));
    // How long a leader may pause before it steps down, and how long it waits after it has lost
    // its followers. Its requests for votes would reset their timers, so they must stand first.
    LeaderElection.setLeaderStepDownWaitTime(properties, alone ? NEVER : millis(timeout * 3));
  }

  /**
   * Gives the first election the usual timeouts from now on. The short ones speed up a start, but
   * Ratis keeps them until it knows a leader, and votes on slow disks take longer.
   */
  static void endQuickFirstElections(RaftProperties properties) {
    // In this order, a concurrent reader never finds the minimum above the maximum.
    Rpc.setFirstElectionTimeoutMax(properties, Rpc.timeoutMax(properties, null));
    Rpc.setFirstElectionTimeoutMin(properties, Rpc.timeoutMin(properties, null));
  }

  private static TimeDuration millis(long millis) {
    return TimeDuration.valueOf(millis, TimeUnit.MILLISECONDS);
  }
}
