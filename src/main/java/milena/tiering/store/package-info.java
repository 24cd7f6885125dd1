/**
 * Provides the clients of remote storage. Brokers use a {@link milena.tiering.store.SegmentStore}.
 * The built-in implementation keeps segments in an {@link milena.tiering.store.ObjectStore}, which
 * is a directory or an S3 bucket. All calls block.
 */
package milena.tiering.store;
