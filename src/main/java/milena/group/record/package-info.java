/**
 * This package defines the records in which Apache Kafka stores groups in {@code
 * __consumer_offsets}. Offsets and each group type have a table of {@link
 * milena.group.record.RecordType}s, and {@link milena.group.record.GroupRecords} writes and reads
 * by these tables.
 */
package milena.group.record;
