package milena.record;

import org.apache.kafka.common.errors.KafkaStorageException;

/**
 * This process cannot load a compression codec. The batch may well be intact, so clients get a
 * retriable error, and the log does not count as corrupt.
 */
public final class CodecUnavailableException extends KafkaStorageException {
  private static final long serialVersionUID = 1;

  CodecUnavailableException(String message) {
    super(message);
  }
}
