/**
 * This package keeps a voter's files usable after a crash, a power failure or a full disk. Its
 * classes add the fsyncs that Ratis omits, and repair the directory before Ratis opens it.
 */
package milena.broker.raft.disk;
