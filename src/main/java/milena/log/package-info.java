/**
 * Stores a partition's log on disk, in Apache Kafka's layout and file formats.
 *
 * <p>{@link milena.log.PartitionLog} is a log's single writer: it assigns offsets, and stages
 * batches that it writes together. Readers see written batches through immutable {@link
 * milena.log.LogView}s. Retention and compaction are planned first and carried out separately. The
 * subpackages hold the parts of a log, and know nothing of this one.
 *
 * <p>A tiered log may start below its first segment: remote storage has the records up to its local
 * start. {@link milena.log.TierMark} says so on disk, and {@link milena.log.TieredHistory} lets
 * another replica begin there.
 *
 * <p>All methods may block. Nothing here starts a thread or reads a clock: time is an argument.
 *
 * <p>In an encrypted log, {@code TimestampSearch} and {@code Compaction} decrypt one batch at a
 * time, and compaction writes with the topic's current key. A missing key fails only the search or
 * the compaction that needs it.
 */
package milena.log;
