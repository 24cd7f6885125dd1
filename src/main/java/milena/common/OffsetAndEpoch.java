package milena.common;

/** Pairs an offset with the leader epoch in which it was or would be written, or -1 if unknown. */
public record OffsetAndEpoch(long offset, int leaderEpoch) {}
