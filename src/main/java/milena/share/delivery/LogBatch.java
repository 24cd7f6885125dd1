package milena.share.delivery;

/**
 * Describes the offsets of a record batch in the partition's log.
 *
 * @param last the last offset, inclusive
 * @param hidden whether consumers never see its records: a transaction's marker, or records of an
 *     aborted transaction under {@code read_committed}
 */
public record LogBatch(long first, long last, boolean hidden) {}
