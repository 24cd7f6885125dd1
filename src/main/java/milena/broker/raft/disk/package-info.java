/**
 * Keeps a voter's files usable after a crash, a loss of power or a full disk. These classes force
 * what Ratis doesn't, and repair its directory before it opens it.
 */
package milena.broker.raft.disk;
