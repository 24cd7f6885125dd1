/**
 * Implements log segments: files of batches, with sparse offset and time indexes and an index of
 * aborted transactions. The history of leader epochs is here, too, since a segment's recovery
 * rebuilds it. Only the log uses these classes; readers only see their exceptions.
 */
package milena.log.segment;
