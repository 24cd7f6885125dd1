/**
 * Reads partitions for Fetch, share groups, dead-letter records, streams, the console and the test
 * kit. {@link milena.broker.reading.PartitionReader} is the entry point. Its result is records with
 * their aborted transactions, "loading", or an error code.
 *
 * <p><b>Local records:</b> {@code PartitionReader} → {@code UnifiedLog} → {@code LogSnapshot} →
 * {@code SegmentSlice}. A read sends no message, because the snapshot is part of the replica's
 * published view. Old records may have left the page cache, so {@link
 * milena.broker.reading.ReadAhead} first loads them on a thread that may block.
 *
 * <p><b>Remote records:</b> {@code PartitionReader} → {@code UnifiedLog} → {@code TierCache} →
 * {@code SegmentStore}. A downloaded chunk is a file, which is sent like a segment. No thread waits
 * for a download: the result is "loading", and the replica wakes its watchers when the chunk has
 * arrived. Searches by timestamp take the same path from {@code UnifiedLog} on, and {@code
 * RetryingRead} repeats them.
 *
 * <p><b>Encrypted records:</b> {@code ReadRecords} → {@code EncryptedSlice} → {@code LogCipher} →
 * {@code HeapSlice}. Records are decrypted when a client takes them: a fetch when its response is
 * certain to be sent, and a share group before it acquires them. Only followers get the stored
 * bytes. A batch whose key is erased has no records, and a missing key fails only the read that
 * needs it.
 *
 * <p><b>Mirrored and restored records:</b> a Fetch cuts the {@code Fillers} out of a slice. Other
 * readers skip them by themselves.
 */
package milena.broker.reading;
