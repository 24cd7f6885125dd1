package milena.record;

import org.apache.kafka.common.InvalidRecordException;

/**
 * A record decompresses to more than {@code max.decompressed.message.bytes}. Its batch isn't
 * damaged, and can be read under a higher limit.
 */
public final class OversizedRecordException extends InvalidRecordException {
  private static final long serialVersionUID = 1;

  OversizedRecordException(int bytes, int bytesMax) {
    super(
        "A record decompresses to %d bytes, but max.decompressed.message.bytes is %d"
            .formatted(bytes, bytesMax));
  }
}
