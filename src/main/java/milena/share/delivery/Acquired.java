package milena.share.delivery;

/**
 * Describes a range of records that a consumer has acquired.
 *
 * @param last the last offset, inclusive
 * @param deliveries how often they have been delivered, this time included
 */
public record Acquired(long first, long last, int deliveries) {}
