/**
 * Runs the uploads, listings and deletions of a broker's leaders, which share threads, the upload
 * quota and health reports.
 *
 * <p>An upload takes this path: {@code Replica} → {@code LeaderTier} → {@code TierState} → {@code
 * TierWork} → {@code WatchedSegments} → {@code BucketSegments} → {@code OwnedObjects} → {@code
 * S3Objects} or {@code DirectoryObjects}. The call runs on one of the {@code TierThreads}, and its
 * result is a message to the replica. The upload validates each batch, since a corrupt remote
 * segment would outlive the intact replicas. The segment's trailer lists the aborted transactions
 * of its records even if their markers are in later segments, which a restore may lack.
 */
package milena.tiering.runtime;
