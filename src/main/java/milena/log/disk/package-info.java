/**
 * Manages a log directory with its identity, lock and checkpoints ({@link
 * milena.log.disk.LogDirectory}). It also names a log's files, and writes small files so that they
 * survive a crash.
 */
package milena.log.disk;
