/**
 * Segments: files of batches with sparse indexes by offset and time, and one of aborted
 * transactions. The history of leader epochs is here, too, since a segment's recovery rebuilds it.
 * Only the log uses these classes; readers meet their exceptions.
 */
package milena.log.segment;
