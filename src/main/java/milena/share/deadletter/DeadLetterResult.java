package milena.share.deadletter;

import org.apache.kafka.common.protocol.Errors;

/**
 * Describes the result of a {@link DeadLetterWrite}.
 *
 * @param reason the error in words for the log
 * @param lastOffset the result covers the offsets up to and including this one
 * @param letters how many dead-letter records the batch had
 * @param producerId under which it was sent; negative if there was none to get
 */
public record DeadLetterResult(
    Errors error, String reason, long lastOffset, int letters, long producerId) {}
