/**
 * A log directory with its identity, its lock and its checkpoints ({@link
 * milena.log.disk.LogDirectory}), the names of a log's files, and small files that outlast a crash.
 */
package milena.log.disk;
