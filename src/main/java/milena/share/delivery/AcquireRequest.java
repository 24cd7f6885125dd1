package milena.share.delivery;

/**
 * Describes the records that a consumer wants to acquire.
 *
 * @param recordsMax the number of records; more if {@code wholeBatches} is set and the last batch
 *     has more
 * @param wholeBatches whether record batches are only divided after failed deliveries
 * @param batchSize the preferred size of each {@link Acquired}
 */
public record AcquireRequest(String member, int recordsMax, boolean wholeBatches, int batchSize) {}
