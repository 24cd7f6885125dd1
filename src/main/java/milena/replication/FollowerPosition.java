package milena.replication;

/**
 * Describes a follower's replication progress, as its leader knows it.
 *
 * @param end the follower's log end; -1 before its first fetch in this leader epoch
 * @param fetchedMsAgo the time since its last fetch, or since the leader began to wait for one
 */
public record FollowerPosition(int broker, long end, long fetchedMsAgo) {}
