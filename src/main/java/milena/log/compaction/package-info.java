/**
 * Rewrites a log's old segments with only the last record of each key, on any thread, while the log
 * is in use.
 */
package milena.log.compaction;
