/**
 * Reads and writes Kafka's record batches (format version 2) in place.
 *
 * <p>A batch travels from a producer's socket to the segment file and on to a consumer's socket
 * without ever becoming objects: {@link milena.record.RecordBatch} is a window on its header, which
 * reads fields where they lie and writes the two that a leader assigns, both outside of the
 * checksum. {@link milena.record.RecordBatches} steps through the whole batches of a buffer. {@link
 * milena.record.BatchValidator} checks batches before a leader appends them. Where records
 * themselves are wanted (coordinators, compaction, lookups by time), {@link
 * milena.record.RecordCursor} steps through them, and {@link milena.record.BatchBuilder} makes new
 * batches. {@link milena.record.EncryptedBatch} is the format of topics that name one of the node's
 * {@link milena.record.Keys}.
 *
 * <p>A class belongs to one thread at a time, unless it says otherwise.
 */
package milena.record;
