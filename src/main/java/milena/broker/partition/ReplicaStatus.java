package milena.broker.partition;

import java.util.List;
import java.util.Map;
import milena.common.config.LogConfig;
import milena.tiering.core.FollowersAwaitingListing;
import milena.tiering.core.TierSizes;

/**
 * Holds all that a replica's actor shows to other threads, as of one moment.
 *
 * @param view null before the controller's first decision
 * @param directory the log directory that holds the replica
 * @param electedNanos when this replica last became the leader
 * @param recoveryPoint records below this offset are on disk
 * @param behind how many committed records this follower lacked after its last fetch
 * @param mayBeOlderCopy whether the log was opened incomplete, and has neither agreed with a
 *     leader's since nor led
 * @param fsyncsAll whether the replica has fsynced all that it has acknowledged, and will go on
 *     doing so
 * @param requiresFsync whether its settings ask for that
 * @param needsChecks whether the replica needs periodic checks, whichever brokers are up
 * @param uncompactable whether compaction of the log has stopped after an error
 * @param mustScan whether the repair of a damaged replica waits for a scan of this one
 * @param outOfSync the followers outside this leader's ISR. They need no checks while their brokers
 *     are down
 * @param laterStarts the log starts of the followers that have deleted more than this leader;
 *     usually none
 * @param compactedBy the topic's settings if they ask for compaction; else null
 * @param tierSizes null unless the replica leads and uses remote storage
 * @param listingWaits where fetch handlers queue followers; null unless the replica leads and may
 *     use remote storage
 */
record ReplicaStatus(
    PartitionView view,
    ReplicaDirectory directory,
    long electedNanos,
    long recoveryPoint,
    long behind,
    boolean mayBeOlderCopy,
    boolean fsyncsAll,
    boolean requiresFsync,
    boolean needsChecks,
    boolean uncompactable,
    boolean mustScan,
    List<Integer> outOfSync,
    Map<Integer, Long> laterStarts,
    LogConfig compactedBy,
    TierSizes tierSizes,
    FollowersAwaitingListing listingWaits) {}
