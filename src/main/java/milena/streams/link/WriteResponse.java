package milena.streams.link;

import org.apache.kafka.common.protocol.Errors;

/**
 * Carries a leader's response to a {@link WriteRequest}.
 *
 * @param message explains an error, or null
 * @param baseOffset of the batch's first record, also for duplicates
 * @param logAppendTimeMs -1 unless the topic uses append time
 */
public record WriteResponse(Errors error, String message, long baseOffset, long logAppendTimeMs) {
  /** The batch was not appended, or the result is unknown. */
  public static WriteResponse rejected(Errors error) {
    return new WriteResponse(error, null, -1, -1);
  }
}
