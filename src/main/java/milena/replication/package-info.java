/**
 * Implements the replication protocol as plain single-threaded objects. {@link
 * milena.replication.LeaderState} moves the high watermark and proposes changes of the {@link
 * milena.replication.InSyncReplicas}. {@link milena.replication.FollowerState} decides what a
 * follower does with its leader's responses. {@link milena.replication.DeferredUntil} holds
 * requests until an offset is reached. They use no clock, disk or network: times and offsets are
 * arguments, and decisions are return values. Only {@link milena.replication.Handover} and {@link
 * milena.replication.SettingsLease} are shared with other threads, without a lock.
 */
package milena.replication;
