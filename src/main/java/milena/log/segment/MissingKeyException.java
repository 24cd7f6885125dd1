package milena.log.segment;

import java.io.IOException;

/**
 * The node lacks the key that a read or a write needs. Neither the log nor its disk is damaged, so
 * the same call may work later. Clients get KAFKA_STORAGE_ERROR, and retry.
 */
public final class MissingKeyException extends IOException {
  MissingKeyException(String message) {
    super(message);
  }
}
