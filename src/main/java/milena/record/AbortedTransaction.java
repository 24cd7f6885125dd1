package milena.record;

/** An aborted transaction: consumers skip the producer's records from {@code firstOffset} on. */
public record AbortedTransaction(long producerId, long firstOffset, long lastOffset) {}
