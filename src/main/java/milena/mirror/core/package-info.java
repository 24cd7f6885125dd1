/**
 * Makes the decisions of mirroring. A mirror's leader is an ordinary leader with a single producer,
 * which dictates the offsets. {@code MirrorState} decides what to fetch for a partition and what to
 * do with each response, {@code OverlapCheck} verifies that the source still has the records that
 * were copied last, and {@code CopiedBatches} turns fetched batches into the batches to append.
 */
package milena.mirror.core;
