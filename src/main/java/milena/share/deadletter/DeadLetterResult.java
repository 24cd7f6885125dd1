package milena.share.deadletter;

import org.apache.kafka.common.protocol.Errors;

/**
 * What became of a {@link Parcel}.
 *
 * @param reason the error in words for the log
 * @param lastOffset the receipt is about the parcel's offsets up to and with this one
 * @param letters how many letters the batch had
 * @param producerId under which it was sent; negative if there was none to get
 */
public record DeadLetterResult(
    Errors error, String reason, long lastOffset, int letters, long producerId) {}
