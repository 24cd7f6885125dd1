/**
 * Contains the protocol logic of streams as plain objects: a partition's read position ({@link
 * milena.streams.core.ReadPosition}), the records to deliver ({@link
 * milena.streams.core.ChunkReader}), a producer's batches in flight ({@link
 * milena.streams.core.ProducerWindow}), offsets to commit ({@link
 * milena.streams.core.PendingCommits}) and group membership ({@link
 * milena.streams.core.GroupMember}). These classes use no Akka, clock or thread.
 */
package milena.streams.core;
